// The comparison with a running cluster, whose objects the user pastes.
import { signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import type { Derived } from "../engine/types.ts";
import { manifestsOf } from "../state/answers.ts";
import { comparesWithCluster, imported, isFormationProposed, pastedManifests, releaseId, runningRelease, usedExample } from "../state/comparison.ts";
import { type Draft, draft, release, setDraft, setRelease } from "../state/draft.ts";
import { edit } from "../state/edits.ts";
import { notify } from "../state/notice.ts";
import { showResult } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";

/** The values of the pasted cluster, while the draft has others that the user may want to keep. */
const offered = signal<Derived | null>(null);
/** The text that was last taken from a cluster. Unless it was edited, it isn't the user's work. */
let taken = "";

function take({ text, name, namespace, partial }: Derived): void {
  setDraft({ text, release: { ...release.peek(), name, namespace } });
  [taken, offered.value] = [text, null];
  notify(TEXT.running.taken(name, namespace, partial));
}

/** Removes the formation that the quick start has set for a new cluster, if the pasted cluster is ordered. */
function withdrawFormation(objects: string): void {
  const isProposed = isFormationProposed.peek() && imported.peek() === null && usedExample.peek() === null;
  if (isProposed && /podManagementPolicy\W+OrderedReady/.test(objects)) edit({ path: "/formation", value: undefined });
  isFormationProposed.value = false;
}

/** Shows where to paste a running cluster. */
export function showRunningCluster(): void {
  comparesWithCluster.value = true;
  showResult("changes");
}

/** Compares the draft with pasted objects, and takes over their release. Their values fill an empty draft. */
export async function openRunning(old: string): Promise<void> {
  pastedManifests.value = old;
  showRunningCluster();
  offered.value = null;
  try {
    const { name, namespace, derived } = await ask("running", { old, new: "", release: release.peek() });
    if (pastedManifests.peek() !== old) return;
    if (derived && ["", taken.trim()].includes(draft.peek().text.trim())) {
      take(derived);
    } else {
      offered.value = derived ?? null;
      setRelease({ name, namespace }, "");
      withdrawFormation(old);
      notify(TEXT.running.found(name, namespace));
    }
    runningRelease.value = releaseId.peek();
  } catch {
    // The tab shows why the text can't be read.
  }
}

/** Returns the command that prints the objects of a draft's release. */
async function commandFor(now: Draft): Promise<string> {
  const { stream } = await manifestsOf(now);
  return (await ask("running", { old: "", new: stream, release: now.release })).command;
}

export function RunningCluster() {
  const { answer: command = "" } = useAnswer(commandFor);
  const [pasted, derived] = [pastedManifests.value, offered.value];
  return (
    <section class="running">
      <p>{TEXT.running.run}</p>
      <Snippet label={TEXT.running.run} text={command} />
      <label class="stack">
        {TEXT.running.paste}
        <textarea
          rows={pasted === "" ? 6 : 3}
          spellcheck={false}
          value={pasted}
          onInput={(event) => {
            const { value } = event.currentTarget;
            if (pasted === "" && value.trim() !== "") void openRunning(value);
            else [pastedManifests.value, offered.value] = [value, null];
          }}
        />
      </label>
      {pasted !== "" && draft.value.text.trim() === "" && <p class="banner warning">{TEXT.running.noValues}</p>}
      {derived !== null && (
        <p class="banner warning">
          {TEXT.running.kept}{" "}
          <button type="button" onClick={() => take(derived)}>
            {TEXT.running.take}
          </button>
        </p>
      )}
    </section>
  );
}
