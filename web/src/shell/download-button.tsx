// The most important button: it downloads the manifests and shows how to install them.
import { downloadManifests } from "../install/downloads.ts";
import { isOpeningLink } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { errors, newEntry, whenChecked } from "../state/results.ts";
import { showFinding, showResult } from "../state/views.ts";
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
  if (await downloadManifests()) showResult("install");
}

export function DownloadButton() {
  const isDisabled = isOpeningLink.value;
  return (
    <button type="button" class="main download" disabled={isDisabled} title={isDisabled ? TEXT.install.isOpening : undefined} onClick={() => void download()}>
      <Icon name="download" /> <span>{TEXT.download.button}</span>
    </button>
  );
}
