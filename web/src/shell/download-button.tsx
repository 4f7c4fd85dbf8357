// The most important button: it downloads the file that the chosen tool needs, and shows the steps. A release that may run gets only its values.
import { isOpeningLink } from "../state/draft.ts";
import { isRunning, mayRun } from "../state/existing.ts";
import { notify } from "../state/notice.ts";
import { errors, newEntry, whenChecked } from "../state/results.ts";
import { usesManifests } from "../state/tool.ts";
import { showFinding, showResult } from "../state/views.ts";
import { downloadAs, downloadManifests } from "../steps/downloads.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";

async function download(): Promise<void> {
  await whenChecked();
  newEntry.value = null;
  const [error] = errors.peek();
  if (error !== undefined) {
    notify(TEXT.download.hasErrors);
    showFinding(error);
    return;
  }
  if (await (mayRun.peek() || !usesManifests.peek() ? downloadValues() : downloadManifests())) showResult("install");
}

async function downloadValues(): Promise<boolean> {
  const isDone = await downloadAs("values");
  if (isDone) notify(isRunning.peek() ? TEXT.install.downloadedForRunning : TEXT.install.downloaded("values.yaml"));
  return isDone;
}

export function DownloadButton() {
  const isDisabled = isOpeningLink.value;
  return (
    <button type="button" class="main download" disabled={isDisabled} title={isDisabled ? TEXT.install.isOpening : undefined} onClick={() => void download()}>
      <Icon name="download" /> <span>{TEXT.download.button}</span>
    </button>
  );
}
