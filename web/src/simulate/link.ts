// The user's scenario in links.
import { batch, computed, effect } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import { hasOwnScenario } from "../share/address.ts";
import { scenarioPart } from "../share/link.ts";
import { scenarioLinkError, selectScenario, targetScenario } from "../state/scenario.ts";
import { fail, result } from "./run.ts";
import { EMPTY, keepOwnText, OWN, ownText, selectedId } from "./scenarios.ts";

const isOwnSelected = computed(() => selectedId.value === OWN && ownText.value !== EMPTY);
/** The text that links include: the user's scenario, if it is selected and valid. */
const sharedText = computed(() => (isOwnSelected.value && result.value?.scenario ? ownText.value : null));

effect(() => {
  const text = sharedText.value;
  // The address keeps the scenario of a link until it is open, and if it can't be opened.
  if (targetScenario.value !== null || scenarioLinkError.value !== null) return;
  // Only a run shows whether the scenario is valid. Until the first one has ended, the address stays as it is.
  if (isOwnSelected.value && result.value === null) return;
  if (text === null) scenarioPart.value = "";
  else {
    ask("attach", { link: "", text }).then(({ link }) => {
      if (sharedText.peek() === text) scenarioPart.value = link;
    }, fail);
  }
});

effect(() => {
  if (targetScenario.value === null) return;
  const isOwn = hasOwnScenario && ownText.peek() !== EMPTY; // empty if the browser stores nothing
  if (isOwn) targetScenario.value = null;
  else void openScenario(targetScenario.value);
});

async function openScenario(link: string): Promise<void> {
  const finish = (update: () => void): void => {
    // Another link was opened meanwhile.
    if (targetScenario.peek() !== link) return;
    batch(() => {
      update();
      targetScenario.value = null;
    });
  };
  try {
    const [text, own] = await Promise.all([ask("attached", { link }), ask("attach", { link: "", text: ownText.peek() })]);
    finish(() => {
      if (text === null) return;
      // Links leave out comments. If the user's scenario is otherwise the same, it stays.
      if (!link.endsWith(own.link)) {
        keepOwnText();
        ownText.value = text;
      }
      selectScenario(OWN);
    });
  } catch (error) {
    finish(() => {
      scenarioLinkError.value = messageOf(error);
    });
  }
}
