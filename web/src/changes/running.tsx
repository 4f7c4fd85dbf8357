// The comparison with a running cluster, whose objects the user pastes.
import { ask } from "../engine/client.ts";
import { manifestsOf } from "../state/answers.ts";
import { draft, origin, release } from "../state/draft.ts";
import { move, needsPastedManifests, pastedObjects } from "../state/existing.ts";
import type { Draft } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import { openRunning, take, unread } from "./open.ts";

/** Returns the command that prints the objects of a draft's release. */
async function commandFor(now: Draft): Promise<string> {
  const { stream } = await manifestsOf(now);
  return (await ask("running", { old: "", new: stream, release: now.release })).command;
}

export function RunningCluster() {
  const { answer: command = "" } = useAnswer(commandFor);
  const [objects, failure] = [pastedObjects.value, unread.value?.failure ?? null];
  const pasted = unread.value?.text ?? objects?.text ?? "";
  const isMove = move.value !== null;
  return (
    <section class="running">
      {needsPastedManifests.value && <h2>{TEXT.running.compare}</h2>}
      {pasted !== "" && <h2>{TEXT.running.again}</h2>}
      <p>{isMove ? TEXT.running.runForOld : TEXT.running.run}</p>
      <Snippet label={TEXT.running.run} text={isMove ? `helm get manifest OLD-RELEASE --namespace ${release.value.namespace}` : command} />
      <label class="stack">
        {TEXT.running.paste}
        <textarea rows={pasted === "" ? 6 : 3} spellcheck={false} value={pasted} onInput={(event) => void openRunning(event.currentTarget.value)} />
      </label>
      {failure !== null && (
        <p class="banner error" role="alert">
          {TEXT.plan.failed} {failure}
        </p>
      )}
    </section>
  );
}

/** The warnings about the pasted objects, which come before their plan. */
export function PastedNotes() {
  const objects = pastedObjects.value;
  if (objects === null) return null;
  const isOffered = objects.derived !== null && objects.derived.text !== origin.value.text && move.value === null;
  return (
    <section class="running">
      {objects.unseen !== null && <p class="banner warning">{objects.unseen} {TEXT.running.useCommand}</p>}
      {draft.value.text.trim() === "" && <p class="banner warning">{TEXT.running.noValues}</p>}
      {isOffered && (
        <p class="banner warning">
          {TEXT.running.kept}{" "}
          <button type="button" onClick={() => take(objects)}>
            {TEXT.running.take}
          </button>
        </p>
      )}
    </section>
  );
}
