// The comparison with a running cluster, whose objects the user pastes.
import { ask } from "../engine/client.ts";
import { manifestsOf } from "../state/answers.ts";
import { pastedManifests } from "../state/comparison.ts";
import { type Draft, draft, release } from "../state/draft.ts";
import { move, needsPastedManifests } from "../state/existing.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import { offered, openRunning, take, unseen } from "./open.ts";

/** Returns the command that prints the objects of a draft's release. */
async function commandFor(now: Draft): Promise<string> {
  const { stream } = await manifestsOf(now);
  return (await ask("running", { old: "", new: stream, release: now.release })).command;
}

export function RunningCluster() {
  const { answer: command = "" } = useAnswer(commandFor);
  const pasted = pastedManifests.value;
  const isMove = move.value !== null;
  return (
    <section class="running">
      {needsPastedManifests.value && <h2>{TEXT.running.compare}</h2>}
      {pasted !== "" && <h2>{TEXT.running.again}</h2>}
      <p>{isMove ? TEXT.running.runForOld : TEXT.running.run}</p>
      <Snippet label={TEXT.running.run} text={isMove ? `helm get manifest OLD-RELEASE --namespace ${release.value.namespace}` : command} />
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
    </section>
  );
}

/** The warnings about the pasted objects, which come before their plan. */
export function PastedNotes() {
  const [pasted, derived, isMove] = [pastedManifests.value, offered.value, move.value !== null];
  return (
    <section class="running">
      {pasted !== "" && unseen.value !== null && <p class="banner warning">{unseen.value} {TEXT.running.useCommand}</p>}
      {pasted !== "" && draft.value.text.trim() === "" && <p class="banner warning">{TEXT.running.noValues}</p>}
      {derived !== null && (derived.own || !isMove) && (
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
