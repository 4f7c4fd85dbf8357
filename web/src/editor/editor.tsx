// The text of values.yaml. It starts as a plain text field. Once CodeMirror is loaded, it replaces the field and takes over its
// selection.
import { effect } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { importPasted } from "../share/import.ts";
import { text, typeText } from "../state/draft.ts";
import { checkedDraft, findings } from "../state/results.ts";
import { redo, undo } from "../state/undo.ts";
import { targetLine } from "../state/views.ts";
import { TEXT } from "../text.ts";
import type { Editor } from "./codemirror.ts";
import { offset } from "./offset.ts";
import { replacesAll } from "./replace.ts";

/** CodeMirror is too slow for longer texts. They stay in the plain field. */
const MAX_LENGTH = 2_000_000;

export function Values() {
  const container = useRef<HTMLDivElement>(null);
  const plainField = useRef<HTMLTextAreaElement>(null);
  const [editor, setEditor] = useState<Editor | null>(null);
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    let isClosed = false;
    let opened: Editor | null = null;
    if (text.peek().length > MAX_LENGTH) return undefined;
    import("./codemirror.ts").then(
      ({ open }) => {
        if (isClosed || container.current === null) return;
        const field = plainField.current;
        const hasFocus = field !== null && field === document.activeElement;
        // A hidden element can't take the focus. Waiting for the next drawing would lose a key that is pressed meanwhile.
        container.current.hidden = false;
        opened = open(container.current, {
          label: TEXT.values.label,
          text: text.peek(),
          selection: hasFocus ? { anchor: field.selectionStart, head: field.selectionEnd } : null,
          change: typeText,
          replace: (pasted) => void importPasted(pasted),
          undo,
          redo,
        });
        setEditor(opened);
      },
      () => setFailed(true),
    );
    return () => {
      isClosed = true;
      opened?.close();
    };
  }, []);
  useEffect(() => (editor === null ? undefined : connect(editor)), [editor]);
  return (
    <div class="values">
      <div class="codemirror" ref={container} hidden={editor === null} />
      {editor === null && <PlainField field={plainField} isFinal={hasFailed || text.value.length > MAX_LENGTH} />}
      <p class="about">{TEXT.values.tabHint}</p>
    </div>
  );
}

/** Keeps the editor up to date. Returns a function that ends this. */
function connect(editor: Editor): () => void {
  const stops = [
    effect(() => editor.setText(text.value)),
    effect(() => {
      // A new text loses its marks, even if its findings are the same as before.
      void checkedDraft.value;
      editor.setFindings(findings.value, TEXT.findings);
    }),
    effect(() => {
      const target = targetLine.value;
      if (target === null) return;
      editor.show(target.line, target.column);
      targetLine.value = null;
    }),
  ];
  return () => stops.forEach((stop) => stop());
}

const LINE_HEIGHT = 18;

function PlainField({ field, isFinal }: { field: RefObject<HTMLTextAreaElement | null>; isFinal: boolean }) {
  const target = targetLine.value;
  useLayoutEffect(() => {
    const area = field.current;
    if (target === null || area === null) return;
    const lines = area.value.split("\n");
    const lineStart = lines.slice(0, target.line - 1).reduce((length, line) => length + line.length + 1, 0);
    const start = lineStart + offset(lines[target.line - 1] ?? "", target.column - 1);
    area.focus();
    area.setSelectionRange(start, start);
    area.scrollTop = (target.line - 5) * LINE_HEIGHT;
    targetLine.value = null;
  }, [target]);
  return (
    <textarea
      class="plain-text"
      ref={field}
      aria-label={TEXT.values.label}
      aria-busy={!isFinal}
      value={text.value}
      placeholder={TEXT.values.empty}
      spellcheck={false}
      wrap="off"
      onInput={(event) => typeText(event.currentTarget.value)}
      onPaste={(event) => {
        const { value, selectionStart, selectionEnd } = event.currentTarget;
        const pasted = event.clipboardData?.getData("text") ?? "";
        if (!replacesAll(pasted, value.slice(0, selectionStart) + value.slice(selectionEnd))) return;
        event.preventDefault();
        void importPasted(pasted);
      }}
    />
  );
}
