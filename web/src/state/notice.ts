// Short messages in the status bar, such as "Copied". Screen readers announce them.
import { effect, signal } from "@preact/signals";
import type { Draft } from "./work.ts";

interface Notice {
  message: string;
  /** The draft that the message is about. The number of its errors is added to the message. */
  draft: Draft | undefined;
  isTrue?: () => boolean;
}
export const notice = signal<Notice | null>(null);

/** Shows a message. Repeating the same message shows it for its full time again. */
export function notify(message: string, draft?: Draft): void {
  notice.value = { message, draft };
}

/** Shows a message that disappears as soon as it is no longer true. */
export function notifyWhile(message: string, isTrue: () => boolean): void {
  notice.value = { message, draft: undefined, isTrue };
}
effect(() => {
  if (notice.value?.isTrue?.() === false) notice.value = null;
});

/** How long a message is shown, in milliseconds: long enough to read it twice. */
const DURATION = 10_000;
effect(() => {
  if (notice.value === null) return undefined;
  const timer = setInterval(() => {
    const isInUse = document.querySelector(".banner.notice:is(:hover, :focus-within)") !== null;
    if (!isInUse) notice.value = null;
  }, DURATION);
  return () => clearInterval(timer);
});
