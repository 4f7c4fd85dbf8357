// Undo and Redo. The form shows an edit before the engine has written it, so both wait for the pending edits.
import { stepBack, stepForward } from "./draft.ts";
import { afterEdits } from "./edits.ts";

export const undo = (): void => afterEdits(stepBack);
export const redo = (): void => afterEdits(stepForward);
