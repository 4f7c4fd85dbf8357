// The engine's answers about the draft: findings, manifests, picture and summary. They are requested after every change.
import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf, TooCostly } from "../engine/errors.ts";
import { engineState, hasNoEngine } from "../engine/status.ts";
import type { Capacity, FeatureLine, File, Finding, Json, Picture, Preview, Summary } from "../engine/types.ts";
import { about } from "./about.ts";
import { chart, withChartValues } from "./chart.ts";
import { forVisitors, leadToValues } from "./chart-findings.ts";
import { areChartsLoaded } from "./charts.ts";
import { dataBytes } from "./data.ts";
import { draft, isOpeningLink, undoStep, workId } from "./draft.ts";
import { isPreparingEdits, pendingEdits, previewOfEdit } from "./edits.ts";
import { applyEdit, isWithin, reuse } from "./json.ts";
import { site } from "./site.ts";
import { sizeWarnings } from "./size-warnings.ts";
import { computedList } from "./steady.ts";
import { type Draft, NEW_CLUSTER } from "./work.ts";

const previewFindings = signal<readonly Finding[]>([]);
/** The findings that only `rqchart lint` has, such as those about single faults. They come later. */
export const lintFindings = signal<readonly Finding[]>([]);
const engineFindings = computed(() => {
  const others = [...lintFindings.value, ...sizeWarnings(withChartValues(parsedValues.value), dataBytes.value)];
  return others.length === 0 ? previewFindings.value : [...previewFindings.value, ...others];
});
/** Returns the number of nodes in the advice that each pod needs its own. That is a prerequisite, and no mistake. */
const nodesIn = ({ code, path, message }: Finding): number =>
  code === "hard-anti-affinity" && path.endsWith("/antiAffinity/host") ? Number(/^\d+/.exec(message)?.[0] ?? 0) : 0;
/** Zero if pods may share a node. */
export const neededNodes = computed(() => Math.max(0, ...engineFindings.value.map(nodesIn)));
/** The mistakes as the engine reports them. */
export const reportedFindings = computed(() => (neededNodes.value === 0 ? engineFindings.value : engineFindings.value.filter((finding) => nodesIn(finding) === 0)));
const chartFindings = computedList(() => {
  const atValues = leadToValues(reportedFindings.value, parsedValues.value);
  return site.value?.chart === chart.value?.id ? forVisitors(atValues, parsedValues.value) : atValues;
});
const allFindings = computed(() => (chart.value === null ? reportedFindings : chartFindings).value);
/** The list or map entry that the user has just added and is still filling in. What is missing in it is no mistake yet. */
export const newEntry = signal<string | null>(null);
export const findings = computed(() => {
  const path = newEntry.value;
  return path === null ? allFindings.value : allFindings.value.filter((finding) => !isWithin(finding.path, path));
});
export const errors = computed(() => findings.value.filter((finding) => finding.severity === "error"));

/** The values in the text. While it has a syntax error, the last values without one. */
export const parsedValues = signal<Json>({});
/** The values with all pending edits. The form shows and changes these. */
export const values = computed(() => pendingEdits.value.reduce((all, edit) => applyEdit(all, edit) ?? {}, parsedValues.value));
/** The same over the values of the chart. */
export const allValues = computed(() => withChartValues(values.value));
export const hasSyntaxError = signal(false);
/** The ID of the work whose text was read last. */
const lastRead = signal<string | null>(null);
/** Whether the text has had a syntax error since it was opened, so that none of its values is known. */
export const isUnreadable = computed(() => hasSyntaxError.value && lastRead.value !== workId.value);

export const files = signal<readonly File[]>([]);
export const picture = signal<Picture | null>(null);
export const summary = signal<Summary | null>(null);
/** What the release gets from each of its features. */
export const featureLines = signal<readonly FeatureLine[]>([]);
export const capacity = signal<Capacity | null>(null);
export const isPaused = computed(() => picture.value?.isPaused === true);

/** The draft that the findings are about. */
export const checkedDraft = signal<Draft | null>(null);
/** The draft that files, picture and summary show: the last one without errors. */
export const renderedDraft = signal<Draft | null>(null);
/** Whether that is an earlier draft, because the present one has errors. */
export const isOutdated = signal(false);
/** Whether that draft is for the present chart. */
export const hasEarlierResult = computed(() => renderedDraft.value !== null && renderedDraft.value.release.chart === draft.value.release.chart);
/** Why the engine couldn't check the draft. */
export const failure = signal<string | null>(null);
/** Whether an answer is still to come. */
export const isBusy = computed(
  () => pendingEdits.value.length > 0 || isPreparingEdits.value || (checkedDraft.value !== draft.value && failure.value === null && !hasNoEngine.value),
);

/** Resolves when everything that the user has typed is in the draft and checked. */
export function whenChecked(): Promise<void> {
  // Some touch screens leave the focus in a field when a button is pressed. A field hands over its last text when it loses the focus.
  if (document.activeElement instanceof HTMLInputElement) document.activeElement.blur();
  return new Promise((resolve) => {
    const stop = effect(() => {
      if (isBusy.value) return;
      resolve();
      queueMicrotask(() => stop());
    });
  });
}

/** Identifies a file in answers about different drafts. */
export const fileKey = (file: { template: string; kind: string; name: string }): string =>
  `${file.template}\n${file.kind}\n${file.name}`;

