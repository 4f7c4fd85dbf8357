import { redo, undo } from "../state/undo.ts";

const TEXT_FIELDS = "textarea, input:is([type=text], [type=search], [type=password], :not([type]))";
/** Text fields that show the draft. All others, such as search fields, have their own undo. */
const DRAFT_FIELDS = "[id^='set/'], .release input, .plain-text";
/** Parts of the page that don't change the draft. */
const OTHER_PARTS = ".simulate, dialog";

/** Makes the undo and redo keys work on the draft, wherever the focus is. The editor binds the same keys itself. */
export function bindUndoKeys(): void {
  addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.altKey || !(event.ctrlKey || event.metaKey)) return;
    const key = event.key.toLowerCase();
    const isRedo = (key === "z" && event.shiftKey) || key === "y";
    if (key !== "z" && !isRedo) return;
    const [target] = event.composedPath();
    if (target instanceof Element) {
      const hasOwnUndo = target.matches(TEXT_FIELDS) && !target.matches(DRAFT_FIELDS);
      if (hasOwnUndo || target.closest(OTHER_PARTS) !== null) return;
    }
    event.preventDefault();
    if (isRedo) redo();
    else undo();
  });
}
