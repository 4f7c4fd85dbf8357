// A text field that has one line until its text has more. By itself, an input would join the lines that are pasted into it.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { TEXT } from "../text.ts";

interface TextInputProps {
  id: string;
  value: string;
  setText: (text: string) => void;
  /** Called when the user presses Enter or leaves the field. */
  finish?: () => void;
  /** Whether it always has room for several lines. */
  isDocument?: boolean;
  isMasked?: boolean;
  /** Whether the focus selects the text, so that typing replaces it. */
  isSample?: () => boolean;
  class?: string;
  placeholder?: string;
  inputMode?: "decimal" | "numeric" | undefined;
}

type InputFieldEvent = Event & { currentTarget: HTMLInputElement };

/** The browser drops the break after a single line, which nobody wants in a tag or a password. */
const hasSeveralLines = (text: string): boolean => /[\r\n][^\r\n]/.test(text);

/** Returns the handlers that insert line breaks into an input. */
function useLineBreaks(id: string, setText: (text: string) => void) {
  const caret = useRef<number | null>(null);
  useLayoutEffect(() => {
    if (caret.current === null) return;
    // A textarea has replaced the input.
    const field = document.getElementById(id) as HTMLTextAreaElement | null;
    field?.focus();
    field?.setSelectionRange(caret.current, caret.current);
    caret.current = null;
  });
  const insert = (event: InputFieldEvent, text: string): void => {
    const { value, selectionStart, selectionEnd, readOnly } = event.currentTarget;
    event.preventDefault();
    if (readOnly) return;
    const start = value.slice(0, selectionStart ?? 0) + text.replace(/\r\n?/g, "\n");
    caret.current = start.length;
    setText(start + value.slice(selectionEnd ?? 0));
  };
  const keepLines = (event: InputFieldEvent, text: string | null | undefined): void => {
    if (text && hasSeveralLines(text)) insert(event, text);
  };
  return { insert, keepLines };
}

export function TextInput({ setText, finish, isDocument = false, isMasked = false, isSample, inputMode, ...attributes }: TextInputProps) {
  const { id, value } = attributes;
  const { insert, keepLines } = useLineBreaks(id, setText);
  const [, redraw] = useState(0);
  const hasLines = value.includes("\n");
  const isArea = useRef(false);
  // A focused textarea stays, because replacing it would lose the focus.
  isArea.current = !isMasked && (isDocument || hasLines || (isArea.current && document.activeElement?.id === id));
  const leave = (): void => {
    finish?.();
    redraw((count) => count + 1);
  };
  const paste = (event: ClipboardEvent & InputFieldEvent): void => {
    const text = event.clipboardData?.getData("text") ?? "";
    if (!isMasked || text === "") return keepLines(event, text);
    // Nobody can see where it would be inserted.
    event.preventDefault();
    return setText(hasSeveralLines(text) ? text.replace(/\r\n?/g, "\n") : text.replace(/[\r\n]/g, ""));
  };
  const onFocus = ({ currentTarget }: { currentTarget: HTMLInputElement | HTMLTextAreaElement }): void => {
    if (isSample?.() === true) currentTarget.select();
  };
  const common = { ...attributes, onFocus, spellcheck: false, autocomplete: "off" };
  if (isArea.current) return <textarea {...common} rows={6} onBlur={leave} onInput={(event) => setText(event.currentTarget.value)} />;
  return (
    <>
      <input
        {...common}
        {...(isMasked ? { type: "password" as const } : { type: "text" as const })}
        readOnly={hasLines}
        inputMode={inputMode}
        onBlur={() => isArea.current || leave()}
        onKeyDown={(event) => event.key === "Enter" && (event.shiftKey ? insert(event, "\n") : finish?.())}
        onPaste={paste}
        onDrop={(event) => keepLines(event, event.dataTransfer?.getData("text"))}
        onBeforeInput={(event) => keepLines(event, event.data)}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      {hasLines && <small role="status">{TEXT.form.hiddenLines(value.trimEnd().split("\n").length)}</small>}
    </>
  );
}
