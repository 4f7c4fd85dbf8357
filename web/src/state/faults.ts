// Findings about single faults that the cluster doesn't survive, which `rqchart lint` reports too. The simulator plays each fault
// when the user pauses.
import { effect } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { reuse } from "./json.ts";
import { afterPause } from "./pause.ts";
import { checkedDraft, faultFindings, isOutdated } from "./results.ts";
import { simulatorOf } from "./answers.ts";

export function followFaults(): void {
  effect(() => {
    const now = checkedDraft.value;
    if (now === null || isOutdated.value) return undefined;
    const work = async (): Promise<void> => {
      try {
        const simulator = await simulatorOf(now);
        const found = simulator === null ? [] : await ask("faults", { simulator, text: now.text });
        if (checkedDraft.peek() === now) faultFindings.value = reuse(faultFindings.value, found);
      } catch {
        // The tab Simulate reports why the simulator can't be loaded. The other findings don't depend on it.
      }
    };
    return afterPause(() => void work(), { isLong: true });
  });
}
