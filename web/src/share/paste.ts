// Text that is pasted anywhere on the page: the output of `kubectl get` or values.
import { importPasted, looksLikeManifests } from "./import.ts";

/** Whether a text has objects that run in a cluster, and not some that a user writes into `extraObjects`. */
const isRunning = (text: string): boolean => looksLikeManifests(text) && /^\s*"?(creationTimestamp|resourceVersion)"?:/m.test(text);
/** Whether a text begins like values.yaml, after its comments. */
const looksLikeValues = (text: string): boolean => /^["\w-]+ ?\w*:(\s|$)/.test(/^[ \t]*(?!---)([^#\s].*)/m.exec(text)?.[1] ?? "");
/** Whether a text is certainly the output of `helm get values`, or values of the official chart. */
const isFromHelm = (text: string): boolean => /^(USER-SUPPLIED VALUES|COMPUTED VALUES|replicaCount):/m.test(text);

const isField = (target: EventTarget | undefined): boolean => target instanceof HTMLElement && target.matches("input, textarea, [contenteditable=true], [contenteditable=true] *");

/** The value of such a field can be a file of YAML. */
const takesAnyText = (target: EventTarget | undefined): boolean =>
  target instanceof HTMLElement && target.matches('.field textarea, .yaml textarea, .field[data-path^="/custom"] input, [id^="missing/"]');

/** Takes over the output of `kubectl get` and of `helm get values` nearly everywhere, and other objects and values outside of fields. */
export function acceptPastedText(): void {
  addEventListener("paste", (event) => {
    const text = event.clipboardData?.getData("text") ?? "";
    const [target] = event.composedPath();
    const isMeant = isRunning(text) || isFromHelm(text) || (!isField(target) && (looksLikeManifests(text) || looksLikeValues(text)));
    if (!isMeant || takesAnyText(target)) return;
    event.preventDefault();
    event.stopPropagation();
    void importPasted(text);
  }, { capture: true });
}
