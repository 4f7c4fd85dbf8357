// The files that users download.
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Input, Manifests } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { manifestsOf } from "../state/answers.ts";
import { draft } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { TEXT } from "../text.ts";
import { download } from "../ui/download.ts";

export const FORMATS = ["yaml", "tgz", "zip"] as const;
type Format = (typeof FORMATS)[number];
const DOWNLOADS: Record<Format, (input: Input, manifests: Manifests) => Promise<void>> = {
  yaml: async ({ release }, { stream }) => download(`${release.name}.yaml`, stream, "application/yaml"),
  tgz: async ({ text }) => download(about.peek()?.archive ?? "chart.tgz", await ask("pack", { text }), "application/gzip"),
  zip: async ({ release }, { files }) => download(`${release.name}.zip`, await ask("zip", { files }), "application/zip"),
};

/** Returns whether it succeeded. */
export async function downloadAs(format: Format): Promise<boolean> {
  const input = draft.peek();
  try {
    // Rendering first shows that the values are valid, also for a chart package.
    await DOWNLOADS[format](input, await manifestsOf(input));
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
