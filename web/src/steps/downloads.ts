// The files that users download, and whether they still match the values.
import { computed, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import { about } from "../state/about.ts";
import { manifestsOf } from "../state/answers.ts";
import { archiveOf } from "../state/chart.ts";
import { addComment } from "../state/download-comment.ts";
import { draft, isOpeningLink } from "../state/draft.ts";
import { isRunning } from "../state/existing.ts";
import { notify } from "../state/notice.ts";
import { isIncomplete, missingValues } from "../state/omitted.ts";
import { namedChart, releaseFile } from "../state/package.ts";
import { errors, whenChecked } from "../state/results.ts";
import { markDownloaded } from "../state/storing.ts";
import { dialog } from "../state/views.ts";
import type { Draft } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { download } from "../ui/download.ts";
import type { FileState } from "./step.tsx";

const valuesFile = async (of: Draft): Promise<string> =>
  addComment(await releaseFile(of), of.release, { builtIn: about.peek()?.version ?? "unknown", isRunning: isRunning.peek(), namesChart: namedChart.peek() !== null });

const YAML = "application/yaml";
const DOWNLOADS = {
  values: async (of: Draft) => download("values.yaml", await valuesFile(of), YAML),
  yaml: async (of: Draft) => download(`${of.release.name}.yaml`, (await manifestsOf(of)).stream, YAML),
  tgz: async (of: Draft) => {
    const { chart } = of.release;
    if (chart !== undefined) return download(archiveOf(chart), await ask("pack", { text: "", chart }), "application/gzip");
    await manifestsOf(of); // fails if the values are invalid
    return download(about.peek()?.archive ?? "chart.tgz", await ask("pack", { text: of.text }), "application/gzip");
  },
  zip: async (of: Draft) => {
    const [{ files }, text] = await Promise.all([manifestsOf(of), valuesFile(of)]);
    const withComment = files.map((file) => (file.path === "values.yaml" ? { path: file.path, text } : file));
    return download(`${of.release.name}.zip`, await ask("zip", { files: withComment }), "application/zip");
  },
};
type Format = keyof typeof DOWNLOADS;

/** Why the manifests can't be downloaded now. */
export const obstacle = computed(() => (isOpeningLink.value ? TEXT.install.isOpening : errors.value.length > 0 ? TEXT.install.hasErrors : null));

/** The draft that each format was downloaded for last. */
const downloaded = signal<Partial<Record<Format, Draft>>>({});

export function stateOf(format: Format): FileState {
  const [last, now] = [downloaded.value[format], draft.value];
  if (last === undefined) return "missing";
  if (format === "tgz" && now.release.chart !== undefined) return last.release.chart === now.release.chart ? "current" : "outdated";
  const isSameRelease = JSON.stringify(last.release) === JSON.stringify(now.release);
  return last.text === now.text && isSameRelease ? "current" : "outdated";
}

/** Whether the values lack something that they had elsewhere. If so, it asks the user for that: a file wouldn't show the gap. */
function isLacking(): boolean {
  const hasGaps = missingValues.peek().length > 0;
  if (hasGaps) dialog.value = "secrets";
  else if (isIncomplete.peek()) notify(`${TEXT.unfinished.title}. ${TEXT.unfinished.incomplete}`);
  return hasGaps || isIncomplete.peek();
}

/** Returns whether it succeeded. */
export async function downloadAs(format: Format): Promise<boolean> {
  await whenChecked();
  const now = draft.peek();
  const isChart = format === "tgz" && now.release.chart !== undefined;
  if (!isChart && isLacking()) return false;
  try {
    await DOWNLOADS[format](now);
    if (!isChart) markDownloaded();
    downloaded.value = { ...downloaded.peek(), [format]: now };
    return true;
  } catch (error) {
    notify(`${TEXT.install.downloadFailed} ${messageOf(error) ?? ""}`);
    return false;
  }
}

/** Downloads all manifests in one file, which `kubectl apply` takes. Returns whether that succeeded. */
export async function downloadManifests(): Promise<boolean> {
  const isDone = await downloadAs("yaml");
  if (isDone) notify(TEXT.install.downloaded(`${draft.peek().release.name}.yaml`));
  return isDone;
}
