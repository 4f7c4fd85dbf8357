// A text to copy.
import type { ComponentChildren } from "preact";
import { TEXT } from "../text.ts";
import { copy } from "./copy.ts";
import { Icon } from "./icon.tsx";

/** Highlights the lines with a comment that says to replace something. */
const withMarks = (text: string): ComponentChildren =>
  text.includes(" # replace with ") ? text.split(/(\S.* # replace with .*)/).map((part, index) => (index % 2 === 1 ? <mark key={index}>{part}</mark> : part)) : text;

/** Shows a text with a button that copies it. `label` names it for screen readers. */
export function Snippet({ label, text, children }: { label: string; text: string; children?: ComponentChildren }) {
  return (
    <section class="command">
      <div class={children === undefined ? "command-head beside" : "command-head"}>
        {children}
        <button type="button" aria-label={`${TEXT.copy}: ${label}`} onClick={() => copy(text)}>
          <Icon name="copy" /> <span>{TEXT.copy}</span>
        </button>
      </div>
      {/* Long texts scroll. The keyboard can only scroll an element that has the focus. */}
      <pre tabIndex={0} role="region" aria-label={label}>
        {withMarks(text)}
      </pre>
    </section>
  );
}
