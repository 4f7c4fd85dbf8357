// What the page knows about clusters that exist: which releases run, which settings they have, and whether the draft replaces one.
import { computed, signal } from "@preact/signals";
import type { Json } from "../engine/types.ts";
import { hasPastedManifests } from "./comparison.ts";
import { areTexts, isText, release, text } from "./draft.ts";
import { isObject } from "./json.ts";
import { load, onChange, save } from "./store.ts";

const MAX_RELEASES = 20;

const releaseId = computed(() => `${release.value.namespace}/${release.value.name}`);
/** The IDs of the releases that run, the latest first. Earlier versions of the page have stored a single ID. */
const runningIds = signal([load("running", areTexts) ?? load("running", isText) ?? []].flat());
onChange(runningIds, (ids) => save("running", ids));

/** Whether the draft's release runs: it was pasted, or a link or a file has said so. */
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
}
const runningValues = signal(load("running.values", (value): value is RunningValues => isObject(value) && isText(value["id"])));

/** Records the values of the draft's release. They are stored only if the draft has them, because they may contain secrets. */
export function setRunningValues(values: Json, { isInDraft }: { isInDraft: boolean }): void {
  runningValues.value = { id: releaseId.peek(), values };
  save("running.values", isInDraft ? runningValues.peek() : null);
}

/** Records that a link or a file has brought the values of a release that runs. A pasted cluster knows its values better. */
export function openAsRunning(values: Json): void {
  if (!hasPastedManifests.peek() || !isRunning.peek()) setRunningValues(values, { isInDraft: true });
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

/** The values of the cluster that the user has brought. Null for a new cluster. */
export const existingValues = computed<Json>(() => {
  const running = runningValues.value;
  return isRunning.value && running?.id === releaseId.value ? running.values : (move.value?.values ?? null);
});
