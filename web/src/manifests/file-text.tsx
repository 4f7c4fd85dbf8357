// The text of a manifest, with colours, marked lines and lines to select.
import { useComputed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { File as Manifest } from "../engine/types.ts";
import { fileKey, touchedLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { memo } from "../ui/memo.ts";
import { lowerCase, query } from "./search.tsx";
import { type Section, sectionsOf } from "./sections.ts";
import { highlightedLines, selectedLine, selectLine } from "./selection.ts";
import { tokens } from "./tokens.ts";

const NO_LINES: ReadonlySet<number> = new Set();
/** Lines are drawn in blocks of this size. A keystroke changes a few lines, so most blocks stay as they are. */
const BLOCK_SIZE = 16;

export function FileText({ file, isPart }: { file: Manifest; isPart: boolean }) {
  const key = fileKey(file);
  const highlighted = useComputed(() => highlightedLines.value.get(key) ?? NO_LINES).value;
  const touched = useComputed(() => touchedLines.value.get(key)?.value ?? NO_LINES).value;
  const selected = useComputed(() => (selectedLine.value?.file === key ? selectedLine.value.line : -1)).value;
  const lines = file.text.replace(/\n$/, "").split("\n");
  const classes = lines.map((_, index) => {
    const names = [highlighted.has(index) && "highlighted", touched.has(index) && "touched", selected === index && "selected"];
    return names.filter(Boolean).join(" ");
  });
  const select = (event: MouseEvent): void => {
    const line = (event.target as Element).closest<HTMLElement>("[data-line]")?.dataset["line"];
    // Selecting text with the pointer selects no line. `click()` has no detail: that is the keyboard's way to select a line.
    const isClick = event.detail === 0 || getSelection()?.isCollapsed !== false;
    if (line !== undefined && isClick) selectLine({ file: key, text: file.text, line: Number(line) });
  };
  const draw = ({ start, end, folded }: Section) => {
    const starts = Array.from({ length: Math.ceil((end - start) / BLOCK_SIZE) }, (_, index) => start + index * BLOCK_SIZE);
    const blocks = starts.map((from) => {
      const to = Math.min(from + BLOCK_SIZE, end);
      return <Block key={from} start={from} text={lines.slice(from, to).join("\n")} classes={classes.slice(from, to).join()} />;
    });
    return folded === undefined ? blocks : <Fold key={folded} name={folded} lines={lines.slice(start, end)}>{blocks}</Fold>;
  };
  return (
    // The panel around it handles the keyboard.
    // oxlint-disable-next-line jsx-a11y/click-events-have-key-events, jsx-a11y/no-static-element-interactions
    <pre class="yaml" onClick={select}>
      {/* If all files are selected and copied, kubectl can read them. */}
      {isPart && <span class="separator">{"---\n"}</span>}
      {sectionsOf(file.template, lines).flatMap(draw)}
    </pre>
  );
}

/** Lines that are hidden until the user opens them, or searches for their text. A selection around them still copies them. */
function Fold({ name, lines, children }: { name: string; lines: readonly string[]; children: ComponentChildren }) {
  const [choice, setChoice] = useState<boolean | null>(null);
  const wanted = lowerCase(query.value);
  useLayoutEffect(() => setChoice((old) => old || null), [wanted]);
  const isOpen = choice ?? (wanted !== "" && lines.some((line) => lowerCase(line).includes(wanted)));
  return (
    <>
      {/* The style sheet shows the label, so that it is in no copy. */}
      <button type="button" class="quiet unfold" aria-expanded={isOpen} aria-label={TEXT.manifests.fold(lines.length, name)} onClick={() => setChoice(!isOpen)} />
      <span class={isOpen ? "" : "folded"} aria-hidden={!isOpen}>
        {children}
      </span>
    </>
  );
}

/** Texts instead of arrays, because `memo` compares properties by identity. */
interface BlockProps {
  start: number;
  text: string;
  /** The classes of the lines, separated by commas. */
  classes: string;
}

const Block = memo(({ start, text, classes }: BlockProps) => {
  const classOf = classes.split(",");
  return text.split("\n").map((line, index) => <Line key={index} index={start + index} text={line} class={classOf[index] ?? ""} />);
});

const Line = memo(({ index, text, class: names }: { index: number; text: string; class: string }) => (
  <span class={`line ${names}`} data-line={index}>
    {tokens(text).map((token, at) =>
      token.kind === "plain" ? (
        token.text
      ) : (
        <span key={at} class={`t-${token.kind}`}>
          {token.text}
        </span>
      ),
    )}
    {"\n"}
  </span>
));
