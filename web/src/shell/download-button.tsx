// The most important button: it downloads the manifests and shows how to install them.
import { downloadManifests } from "../install/downloads.ts";
import { isOpeningLink } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { errors, newEntry } from "../state/results.ts";
import { resultTab, showFinding, visibleHalf } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";

async function download(): Promise<void> {
  newEntry.value = null;
  const [error] = errors.peek();
  if (error !== undefined) {
    notify(TEXT.download.hasErrors);
    showFinding(error);
    return;
  }
  if (!(await downloadManifests())) return;
  resultTab.value = "install";
  visibleHalf.value = "result";
}

export function DownloadButton() {
  return (
    <button type="button" class="main download" disabled={isOpeningLink.value} onClick={() => void download()}>
      <Icon name="download" /> <span>{TEXT.download.button}</span>
    </button>
  );
}
