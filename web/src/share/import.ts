import { openRunning } from "../changes/running.tsx";
import { imported } from "../state/comparison.ts";
import { draft, setText } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";

const MAX_MEGABYTES = 2;
const MAX_BYTES_PER_CHARACTER = 4;

/** Whether a text begins like Kubernetes objects, even if its end is missing. */
export const looksLikeManifests = (text: string): boolean => /^(- |\{|\s*")?(apiVersion|kind)"?:/m.test(text);

/** Replaces the values by a text, or compares them with Kubernetes objects. Returns false if the text can be neither. */
export function importText(text: string, name: string): boolean {
  if (text.length > MAX_MEGABYTES * 1_000_000) {
    notify(TEXT.importing.tooLarge(MAX_MEGABYTES));
    return false;
  }
  // An archive or a picture. YAML never contains a NUL byte.
  if (text.includes("\0")) {
    notify(TEXT.importing.unreadable(name));
    return false;
  }
  if (looksLikeManifests(text)) void openRunning(text);
  else useValues(text, name);
  // Closing the element returns the focus to where it was.
  document.querySelector("dialog")?.close();
  dialog.value = null;
  return true;
}

function useValues(text: string, name: string): void {
  const values = text.replace(/^(USER-SUPPLIED|COMPUTED) VALUES:\r?\n(null\s*$)?/, ""); // the first line of `helm get values`
  setText(values);
  imported.value = { name, text: values };
  notify(TEXT.importing.done(name), draft.peek());
}

export const importPasted = (text: string): boolean => importText(text, TEXT.importing.pasted);

export async function importFile(file: File): Promise<void> {
  if (file.size > MAX_MEGABYTES * 1_000_000 * MAX_BYTES_PER_CHARACTER) {
    notify(TEXT.importing.tooLarge(MAX_MEGABYTES));
    return;
  }
  try {
    // Like the command-line program, this accepts UTF-8 only.
    importText(new TextDecoder("utf-8", { fatal: true }).decode(await file.arrayBuffer()), file.name);
  } catch {
    // Another encoding, a folder, or a file that was deleted.
    notify(TEXT.importing.unreadable(file.name));
  }
}
