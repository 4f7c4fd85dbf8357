// Brings the lines of the last edit into view.
import { effect, useSignalEffect } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { File as Manifest } from "../engine/types.ts";
import { afterPause } from "../state/pause.ts";
import { fileKey, files, isBusy, isLastChangeAnEdit, previousFiles, touchedLines } from "../state/results.ts";
import { highlightedSetting } from "../state/views.ts";
import { isChecksumLine } from "../state/yaml.ts";
import { mainWorkload } from "./purposes.ts";
import { ALL, openFile, OVERVIEW, selectedFile } from "./selection.ts";

function hasMoreThanChecksum(file: Manifest): boolean {
  const lines = file.text.split("\n");
  return [...(touchedLines.peek().get(fileKey(file))?.peek() ?? [])].some((line) => !isChecksumLine(lines[line] ?? ""));
}

/** Returns the file that says most about the edit: a new object, or else the open one if it has changed. */
function fileToShow(open: string): string | undefined {
  const touched = files.peek().filter((file) => touchedLines.peek().has(fileKey(file)));
  const known = new Set(previousFiles.peek().map(fileKey));
  const added = touched.filter((file) => !known.has(fileKey(file)));
  const candidates = [added, touched.filter(hasMoreThanChecksum)].find((some) => some.length > 0) ?? touched;
  const best =
    candidates.find((file) => fileKey(file) === open) ??
    mainWorkload(candidates) ??
    candidates.findLast(({ kind }) => kind !== "ConfigMap") ??
    candidates[0];
  return best && fileKey(best);
}

function scrollToChange(panel: HTMLElement): void {
  const { top, bottom, height } = panel.getBoundingClientRect();
  const lines = [...panel.querySelectorAll(".line.touched:not(.folded > *)")].map((line) => line.getBoundingClientRect());
  // `scrollIntoView` would also move the page.
  if (lines[0] !== undefined && !lines.some((line) => line.top >= top && line.bottom <= bottom)) panel.scrollTop += lines[0].top - top - height / 3;
}

let shown: readonly Manifest[] = [];

/** Keeps the last edit from leading the user away from a file that they have opened, also if the engine still works on it. */
export function stayAtFile(): void {
  const stop = effect(() => {
    shown = files.value;
    if (!isBusy.value) queueMicrotask(() => stop());
  });
}

function showChange(panel: { current: HTMLElement | null }): void {
  const open = openFile.peek();
  if (shown === files.peek() || !isLastChangeAnEdit() || open === OVERVIEW) return;
  shown = files.peek();
  if (open !== ALL) selectedFile.value = fileToShow(open) ?? selectedFile.peek();
  // The file is drawn by then.
  requestAnimationFrame(() => panel.current && scrollToChange(panel.current));
}

export function useLastChange(panel: { current: HTMLElement | null }): void {
  // This comes before the first frame, so that the tabs don't move when the user reaches for one.
  useLayoutEffect(() => {
    // Another view has asked for the lines of a setting.
    if (highlightedSetting.peek() !== null) stayAtFile();
    else if (!isBusy.peek()) showChange(panel);
  }, []);
  // An answer can have several edits, and the file depends on all of them.
  useSignalEffect(() => (isBusy.value || files.value === shown ? undefined : afterPause(() => showChange(panel))));
}
