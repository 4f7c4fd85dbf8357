// Which file and which line of the manifests are selected, and which lines are highlighted.
import { computed, signal } from "@preact/signals";
import { chart } from "../state/chart.ts";
import { isWithin } from "../state/json.ts";
import { origins } from "../state/origins.ts";
import { fileKey, files } from "../state/results.ts";
import { onChange } from "../state/store.ts";
import { highlightedSetting } from "../state/views.ts";
import { mainWorkload } from "./purposes.ts";

/** Stands for all files in one view. */
export const ALL = "all";
/** Stands for the list of objects. */
export const OVERVIEW = "overview";

/** The key of the file that the user has selected. */
export const selectedFile = signal<string>("");
onChange(chart, () => {
  selectedFile.value = "";
});

/** The key of the file to show: the selected one, or the main workload. */
export const openFile = computed<string>(() => {
  const selected = selectedFile.value;
  if (selected === ALL || selected === OVERVIEW) return selected;
  // The names of the objects change with the release, so the same template and kind will do.
  const templateAndKind = selected.slice(0, selected.lastIndexOf("\n") + 1);
  const file =
    files.value.find((one) => fileKey(one) === selected) ??
    files.value.find((one) => templateAndKind !== "" && fileKey(one).startsWith(templateAndKind)) ??
    mainWorkload(files.value) ??
    files.value[0];
  return file === undefined ? ALL : fileKey(file);
});

interface SelectedLine {
  /** The file's key. */
  file: string;
  /** The file's text when the line was selected. */
  text: string;
  /** The line's index. */
  line: number;
}
const lastSelectedLine = signal<SelectedLine | null>(null);

/** The selected line, as long as it is visible and its file doesn't change. */
export const selectedLine = computed(() => {
  const selected = lastSelectedLine.value;
  if (selected === null || (openFile.value !== ALL && openFile.value !== selected.file)) return null;
  return files.value.some((file) => fileKey(file) === selected.file && file.text === selected.text) ? selected : null;
});

export function selectLine(line: SelectedLine | null): void {
  lastSelectedLine.value = line;
  if (line !== null) highlightedSetting.value = null;
}

/** The lines that the highlighted setting makes, by file key. */
export const highlightedLines = computed<ReadonlyMap<string, ReadonlySet<number>>>(() => {
  const path = highlightedSetting.value;
  const known = origins.value;
  const lines = new Map<string, Set<number>>();
  if (path === null || known === null) return lines;
  const settings = new Set(known.settings.flatMap((setting, index) => (isWithin(setting, path) ? [index] : [])));
  for (const document of known.documents) {
    const found = document.lines.flatMap((line, index) => (line.some((setting) => settings.has(setting)) ? [index] : []));
    if (found.length > 0) lines.set(fileKey(document), new Set(found));
  }
  return lines;
});
