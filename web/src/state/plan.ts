// The plan for the change of the running cluster. All views show this one plan, so they agree on its verdict.
import { computed, effect, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf, Superseded } from "../engine/errors.ts";
import type { Commands, Planned, PlanVerdict } from "../engine/types.ts";
import { commandsOf, manifestsOf } from "./answers.ts";
import { hasChart } from "./charts.ts";
import { draft } from "./draft.ts";
import { existingValues, hasPastedManifests, isRunning, isStateKnown, pastedObjects, runningChart } from "./existing.ts";
import { afterPause } from "./pause.ts";
import { isBusy, isOutdated } from "./results.ts";
import type { Draft } from "./work.ts";

export interface PlannedChange extends Planned {
  commands: Commands;
}

export interface Planning {
  planned: PlannedChange | null;
  failure: string | null;
  /** Whether the plan is for earlier values. */
  isOutdated: boolean;
}

/** The state that a change starts from. */
export interface Baseline {
  /** The text of its values. */
  values: string;
  /** The ID of its chart. Absent: that of the draft. */
  chart?: string | undefined;
  /** Its objects. Null if they must be rendered from the values. */
  manifests: string | null;
}

/** The state of the running cluster. Null if there is none, or if the page lacks its values or its chart. */
export const baseline = computed<Baseline | null>(() => {
  const values = JSON.stringify(existingValues.value ?? {});
  if (pastedObjects.value !== null) return { values, manifests: pastedObjects.value.text };
  const isKnown = isRunning.value && existingValues.value !== null && hasChart(runningChart.value);
  return isKnown ? { values, chart: runningChart.value, manifests: null } : null;
});

const objectsOf = async ({ values, chart, manifests }: Baseline, { release }: Draft): Promise<string> =>
  manifests ?? (await ask("manifests", { release: chart === undefined ? release : { ...release, chart }, text: values })).stream;

let lastPlan: Promise<unknown> = Promise.resolve();

/** Plans a change after all earlier ones, unless the draft has changed by then. */
export async function makePlan(from: Baseline, to: Draft): Promise<PlannedChange> {
  const planned = lastPlan.then(async () => {
    if (to !== draft.peek()) throw new Superseded();
    const [old, { stream }, commands] = await Promise.all([objectsOf(from, to), manifestsOf(to), commandsOf(to)]);
    const values = { release: to.release, from: from.values, to: to.text };
    return { ...(await ask("plan", { old, new: stream, arguments: commands.arguments, values })), commands };
  });
  lastPlan = planned.catch(() => null);
  return planned;
}

const latest = signal<{ from: Baseline; to: Draft; planned: PlannedChange | null; failure: string | null } | null>(null);

export const planning = computed<Planning>(() => {
  const known = latest.value;
  if (known?.from !== baseline.value) return { planned: null, failure: null, isOutdated: false };
  return { planned: known.planned, failure: known.failure, isOutdated: known.to !== draft.value || isBusy.value };
});

export const changesNothing = ({ plan }: Planned): boolean => plan.objects.length === 0 && plan.consequences.length === 0;

export type ChangeVerdict = PlanVerdict | "same" | "unknown" | "planning" | "invalid";

/** The effect of the present values on the running cluster. Null for a new cluster. */
export const verdict = computed<ChangeVerdict | null>(() => {
  if (!isRunning.value && !hasPastedManifests.value) return null;
  if (isOutdated.value) return "invalid";
  const { planned, failure, isOutdated: isEarlier } = planning.value;
  if (baseline.value === null || failure !== null) return "unknown";
  if (planned === null || isEarlier) return "planning";
  if (planned.plan.verdict === "safe" && !isStateKnown.value) return "unknown";
  return changesNothing(planned) ? "same" : planned.plan.verdict;
});

/** Keeps the plan up to date. */
export function followPlan(): void {
  effect(() => {
    const [from, to] = [baseline.value, draft.value];
    if (from === null || isBusy.value || isOutdated.value) return undefined;
    const work = async (): Promise<void> => {
      try {
        latest.value = { from, to, planned: await makePlan(from, to), failure: null };
      } catch (error) {
        if (!(error instanceof Superseded)) latest.value = { from, to, planned: null, failure: messageOf(error) };
      }
    };
    return afterPause(() => void work());
  });
}

/** Returns the objects whose requirements exist. If the state of a running cluster is unknown, that may be all, so it gets no new passwords. */
export async function runningObjects(now: Draft, manifests: string): Promise<string> {
  const from = baseline.peek();
  if (from === null) return isRunning.peek() ? manifests : "";
  return objectsOf(from, now).catch(() => manifests);
}
