// The comparison with a running cluster, whose objects the user pastes.
import { signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { manifestsOf } from "../state/answers.ts";
import { type Draft, draft, setRelease } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { resultTab, visibleHalf } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";

/** The objects of the running cluster, as the user has pasted them. They stay when the tab is closed, but are never stored. */
export const pastedManifests = signal("");
/** Whether the draft is compared with these and not with other values. */
export const comparesWithCluster = signal(false);

/** Compares the draft with pasted objects, and takes over the release that they belong to. */
export async function openRunning(old: string): Promise<void> {
  pastedManifests.value = old;
  comparesWithCluster.value = true;
  resultTab.value = "changes";
  visibleHalf.value = "result";
  try {
    const { name, namespace } = await ask("running", { old, new: "", release: draft.peek().release });
    setRelease({ name, namespace }, "");
    notify(TEXT.running.found(name, namespace));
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
  const pasted = pastedManifests.value;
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
            else pastedManifests.value = value;
          }}
        />
      </label>
      {pasted !== "" && draft.value.text.trim() === "" && <p class="banner warning">{TEXT.running.noValues}</p>}
    </section>
  );
}
