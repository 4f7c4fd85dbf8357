// The bar that is always in view for a cluster that may run. It asks whether imported values run, and then has the verdict.
import { showRunningCluster } from "../changes/open.ts";
import { LOOKS } from "../changes/plan.tsx";
import { hasPastedManifests } from "../state/comparison.ts";
import { release } from "../state/draft.ts";
import { answerRunning, isRunning, isUndecided } from "../state/existing.ts";
import { verdict } from "../state/plan.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";

function askForRelease(): void {
  dialog.value = "running";
}

function Question() {
  const { question, yes, no } = TEXT.importQuestion;
  return (
    <section class="cluster-bar warning" aria-label={question}>
      <p role="status">
        <strong>{question}</strong>
      </p>
      <button type="button" onClick={askForRelease}>
        {yes}
      </button>
      <button type="button" onClick={() => answerRunning(false)}>
        {no}
      </button>
    </section>
  );
}

export function ClusterBar() {
  if (isUndecided.value) return <Question />;
  const now = verdict.value;
  if (now === null) return null;
  const { label, running, pasted, verdicts, byValues, show } = TEXT.clusterBar;
  return (
    <section class={`cluster-bar verdict ${LOOKS[now]}`} aria-label={label}>
      <p role="status">
        <span>{isRunning.value ? running(release.value.name) : pasted}</span>{" "}
        <strong>
          {verdicts[now]}
          {LOOKS[now] === "fine" && !hasPastedManifests.value && byValues}
        </strong>
      </p>
      <button type="button" onClick={showRunningCluster}>
        {show}
      </button>
    </section>
  );
}
