// Edits of single settings by the form. The engine writes them into the text of values.yaml and keeps everything else as it is.
import { batch, computed, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { Crashed, messageOf } from "../engine/errors.ts";
import type { Edited, Preview } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { CUSTOM } from "./chart.ts";
import { changeWork, draft, fieldResets, work as openWork, workId } from "./draft.ts";
import { type Edit, hasRoundedNumber, keysOf, pointer } from "./json.ts";
import type { Draft } from "./work.ts";

/** Edits that the engine hasn't written into the text yet. */
export const pendingEdits = signal<readonly Edit[]>([]);

const refusal = signal<{ draft: Draft; message: string | null } | null>(null);
/** Why the last edit was refused, until the draft changes. */
export const editError = computed(() => (refusal.value?.draft === draft.value ? refusal.value.message : null));

let editPreview: { draft: Draft; preview: Preview } | null = null;
/** Returns the preview that came with the last edit, if it is the draft's. It saves a second call. */
export const previewOfEdit = (of: Draft): Preview | null => (editPreview?.draft === of ? editPreview.preview : null);

/** The last edit that removed a setting. */
let removal: { path: string; before: Draft; after: Draft } | null = null;
/** Returns the draft to edit. A setting that was emptied and is filled again returns to its old line, with its comments. */
const draftToEdit = (now: Draft, { path }: Edit): Draft => (removal?.after === now && removal.path === path ? removal.before : now);

const requestOf = ({ path, value, from, source }: Edit) => {
  if (source !== undefined) return { path, source };
  if (from !== undefined) return { path, from: String(from) };
  return value === undefined ? { path } : { path, value };
};

function accept(before: Draft, { text, preview }: Edited, { path, value, from, undoStep }: Edit, time: number, addedKeys: readonly string[]): void {
  const after = { ...before, text };
  editPreview = preview === null ? null : { draft: after, preview };
  // After a list entry is removed, its path is that of the next entry.
  if (value === undefined && !/\/\d+$/.test(path)) removal = { path, before, after };
  const known = openWork.peek().databaseKeys;
  const databaseKeys = known === null || addedKeys.length === 0 ? known : [...known, ...addedKeys];
  changeWork({ draft: after, databaseKeys }, { field: undoStep ?? (from === undefined ? `form:${path}` : ""), time });
}

/** Returns the top-level key that an edit adds. The form has only keys of the database there, so it needs no question. */
async function keysAddedBy({ path }: Edit, { release, text }: Draft): Promise<string[]> {
  const keys = keysOf(path).slice(0, 1);
  const isKnown = keys.every((key) => key === CUSTOM || openWork.peek().databaseKeys?.includes(key) !== false);
  if (isKnown) return [];
  return release.chart === undefined || (await ask("locate", { text, path: pointer(keys) })) === null ? keys : [];
}

/** Reports an edit that can't be made, and shows the values again. */
export function refuse(error: unknown): void {
  refusal.value = { draft: draft.peek(), message: messageOf(error) };
  fieldResets.value += 1;
}

let lastStep = 0;

type Changes = readonly Omit<Edit, "undoStep">[];

/** Changes several settings in one undo step, and returns its name. */
export function editTogether(changes: Changes, undoStep = `together:${(lastStep += 1)}`, time = Date.now()): string {
  for (const change of changes) enqueue({ ...change, undoStep }, time);
  return undoStep;
}

const preparations = signal(0);
/** Whether edits of `editLater` are still to come. */
export const isPreparingEdits = computed(() => preparations.value > 0);
let lastPreparation: Promise<void> = Promise.resolve();

/** Makes edits that depend on an answer of the engine, after the earlier ones of this kind. */
export function editLater(undoStep: string, prepare: () => Promise<Changes>): void {
  const [id, time] = [workId.peek(), Date.now()];
  const work = async (): Promise<void> => {
    const changes = await prepare();
    if (workId.peek() === id) editTogether(changes, undoStep, time);
    await lastEdit;
  };
  preparations.value += 1;
  lastPreparation = lastPreparation.then(work).catch(refuse).finally(() => (preparations.value -= 1));
}

/** Runs an action when all earlier edits are in the text. */
export function afterEdits(action: () => void): void {
  if (pendingEdits.peek().length === 0 && !isPreparingEdits.peek()) return action();
  return editLater("", async () => {
    await lastEdit;
    action();
    return [];
  });
}

let lastEdit: Promise<void> = Promise.resolve();

/** Changes one setting, after all pending edits and in the text that they leave. The edit is dropped if other work is open by then. */
export const edit = (change: Edit): void => enqueue(change, Date.now());

function enqueue(change: Edit, time: number): void {
  const id = workId.peek();
  const finish = (update?: () => void): void =>
    batch(() => {
      update?.();
      pendingEdits.value = pendingEdits.value.filter((other) => other !== change);
    });
  const work = async (): Promise<void> => {
    try {
      while (pendingEdits.peek().includes(change) && workId.peek() === id) {
        const before = draft.peek();
        const addedKeys = await keysAddedBy(change, before);
        const answer = await askEdit(before, change);
        // If the user changed the text meanwhile, the edit is made again in the new text.
        if (draft.peek() !== before) continue;
        finish(() => accept(before, answer, change, time, addedKeys));
        return;
      }
      finish();
    } catch (error) {
      finish(() => {
        refuse(error);
        // The rest of the step could remove a value that this edit should have moved.
        if (change.undoStep !== undefined) pendingEdits.value = pendingEdits.value.filter(({ undoStep }) => undoStep !== change.undoStep);
      });
    }
  };
  pendingEdits.value = [...pendingEdits.value, change];
  lastEdit = lastEdit.then(work);
}

async function askEdit(now: Draft, change: Edit): Promise<Edited> {
  if ((change.from ?? change.source) === undefined && hasRoundedNumber(change.value)) throw new Error(TEXT.form.roundedNumber);
  const before = draftToEdit(now, change);
  try {
    return await ask("edit", { ...before, ...requestOf(change) });
  } catch (error) {
    // Without a release the engine edits the text but doesn't render it, which is where it crashed.
    if (error instanceof Crashed) return ask("edit", { text: before.text, ...requestOf(change) });
    throw error;
  }
}
