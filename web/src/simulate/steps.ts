// Adds and removes steps of the selected scenario, in its text.
import { computed } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { unlessSuperseded } from "../engine/errors.ts";
import type { Action, Json, ScenarioStep } from "../engine/types.ts";
import { selectionCount } from "../state/scenario.ts";
import { TEXT } from "../text.ts";
import { now, pause } from "./clock.ts";
import { fail, failure, result, simulate, whenRunEnds } from "./run.ts";
import { changeScenario, EMPTY, OWN, selectedId, selectedText } from "./scenarios.ts";

/** When an added step happens: at the shown moment, but not before the scenario begins. */
export const stepTime = computed(() => Math.max(0, now.value));

export function addStep(what: Action, target: string): void {
  const at = `${Math.round(stepTime.peek() / 100) / 10}s`;
  editSteps((steps) => `/steps/${steps.length}`, { at, what, which: [target] });
}

export function removeStep(step: ScenarioStep): void {
  // The index may change until this edit's turn comes.
  const json = JSON.stringify(step);
  editSteps((steps) => `/steps/${steps.findIndex((one) => JSON.stringify(one) === json)}`);
}

type PathOf = (steps: readonly ScenarioStep[]) => string;
let lastEdit: Promise<void> = Promise.resolve();

/** Sets the value at a path of the scenario, or removes it. The edit waits for earlier ones and their run. */
function editSteps(pathOf: PathOf, value?: Json): void {
  pause();
  const selection = selectionCount.peek();
  const work = async (): Promise<void> => {
    for (;;) {
      await whenRunEnds();
      // The edit was meant for another scenario.
      if (selection !== selectionCount.peek()) return;
      const before = selectedText.peek();
      const isOutdated = (): boolean => selection !== selectionCount.peek() || selectedText.peek() !== before;
      const text = await editText(pathOf, value);
      // A run of this text would end the run of the one that the user sees now.
      const answer = isOutdated() ? null : await unlessSuperseded(simulate(text));
      // If the user changed the text or the values meanwhile, the edit is made again.
      if (answer === null || isOutdated()) continue;
      if (answer.scenario === null) throw new Error(answer.findings[0]?.message ?? TEXT.simulate.invalid);
      failure.value = null;
      changeScenario(text);
      return;
    }
  };
  lastEdit = lastEdit.then(work).catch(fail);
}

async function editText(pathOf: PathOf, value?: Json): Promise<string> {
  const scenario = result.peek()?.scenario;
  if (!scenario) throw new Error(TEXT.simulate.invalid);
  let text = selectedText.peek() ?? EMPTY;
  if (selectedId.peek() !== OWN) {
    // The user's copy of a built-in scenario has its steps, but not its name and description.
    text = (await ask("edit", { text: EMPTY, path: "/steps", value: scenario.steps as unknown as Json })).text;
    if (scenario.fromNothing) text = (await ask("edit", { text, path: "/fromNothing", value: true })).text;
  }
  const request = { text, path: pathOf(scenario.steps) };
  return (await ask("edit", value === undefined ? request : { ...request, value })).text;
}
