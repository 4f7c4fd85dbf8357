// Imports values for rqchart or for the official chart, Kubernetes objects, or the package of a chart.
import { batch } from "@preact/signals";
import { openRunning } from "../changes/open.ts";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Json } from "../engine/types.ts";
import { chart as presentChart, CUSTOM, missingChart } from "../state/chart.ts";
import { chartNamedIn } from "../state/chart-id.ts";
import { updatedFrom } from "../state/chart-update.ts";
import { base64, importChart } from "../state/charts.ts";
import { hasPastedManifests, imported, usedExample } from "../state/comparison.ts";
import { context, draft, isBlank, isLinked, release, releaseNameFor, replaceDraft, setDraft, withChart } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { mayRun, openAsRunning } from "../state/existing.ts";
import { isGzip } from "../state/host.ts";
import { isEqual, objectOf, pointer, valueAt } from "../state/json.ts";
import { applicationKeys } from "../state/misplaced.ts";
import { notify } from "../state/notice.ts";
import { readRunningNote } from "../state/running-note.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { convert, offerConversion, showErrors, useConverted } from "./conversion.ts";

const MAX_MEGABYTES = 2;
const MAX_BYTES_PER_CHARACTER = 4;

/** Whether a text begins like Kubernetes objects, even if its end is missing. */
export const looksLikeManifests = (text: string): boolean => /^(- |\{|\s*")?(apiVersion|kind)"?:/m.test(text);

/** The first line of `helm get values`. */
const HELM_HEADING = /^(USER-SUPPLIED|COMPUTED) VALUES:\r?\n(null\s*$)?/;

/** Replaces the values by a text, or compares them with Kubernetes objects. Returns false if the text can be neither. */
export async function importText(text: string, name: string): Promise<boolean> {
  if (text.length > MAX_MEGABYTES * 1_000_000) {
    notify(TEXT.importing.tooLarge(MAX_MEGABYTES));
    return false;
  }
  // An archive or a picture. YAML never contains a NUL byte.
  if (text.includes("\0")) {
    notify(TEXT.importing.unreadable(name));
    return false;
  }
  const values = text.replace(HELM_HEADING, "");
  const { conversion, newName } = await convert(values);
  const [parsed = null] = presentChart.peek() === null ? [] : await ask("parse", values).catch(() => []);
  closeDialog();
  // Many charts have keys of the official one, such as `replicaCount`.
  if (["official", "invalid"].includes(conversion.content) && valueAt(parsed, "/config/users") === undefined && applicationKeys(parsed, () => true).length > 0) {
    useValues(values, parsed, name);
    if (conversion.content === "official") offerConversion(() => useConverted(conversion.converted, name, newName));
    return true;
  }
  if (conversion.content === "invalid") {
    showErrors(conversion.errors, text.length === values.length ? 0 : 1);
    return false;
  }
  if (conversion.content === "official") {
    useConverted(conversion.converted, name, newName);
  } else if (conversion.content === "objects" || looksLikeManifests(text)) {
    void openRunning(text);
  } else {
    const isOfRunning = useValues(values, conversion.values, name);
    const { converted } = conversion;
    if (converted && !isOfRunning && text.trim() !== "" && applicationKeys(parsed, () => false).length === 0) offerConversion(() => useConverted(converted, name, newName));
  }
  return true;
}

function closeDialog(): void {
  // Closing the element returns the focus to where it was.
  document.querySelector("dialog")?.close();
  dialog.value = null;
}

/** Makes a chart that of the draft, which keeps its values. */
async function importPackage(bytes: Uint8Array, name: string): Promise<void> {
  // Values, a link or a cluster may stand for a release that exists.
  const isNew = isBlank(draft.peek().text) && !isLinked && !mayRun.peek() && missingChart.peek() === null;
  const isUnnamed = isNew && release.peek().name === releaseNameFor(presentChart.peek());
  try {
    const chart = await importChart(bytes);
    if (!isNew) updatedFrom.value ??= release.peek().chart ?? null;
    setDraft(withChart(draft.peek(), chart, isUnnamed));
    notify(TEXT.chart.imported(chart), draft.peek());
  } catch (error) {
    notify(TEXT.chart.unreadable(name, messageOf(error) ?? ""));
  }
  closeDialog();
}

/** Returns whether the values say that their release runs. */
function useValues(text: string, values: Json, name: string): boolean {
  const running = readRunningNote(text);
  const madeFor = chartNamedIn(values) ?? running?.chart ?? presentChart.peek()?.id;
  batch(() => {
    if (running === null) {
      // The page asks whether they run, unless it has the running objects.
      replaceDraft({ text }, { context: { import: hasPastedManifests.peek() ? null : { id: String(Math.random()), values } } });
    } else {
      replaceDraft({ text: running.text, release: { ...release.peek(), name: running.name, namespace: running.namespace } });
      openAsRunning(values, { chart: running.chart });
    }
    imported.value = { name, text: draft.peek().text, chart: madeFor };
    usedExample.value = null;
  });
  updatedFrom.value = madeFor ?? null;
  notify(running === null ? TEXT.importing.done(name) : TEXT.importing.running(name, running.name), draft.peek());
  return running !== null;
}

/** Moves the imported values below `custom`. */
export async function moveBelowCustom(): Promise<void> {
  const [{ text }, original] = [draft.peek(), context.peek().import?.values ?? null];
  const indented = `${CUSTOM}:\n${text.replace(/^---\s*\n/m, "").replace(/^(?=.)/gm, "  ")}`;
  const [[now = null], [moved = null]] = await Promise.all([ask("parse", text), ask("parse", indented)]);
  if (draft.peek().text !== text) return;
  if (isEqual(moved, { [CUSTOM]: original })) {
    // This keeps the comments, and a running cluster is compared with the moved values.
    useValues(indented, moved, imported.peek()?.name ?? TEXT.importing.pasted);
    return;
  }
  // The user has edited the values since the import.
  const entries = Object.entries(objectOf(now)).filter(([key]) => key in objectOf(original));
  editTogether(entries.flatMap(([key, value]) => [{ path: pointer([CUSTOM, key]), value }, { path: pointer([key]), value: undefined }]));
}

export const importPasted = async (text: string): Promise<boolean> => importText(text, TEXT.importing.pasted);

export async function importFile(file: File): Promise<void> {
  if (file.size > MAX_MEGABYTES * 1_000_000 * MAX_BYTES_PER_CHARACTER) {
    notify(TEXT.importing.tooLarge(MAX_MEGABYTES));
    return;
  }
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    if (isGzip(bytes)) {
      await importPackage(bytes, file.name);
      return;
    }
    const text = await ask("decode", base64(bytes));
    if (text === null) notify(TEXT.importing.unreadable(file.name));
    else await importText(text, file.name);
  } catch {
    // A folder, or a file that was deleted.
    notify(TEXT.importing.unreadable(file.name));
  }
}
