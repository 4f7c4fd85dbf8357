// Runs the checks of a chart's own values when the user pauses. Each of them renders other values, too.
import { effect } from "@preact/signals";
import { chart } from "../../state/chart.ts";
import { afterPause } from "../../state/pause.ts";
import { checkedDraft, isBusy, isOutdated, values } from "../../state/results.ts";
import { findCauses, unexplained } from "./causes.ts";
import { checkEffects } from "./effects.ts";
import { checkPasswords } from "./passwords.ts";

export function followOwnValues(): void {
  effect(() => {
    const now = checkedDraft.value;
    if (now === null || chart.value === null || isBusy.value || isOutdated.value) return undefined;
    return afterPause(() => void checkPasswords(now).then(async () => checkedDraft.peek() === now && checkEffects(now)), { isLong: true });
  });
  effect(() => {
    const now = checkedDraft.value;
    if (now === null || chart.value === null || isBusy.value || unexplained(values.value).length === 0) return undefined;
    return afterPause(() => void findCauses(now));
  });
}
