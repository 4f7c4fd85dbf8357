// What the page knows about clusters that exist: which releases run, which settings they have, and whether the draft replaces one.
import { batch, computed, signal } from "@preact/signals";
import type { Json } from "../engine/types.ts";
import { chartNamedIn } from "./chart-id.ts";
import { hasPastedManifests, imported } from "./comparison.ts";
import { areTexts, context, isText, release, setRelease, text } from "./draft.ts";
import { isObject } from "./json.ts";
import { load, onChange, save } from "./store.ts";

const MAX_RELEASES = 20;

const releaseId = computed(() => `${release.value.namespace}/${release.value.name}`);
/** The IDs of the releases that run, the latest first. Earlier versions of the page have stored a single ID. */
const runningIds = signal([load("running", areTexts) ?? load("running", isText) ?? []].flat());
onChange(runningIds, (ids) => save("running", ids));

/** Whether the draft's release runs: it was pasted, or the user, a link or a file has said so. */
export const isRunning = computed(() => runningIds.value.includes(releaseId.value));
/** Whether the release runs, but the page doesn't have its objects, as after a reload. */
export const needsPastedManifests = computed(() => !hasPastedManifests.value && isRunning.value);
/** Whether the draft is compared with the running cluster and not with other values. */
export const comparesWithCluster = signal(needsPastedManifests.peek());

export function setRunning(isTrue: boolean): void {
  const others = runningIds.peek().filter((id) => id !== releaseId.peek());
  runningIds.value = isTrue ? [releaseId.peek(), ...others].slice(0, MAX_RELEASES) : others;
}

interface RunningValues {
  readonly id: string;
  readonly values: Json;
  /** The ID of the chart that runs. Absent if nothing has named one. */
  readonly chart?: string | undefined;
  /** Whether the user has said that exactly these values run. A link or a downloaded file may have changes that aren't applied. */
  readonly isExact?: boolean;
}
type Source = Pick<RunningValues, "chart" | "isExact">;
const runningValues = signal(load("running.values", (value): value is RunningValues => isObject(value) && isText(value["id"])));
const ownRunningValues = computed(() => (runningValues.value?.id === releaseId.value ? runningValues.value : null));

/** Records the values of the draft's release. They are stored only if the draft has them, because they may contain secrets. */
export function setRunningValues(values: Json, { isInDraft, chart, isExact = false }: Source & { isInDraft: boolean }): void {
  runningValues.value = { id: releaseId.peek(), values, chart, isExact };
  save("running.values", isInDraft ? runningValues.peek() : null);
}

/** Records that a link or a file has brought the values of a release that runs. A pasted cluster knows its values better. */
export function openAsRunning(values: Json, source: Source): void {
  if (!hasPastedManifests.peek() || !isRunning.peek()) setRunningValues(values, { ...source, isInDraft: true });
  setRunning(true);
  comparesWithCluster.value = true;
}

/** A move from a cluster of another chart to a new release. */
interface Move {
  /** The first line of the converted values. */
  readonly heading: string;
  readonly values: Json;
  /** The names of the Secrets that get passwords and keys from the old values. */
  readonly secretNames: readonly string[];
}
const isMove = (value: unknown): value is Move => isObject(value) && isText(value["heading"]) && areTexts(value["secretNames"]);
const lastMove = signal(load("move", isMove));
onChange(lastMove, (now) => save("move", now));

/** The move that the draft is for. It ends when other values replace the converted ones, and undo brings it back. */
export const move = computed(() => (lastMove.value !== null && text.value.startsWith(lastMove.value.heading) ? lastMove.value : null));
/** The manifests of the move's Secrets. They are never stored. */
export const movedSecrets = signal("");

export function startMove(converted: { text: string; values: Json; secrets?: string; secretNames?: string[] }): void {
  const [heading = ""] = converted.text.split("\n", 1);
  lastMove.value = { heading, values: converted.values, secretNames: converted.secretNames ?? [] };
  movedSecrets.value = converted.secrets ?? "";
}

interface ImportAnswer {
  readonly id: string;
  readonly runs: boolean;
}
const importAnswer = signal(load("import.answer", (value): value is ImportAnswer => isObject(value) && isText(value["id"])));
onChange(importAnswer, (now) => save("import.answer", now));

/** Whether the user must still say if the imported values run. After a yes, another release name opens the question again. */
export const isUndecided = computed(() => {
  const [asked, answer] = [context.value.import, importAnswer.value];
  if (asked === null || hasPastedManifests.value || move.value !== null) return false;
  return answer?.id !== asked.id || (answer.runs && !isRunning.value);
});
/** Whether the release runs, or the user hasn't said yet that it doesn't. */
export const mayRun = computed(() => isRunning.value || isUndecided.value);

/** Records whether the draft's release runs, which also answers the question about imported values. */
export function answerRunning(runs: boolean): void {
  batch(() => {
    importAnswer.value = { id: context.peek().import?.id ?? "", runs };
    setRunning(runs);
    comparesWithCluster.value = runs;
  });
}

/** Records that the imported values are those of a release that runs. `chart` counts if the values name none. */
export function confirmImport(target: { name: string; namespace: string }, isExact: boolean, chart = release.peek().chart): void {
  batch(() => {
    if (`${target.namespace}/${target.name}` !== releaseId.peek()) setRelease(target, "");
    openAsRunning(context.peek().import?.values ?? null, { chart, isExact });
    answerRunning(true);
    if (imported.value !== null) imported.value = { ...imported.value, chart: runningChart.value };
  });
}

/** The ID of the chart that the running release has. Undefined if nothing has named one. */
export const runningChart = computed(() => {
  const running = ownRunningValues.value;
  return running === null ? undefined : (chartNamedIn(running.values) ?? running.chart);
});

/** Whether the page knows the values and the chart of the running release, so that it may call a change safe. */
export const isStateKnown = computed(() => {
  const isChartKnown = runningChart.value !== undefined || release.value.chart === undefined;
  return hasPastedManifests.value || (ownRunningValues.value?.isExact === true && isChartKnown);
});

/** The values of the cluster that the user has brought. Null for a new cluster, and if they are unknown. */
export const existingValues = computed<Json>(() => {
  if (isUndecided.value) return context.value.import?.values ?? null;
  const running = ownRunningValues.value;
  return isRunning.value && running !== null ? running.values : (move.value?.values ?? null);
});
