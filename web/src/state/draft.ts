// The work that is open, and its undo steps. The form, the editor, imports and links all change it through this module.
import { batch, computed, signal } from "@preact/signals";
import type { ReleaseTarget } from "../engine/types.ts";
import { charts, hostedChart } from "./charts.ts";
import { addChange, type History, newHistory, redo, undo } from "./history.ts";
import { migrate } from "./migration.ts";
import { load } from "./store.ts";
import { type Draft, firstWork, isBlank, onHost, type Work } from "./work.ts";
import { fromStored, isStoredWork } from "./work-format.ts";

/** What the browser has stored for this tab, or else for new tabs. */
export const storedWork = [migrate(), load("document", isStoredWork)].find(isStoredWork);
const history = signal(newHistory(storedWork === undefined ? firstWork() : fromStored(storedWork)));
const present = computed(() => history.value.present);

export const work = computed(() => (hostedChart.value === null ? present.value : onHost(present.value, hostedChart.value, (id) => charts.value.has(id))));
export const draft = computed(() => work.value.draft);
export const text = computed(() => draft.value.text);
export const release = computed(() => draft.value.release);
export const origin = computed(() => work.value.origin);
/** It changes when other values replace the draft: those of a file, a link, an example or a cluster. */
export const workId = computed(() => work.value.id);

/** Identifies the last undo step. */
export const undoStep = computed(() => history.value.past.at(-1));
export const canUndo = computed(() => history.value.past.length > 0);
export const canRedo = computed(() => history.value.future.length > 0);

/** The work after the user's last change in this tab. Null if other tabs may have newer work. */
export const changedWork = signal<Work | null>(null);

function setHistory(to: History<Work>, isNew = true): void {
  batch(() => {
    history.value = to;
    changedWork.value = isNew ? to.present : null;
  });
}

/** Replaces the work as a whole. With `isOld`, other tabs may have newer work. */
export const replaceWork = (to: Work, { isOld = false } = {}): void => setHistory(addChange(history.peek(), to, "", Date.now()), !isOld);

interface ChangeOptions {
  /** The field that was typed in. Typing on in the same field is one undo step. */
  field?: string;
  /** When the user has made the change. Waiting for the engine isn't a pause that ends an undo step. */
  time?: number;
}

/** Changes parts of the work. */
export function changeWork({ draft: to = draft.peek(), ...parts }: Partial<Work>, { field = "", time = Date.now() }: ChangeOptions = {}): void {
  const before = work.peek();
  const isSameDraft = to.text === before.draft.text && to.release === before.draft.release;
  if (isSameDraft && (Object.keys(parts) as (keyof typeof parts)[]).every((part) => parts[part] === before[part])) return;
  setHistory(addChange(history.peek(), { ...before, ...parts, draft: isSameDraft ? before.draft : to, isLinked: false }, field, time));
}

/** Changes parts of the work within its last undo step. */
export const amendWork = (parts: Partial<Work>): void => setHistory({ ...history.peek(), present: { ...work.peek(), ...parts } });

/** Adds what the page has found out about the work. That is no change by the user. */
export function annotateWork(parts: Partial<Work>): void {
  history.value = { ...history.peek(), present: { ...work.peek(), ...parts } };
}

export const isAccepted = (doubt: string): boolean => work.value.accepted.includes(doubt);

/** Records that the values are right, so that the page doesn't ask again. */
export const accept = (doubt: string): void => changeWork({ accepted: [...work.peek().accepted, doubt] });

/** Takes over what the user types in the text. Consecutive characters are one undo step, and so are consecutive deletions. */
export function typeText(to: string): void {
  const added = to.length - text.peek().length;
  changeWork({ draft: { ...draft.peek(), text: to } }, { field: added === 1 ? "typed" : added === -1 ? "erased" : "" });
}

type ReleaseFields = { [K in keyof ReleaseTarget]?: ReleaseTarget[K] | undefined };

/** Returns the draft with other fields of its release. `undefined` removes a field, because the release is only ever used as JSON. */
export const withRelease = (fields: ReleaseFields): Draft => ({ ...draft.peek(), release: { ...release.peek(), ...fields } as ReleaseTarget });

export const setRelease = (fields: ReleaseFields, field: string): void => changeWork({ draft: withRelease(fields) }, { field });

/** Whether the page was opened without values and without a link. */
export const startsEmpty = isBlank(text.peek()) && location.hash === "";
/** Whether the address has a link that isn't open yet. Until then the draft isn't what the user came for. */
export const isOpeningLink = signal(location.hash !== "");

/** Increases when fields must show the draft again instead of what was typed: after undo, redo and failed edits. */
export const fieldResets = signal(0);

function restore(to: History<Work>): void {
  if (to === history.peek()) return;
  setHistory(to);
  fieldResets.value += 1;
}
export const stepBack = (): void => restore(undo(history.peek()));
export const stepForward = (): void => restore(redo(history.peek()));
