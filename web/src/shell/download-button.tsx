// The most important button: it downloads the file that the chosen tool needs, and shows the steps. A release that may run gets only its values.
import { checkPasswords } from "../form/own/passwords.ts";
import { draft, isOpeningLink } from "../state/draft.ts";
import { isRunning, mayRun } from "../state/existing.ts";
import { lint, lintState } from "../state/lint.ts";
import { notifyWhile } from "../state/notice.ts";
import { findRequirements, readiness } from "../state/readiness.ts";
import { checkedDraft, errors, isOutdated, newEntry, whenChecked } from "../state/results.ts";
import { arePasswordsChecked } from "../state/samples.ts";
import { usesManifests } from "../state/tool.ts";
import { tasks } from "../state/unfinished.ts";
import { showFinding, showResult } from "../state/views.ts";
import { downloadAs } from "../steps/downloads.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { showTask } from "./unfinished.tsx";

async function download(): Promise<void> {
  await whenChecked();
  // The user may go on typing meanwhile.
  while ((lintState.peek() === "pending" || !arePasswordsChecked.peek()) && !isOutdated.peek() && checkedDraft.peek() === draft.peek()) {
    await Promise.all([lint(draft.peek()), checkPasswords(draft.peek())]);
    await whenChecked();
  }
  newEntry.value = null;
  const [[error], [task]] = [errors.peek(), tasks.peek()];
  if (error !== undefined) {
    notifyWhile(TEXT.download.hasErrors, () => errors.value.length > 0);
    showFinding(error);
    return;
  }
  if (task !== undefined) {
    notifyWhile(`${TEXT.unfinished.title}. ${task.text}`, () => tasks.value.some(({ text }) => text === task.text));
    showTask(task);
    return;
  }
  const isValues = mayRun.peek() || !usesManifests.peek();
  if (!(await downloadAs(isValues ? "values" : "yaml"))) return;
  showResult("install");
  await findRequirements(draft.peek()).catch(() => null);
  const done = isRunning.peek() ? TEXT.install.downloadedForRunning : TEXT.install.downloaded(isValues ? "values.yaml" : `${draft.peek().release.name}.yaml`);
  const { text } = readiness.peek();
  const downloaded = draft.peek();
  notifyWhile(text === "" ? done : `${done} ${text.replace(/[^…]$/, "$&.")}`, () => draft.value === downloaded);
}

export function DownloadButton() {
  const isDisabled = isOpeningLink.value;
  return (
    <button type="button" class="main download" disabled={isDisabled} title={isDisabled ? TEXT.install.isOpening : undefined} onClick={() => void download()}>
      <Icon name="download" /> <span>{TEXT.download.button}</span>
    </button>
  );
}
