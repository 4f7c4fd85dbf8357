// Which scenario the user wants to see. The tab Simulate has the scenarios themselves.
import { batch, signal } from "@preact/signals";
import { isText } from "./json.ts";
import { load, onChange, save } from "./store.ts";

/** The name of a built-in scenario, or the ID of one of the user. */
export const wantedScenario = signal(load("scenario.chosen", isText) ?? "leader-kill");
onChange(wantedScenario, (id) => save("scenario.chosen", id));

/** The link whose scenario must be simulated next. */
export const targetScenario = signal<string | null>(null);
/** Why the scenario of a link can't be opened, until the user selects or changes a scenario. */
export const scenarioLinkError = signal<string | null>(null);
/** Increases whenever a scenario is selected. */
export const selectionCount = signal(0);

export function selectScenario(id: string): void {
  batch(() => {
    scenarioLinkError.value = null;
    wantedScenario.value = id;
    selectionCount.value += 1;
  });
}
