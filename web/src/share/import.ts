// Imports values for rqchart or for the official chart, Kubernetes objects, or the package of a chart.
import { openRunning } from "../changes/open.ts";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Conversion, Json } from "../engine/types.ts";
import { chart as presentChart, missingChart } from "../state/chart.ts";
import { base64, importChart } from "../state/charts.ts";
import { readComment } from "../state/download-comment.ts";
import { changeWork, draft, release, replaceWork, work } from "../state/draft.ts";
import { isRunning, mayRun } from "../state/existing.ts";
import { isGzip } from "../state/host.ts";
import { importedWork } from "../state/imported.ts";
import { valueAt } from "../state/json.ts";
import { notify } from "../state/notice.ts";
import { dialog } from "../state/views.ts";
import { isBlank, releaseNameFor, withChart } from "../state/work.ts";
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
  const [parsed = null] = await ask("parse", values).catch(() => []);
  closeDialog();
  const isOfficial = isForOfficialChart(conversion, parsed, values);
  if (conversion.content === "invalid" && isOfficial) {
    showErrors(conversion.errors, text.length === values.length ? 0 : 1);
    return false;
  }
  if (conversion.content === "official" && isOfficial) {
    useConverted(conversion.converted, name, newName);
  } else if (conversion.content === "objects" || looksLikeManifests(text)) {
    await openRunning(text);
  } else {
    const isDownload = readComment(values).recorded !== null;
    replaceWork(importedWork(work.peek(), { name, text: values, values: parsed }));
    const isOfRunning = isDownload && isRunning.peek();
    notify(isOfRunning ? TEXT.importing.running(name, release.peek().name) : TEXT.importing.done(name), draft.peek());
    const converted = "converted" in conversion ? conversion.converted : null;
    // Values that are valid as they are get the question about the application's keys instead.
    const isOffered = !isDownload && text.trim() !== "" && (presentChart.peek() === null || conversion.content === "official");
    if (converted && isOffered) offerConversion(() => useConverted(converted, name, newName));
  }
  return true;
}

/** Many charts have keys of the official one, such as `replicaCount`. So beside a chart of the user's own, only rqlite's passwords or a chart's name tell. */
function isForOfficialChart(conversion: Conversion, values: Json, text: string): boolean {
  if (readComment(text).recorded !== null) return false;
  const hasSecrets = valueAt(values, "/config/users") !== undefined || (conversion.content === "official" && conversion.converted.secretNames.length > 0);
  return presentChart.peek() === null || hasSecrets || looksLikeManifests(text);
}

function closeDialog(): void {
  // Closing the element returns the focus to where it was.
  document.querySelector("dialog")?.close();
  dialog.value = null;
}

/** Makes a chart that of the draft, which keeps its values. */
async function importPackage(bytes: Uint8Array, name: string): Promise<void> {
  // Values, a link or a cluster may stand for a release that exists.
  const isNew = isBlank(draft.peek().text) && !work.peek().isLinked && !mayRun.peek() && missingChart.peek() === null;
  const isUnnamed = isNew && release.peek().name === releaseNameFor(presentChart.peek());
  try {
    const chart = await importChart(bytes);
    const madeFor = isNew ? null : (work.peek().madeFor ?? release.peek().chart ?? null);
    changeWork({ draft: withChart(draft.peek(), chart, isUnnamed), madeFor });
    notify(TEXT.chart.imported(chart), draft.peek());
  } catch (error) {
    notify(TEXT.chart.unreadable(name, messageOf(error) ?? ""));
  }
  closeDialog();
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