/** The files before the last change, which can have several edits. */
export const previousFiles = signal<readonly File[]>([]);
let lastChange = { step: undoStep.peek(), workId: workId.peek(), isEdit: false };
/** Whether the last change was an edit, and not other values as a whole. */
export const isLastChangeAnEdit = (): boolean => lastChange.isEdit;
/** The lines that the last change touched, by file key. Only files that are shown are compared. */
export const touchedLines = computed(() => {
  const before = new Map(previousFiles.value.map((file) => [fileKey(file), file.text]));
  const changed = before.size === 0 ? [] : files.value.filter((file) => before.get(fileKey(file)) !== file.text);
  return new Map(changed.map((file) => [fileKey(file), computed(() => changedLines(before.get(fileKey(file)), file.text))]));
});

/** Returns the lines that are new, by comparing what lies between the equal beginning and the equal end of both texts. */
function changedLines(before: string | undefined, after: string): Set<number> {
  const old = before === undefined ? [] : before.split("\n");
  const fresh = after.split("\n");
  let start = 0;
  while (start < old.length && start < fresh.length && old[start] === fresh[start]) start += 1;
  let end = 0;
  const maxEnd = Math.min(old.length, fresh.length) - start;
  while (end < maxEnd && old[old.length - 1 - end] === fresh[fresh.length - 1 - end]) end += 1;
  const replaced = new Set(old.slice(start, old.length - end));
  const lines = new Set<number>();
  for (let line = start; line < fresh.length - end; line += 1) if (!replaced.has(fresh[line] ?? "")) lines.add(line);
  // If lines were only removed, mark the place where they were.
  if (lines.size === 0 && old.length !== fresh.length) lines.add(Math.min(start, fresh.length - 1));
  return lines;
}

function withoutPosition(finding: Finding): Finding {
  const copy = { ...finding };
  delete copy.line;
  delete copy.column;
  delete copy.length;
  return copy;
}

function accept(of: Draft, answer: Preview): void {
  // The draft has changed meanwhile: its own answer follows.
  if (of !== draft.peek()) return;
  batch(() => {
    failure.value = null;
    checkedDraft.value = of;
    previewFindings.value = reuse(previewFindings.value, answer.findings);
    hasSyntaxError.value = answer.values === null;
    if (answer.values !== null) [parsedValues.value, lastRead.value] = [reuse(parsedValues.value, answer.values), workId.peek()];
    isOutdated.value = answer.files.length === 0 && answer.findings.some((finding) => finding.severity === "error");
    // Until the draft is linted again, these findings stay, but their lines may have moved.
    lintFindings.value = isOutdated.value ? [] : reuse(lintFindings.value, lintFindings.value.map(withoutPosition));
    if (isOutdated.value) return;
    setResult(of, answer);
  });
}

function setResult(of: Draft, answer: Preview): void {
  // The lines of another chart are no change.
  if (!hasEarlierResult.peek()) previousFiles.value = files.value = [];
  renderedDraft.value = of;
  setFiles(answer.files);
  picture.value = reuse(picture.value, answer.topology);
  summary.value = reuse(summary.value, answer.summary);
  capacity.value = reuse(capacity.value, answer.capacity);
  // The capacity has a view of its own.
  featureLines.value = reuse(featureLines.value, answer.features.filter(({ feature }) => feature !== "capacity"));
}

function setFiles(fresh: readonly File[]): void {
  const known = new Map(files.value.map((file) => [fileKey(file), file]));
  const next = fresh.map((file) => {
    const before = known.get(fileKey(file));
    return before?.text === file.text ? before : file;
  });
  const [step, id] = [undoStep.peek(), workId.peek()];
  const isEdit = id === lastChange.workId;
  lastChange.workId = id;
  if (next.length === files.value.length && next.every((file, index) => file === files.value[index])) return;
  if (step !== lastChange.step || previousFiles.value.length === 0) previousFiles.value = files.value;
  lastChange = { step, workId: id, isEdit };
  files.value = next;
}

/** Keeps the results up to date. Until the engine is loaded, they are those of the new cluster, which the build has stored. */
export function followDraft(): void {
  effect(() => {
    const stored = areChartsLoaded.value ? about.value?.preview : undefined;
    const isDefault = JSON.stringify(draft.peek()) === JSON.stringify(NEW_CLUSTER);
    if (stored === undefined || renderedDraft.peek() !== null || !isDefault || isOpeningLink.peek()) return;
    parsedValues.value = stored.values;
    untracked(() => setResult(NEW_CLUSTER, stored));
  });
  effect(() => {
    const now = draft.value;
    if (engineState.value === "ready" && areChartsLoaded.value && !isOpeningLink.value) untracked(() => check(now));
  });
}

function check(now: Draft): void {
  const fail = (error: unknown): void => {
    if (now === draft.peek()) failure.value = messageOf(error) ?? failure.value;
  };
  const known = previewOfEdit(now);
  if (known !== null) accept(now, known);
  else previewOf(now).then((preview) => accept(now, preview), fail);
}

const SERIES = Symbol("preview");

/** A chart that never ends is a finding, so that the user can go on with the values. */
async function previewOf(now: Draft): Promise<Preview> {
  try {
    return await ask("preview", now, SERIES);
  } catch (error) {
    if (!(error instanceof TooCostly)) throw error;
    const [parsed = null] = await ask("parse", now.text);
    const finding: Finding = { code: "chart-limit", severity: "error", path: "", message: error.message };
    return { findings: [finding], values: parsed, files: [], topology: null, summary: null, features: [], capacity: null };
  }
}
