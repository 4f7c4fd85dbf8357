// Opens a running cluster, whose objects the user pastes.
import { batch, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import { chart } from "../state/chart.ts";
import { changeWork, draft, origin, release, replaceWork, withRelease, work, workId } from "../state/draft.ts";
import { edit } from "../state/edits.ts";
import { compareWithCluster, hasPastedManifests, isRunning, move } from "../state/existing.ts";
import { notify } from "../state/notice.ts";
import { keepWork } from "../state/previous.ts";
import { onChange } from "../state/store.ts";
import { showResult } from "../state/views.ts";
import { type Cluster, isBlank, isSameRelease, NEW_CLUSTER, newWork, type Objects, releaseNameFor, withoutObjects } from "../state/work.ts";
import { TEXT } from "../text.ts";

/** A pasted text that the work doesn't have: it is still being read, or it can't be used. */
export const unread = signal<{ text: string; failure: string | null } | null>(null);
onChange(workId, () => {
  if (unread.peek()?.failure !== null) unread.value = null;
});

/** Replaces the work by the values that the pasted objects stand for, or by empty ones. */
export function take(objects: Objects, derived = objects.derived): void {
  const { name, namespace } = derived ?? objects.release;
  const known: Cluster = derived?.own === false ? { kind: "move", values: derived.values, secretNames: [], secrets: "", objects } : { kind: "pasted", objects };
  replaceWork(newWork({ ...withRelease({ name, namespace }), text: derived?.text ?? "" }, { kind: derived === null ? "page" : "cluster" }, { cluster: known }));
  notify(derived === null ? TEXT.running.found(name, namespace) : TEXT.running.taken(name, namespace, derived.partial));
}

/** Keeps the draft's values, and takes over only the release of the pasted objects. */
function compareWith(objects: Objects): void {
  const [{ name, namespace }, moving] = [objects.release, move.peek()];
  if (moving !== null && objects.derived?.own !== true) {
    // The new release runs beside the old one, so it keeps its own name.
    changeWork({ draft: withRelease({ namespace }), cluster: { ...moving, objects } }, { field: "objects" });
    notify(TEXT.running.foundOld(namespace));
    return;
  }
  withdrawFormation(objects.text);
  changeWork({ draft: withRelease({ name, namespace }), cluster: { kind: "pasted", objects } }, { field: "objects" });
  notify(TEXT.running.found(name, namespace));
}

/** Whether the values have grown from the page's new cluster, and still have its formation. */
export const isFromNewCluster = (): boolean => origin.value.kind === "page" && draft.value.text.startsWith(NEW_CLUSTER.text);

/** Removes the formation that the page has set for a new cluster, if the pasted cluster is ordered. */
function withdrawFormation(objects: string): void {
  const isProposed = isFromNewCluster() && !isRunning.peek();
  if (isProposed && /podManagementPolicy\W+OrderedReady/.test(objects)) edit({ path: "/formation", value: undefined, undoStep: "objects" });
}

/** Whether the values are known to belong to the draft's release. A design that has kept the page's names is for any release. */
function isBound(): boolean {
  const named = origin.peek().release;
  const usual = { name: releaseNameFor(chart.peek()), namespace: NEW_CLUSTER.release.namespace };
  return isRunning.peek() || (named !== undefined && isSameRelease(named, release.peek()) && !isSameRelease(named, usual));
}

function open(objects: Objects): void {
  const [{ text, release: owner }, from] = [draft.peek(), origin.peek()];
  const isOwnWork = !isBlank(text) && !(from.kind === "cluster" && text.trim() === from.text.trim());
  // Derived values would have the objects of a chart of the user's own a second time.
  const derived = release.peek().chart === undefined ? objects.derived : null;
  if (isBound() && !isSameRelease(owner, objects.release)) {
    if (isOwnWork) keepWork();
    take(objects, derived);
    if (isOwnWork) notify(TEXT.running.other(objects.release, owner));
  } else if (!isOwnWork && derived !== null) {
    take(objects);
  } else {
    compareWith(objects);
  }
}

/** Shows where to paste a running cluster. */
export function showRunningCluster(): void {
  compareWithCluster(true);
  showResult("changes");
}

function forgetObjects(): void {
  if (hasPastedManifests.peek()) changeWork({ cluster: withoutObjects(work.peek()) }, { field: "objects" });
  compareWithCluster(true);
}

/** Compares the draft with pasted objects, and takes over their release. Their values replace an empty draft, and that of another release. */
export async function openRunning(text: string): Promise<void> {
  showRunningCluster();
  const reading = { text, failure: null };
  unread.value = reading;
  const answer = text.trim() === "" ? null : await ask("running", { old: text, new: "", release: release.peek() }).catch(messageOf);
  if (unread.peek() !== reading) return;
  batch(() => {
    unread.value = typeof answer === "string" ? { text, failure: answer } : null;
    if (answer === null || typeof answer === "string") forgetObjects();
    else open({ release: { name: answer.name, namespace: answer.namespace }, text, unseen: answer.unseen ?? null, derived: answer.derived ?? null });
  });
}
