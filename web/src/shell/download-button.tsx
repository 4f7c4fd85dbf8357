// The most important button: it downloads the manifests and shows how to install them. A running release gets its values instead.
import { isOpeningLink } from "../state/draft.ts";
import { isRunning } from "../state/existing.ts";
import { notify } from "../state/notice.ts";
import { errors, newEntry, whenChecked } from "../state/results.ts";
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
  if (await (isRunning.peek() ? downloadValues() : downloadManifests())) showResult("install");
}

async function downloadValues(): Promise<boolean> {
  const isDone = await downloadAs("values");
  if (isDone) notify(TEXT.install.downloadedForRunning);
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
