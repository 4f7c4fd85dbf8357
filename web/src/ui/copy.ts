import { notify } from "../state/notice.ts";
import { TEXT } from "../text.ts";

/** Copies a text to the clipboard and says so. */
export async function copy(text: string): Promise<void> {
  // Browsers have no clipboard on pages without HTTPS.
  if (!isSecureContext) {
    notify(TEXT.copyInsecure);
    return;
  }
  try {
    await navigator.clipboard.writeText(text);
    notify(TEXT.copied);
  } catch (error) {
    notify(`${TEXT.copyFailed} ${error instanceof Error ? error.message : String(error)}`);
  }
}
