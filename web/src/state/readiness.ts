// The one answer to "can I apply this?". The bar, the findings and Download all show it.
import { computed, effect, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import type { Requirement } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { manifestsOf } from "./answers.ts";
import { effectsOf } from "./effects.ts";
import { isRunning, isUndecided } from "./existing.ts";
import { lintState } from "./lint.ts";
import { usesApply } from "./method.ts";
import { afterPause } from "./pause.ts";
import { baseline, type ChangeVerdict, planning, runningObjects, verdict } from "./plan.ts";
import { checkedDraft, isOutdated } from "./results.ts";
import { arePasswordsChecked } from "./samples.ts";
import { isUnfinished } from "./unfinished.ts";
import type { Draft } from "./work.ts";

export const LOOKS: Readonly<Record<ChangeVerdict, string>> = {
  same: "fine", safe: "fine", "needs-steps": "warning", dangerous: "error", unknown: "warning", invalid: "", planning: "",
};

/** What must exist before the manifests are applied. Null until that is known. */
const requirements = signal<readonly Requirement[] | null>(null);

export async function findRequirements(now: Draft): Promise<void> {
  const { stream } = await manifestsOf(now);
  const found = await ask("installation", { manifests: stream, file: "", running: await runningObjects(now, stream) });
  if (checkedDraft.peek() === now) requirements.value = found.requirements;
}

export function followRequirements(): void {
  effect(() => {
    const [now] = [checkedDraft.value, baseline.value, isRunning.value];
    // Install says why they are unknown.
    return now === null || isOutdated.value ? undefined : afterPause(() => void findRequirements(now).catch(() => null));
  });
}

interface Readiness {
  look: string;
  text: string;
  /** What the change does to the running cluster, in a few words. */
  effects: string;
  /** The text that will probably follow the last checks. */
  expected?: string;
}

const { readiness: TEXTS } = TEXT;

export const readiness = computed<Readiness>(() => {
  const change = verdict.value;
  const needed = requirements.value?.filter(({ isGenerated }) => !(isGenerated && usesApply.value)) ?? null;
  const isAlarming = change === "dangerous" || change === "needs-steps";
  const plan = isAlarming || change === "safe" ? planning.value.planned?.plan : undefined;
  const effects = plan === undefined ? "" : effectsOf(plan);
  if (isUnfinished.value || isUndecided.value) {
    const { title } = TEXT.unfinished;
    return isAlarming ? { look: LOOKS[change], text: `${title}. ${TEXTS.verdicts[change]}`, effects } : { look: "warning", text: title, effects: "" };
  }
  if (change !== null && change !== "safe") return { look: LOOKS[change], text: TEXTS.verdicts[change], effects };
  if (lintState.value === "failed") return { look: "warning", text: TEXTS.unchecked, effects: "" };
  const checking = { look: "", text: change === null ? "" : TEXTS.verdicts.planning, effects: "" };
  if (needed === null) return checking;
  const ready = change === null ? TEXTS.ready : TEXTS.verdicts.safe;
  const text = needed.length === 0 ? ready : `${ready} ${TEXTS.once(needed.map(({ kind }) => kind))}`;
  if (lintState.value === "pending" || !arePasswordsChecked.value) return { ...checking, expected: text };
  return { look: needed.length === 0 ? "fine" : "warning", text, effects };
});
