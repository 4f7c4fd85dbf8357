// The bar that is always in view for a cluster that may run. It asks whether imported values run, and then has the verdict.
import { showRunningCluster } from "../changes/open.ts";
import { release, work } from "../state/draft.ts";
import { answerMove, answerNew, hasPastedManifests, isRunning, isUndecided, objectsLeft } from "../state/existing.ts";
import { verdict } from "../state/plan.ts";
import { readiness } from "../state/readiness.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";

function askForRelease(): void {
  dialog.value = "running";
}

function Question() {
  const { ofImport, ofRelease, yes, no, move } = TEXT.importQuestion;
  const question = work.value.cluster.kind === "undecided" ? ofImport : ofRelease(release.value);
  return (
    <section class="cluster-bar warning" aria-label={question}>
      <p role="status">
        <strong>{question}</strong>
      </p>
      <button type="button" onClick={askForRelease}>
        {yes}
      </button>
      <button type="button" onClick={answerNew}>
        {no}
      </button>
      {objectsLeft.value !== null && (
        <button type="button" onClick={answerMove}>
          {move(objectsLeft.value.release)}
        </button>
      )}
    </section>
  );
}

export function ClusterBar() {
  if (isUndecided.value) return <Question />;
  if (verdict.value === null) return null;
  const { label, running, pasted, byValues, show } = TEXT.clusterBar;
  const { look, text, effects } = readiness.value;
  return (
    <section class={`cluster-bar verdict ${look}`} aria-label={label}>
      <p role="status">
        <span>{isRunning.value ? running(release.value) : pasted}</span>{" "}
        <strong>
          {text}
          {look === "fine" && !hasPastedManifests.value && byValues}
        </strong>
        {effects !== "" && <span class="effects-line">{TEXT.readiness.effects(effects)}</span>}
      </p>
      <button type="button" onClick={showRunningCluster}>
        {show}
      </button>
    </section>
  );
}
