// The user's place on the page: the open tabs and the scenario. The address has it as a query, such as `?view=simulate,disk-lost`.
// So the link after the # stays one that every version of the CLI reads.
import { batch, computed } from "@preact/signals";
import { isObject, isText } from "../state/json.ts";
import { selectScenario, wantedScenario } from "../state/scenario.ts";
import { RESULT_TABS, type ResultTab, resultTab, SETTINGS_TABS, type SettingsTab, settingsTab, visibleHalf } from "../state/views.ts";

export interface Place {
  readonly settings: SettingsTab;
  readonly result: ResultTab;
  readonly half: "settings" | "result";
  readonly scenario: string;
}

const isOneOf = <T>(all: readonly T[], value: unknown): value is T => all.includes(value as T);

export const isPlace = (value: unknown): value is Place =>
  isObject(value) && isOneOf(SETTINGS_TABS, value["settings"]) && isOneOf(RESULT_TABS, value["result"]) && isText(value["scenario"]);

export const place = computed<Place>(() => ({
  settings: settingsTab.value,
  result: resultTab.value,
  half: visibleHalf.value,
  scenario: wantedScenario.value,
}));

export function goTo({ settings, result, half, scenario }: Place): void {
  batch(() => {
    settingsTab.value = settings;
    resultTab.value = result;
    visibleHalf.value = half;
    if (scenario !== wantedScenario.peek()) selectScenario(scenario);
  });
}

/** What separates the values and the scenario in a link. */
export const SCENARIO_PART = ",p=";
const usualResult = (link: string): ResultTab => (link.includes(SCENARIO_PART) ? "simulate" : "manifests");
const isBuiltIn = (scenario: string): boolean => /^[a-z][a-z\d-]{0,60}$/.test(scenario);

/** Returns the query for the present place beside a link. It leaves out what the link opens anyway. */
export function queryFor(link: string): string {
  const { settings, result, scenario } = place.peek();
  const words = [
    settings !== "form" && link !== "" && settings,
    result !== usualResult(link) && result,
    result === "simulate" && isBuiltIn(scenario) && scenario,
  ].filter(Boolean);
  return words.length === 0 ? "" : `?view=${words.join(",")}`;
}

/** Returns the place that a query names beside a link. Unknown words are ignored. */
export function readPlace(query: string, link: string, usualSettings: SettingsTab): Place {
  const words = new URLSearchParams(query).get("view")?.split(",") ?? [];
  const named = RESULT_TABS.find((tab) => words.includes(tab));
  const result = named ?? usualResult(link);
  const scenario = words.find((word) => isBuiltIn(word) && !isOneOf([...SETTINGS_TABS, ...RESULT_TABS], word));
  return {
    settings: SETTINGS_TABS.find((tab) => words.includes(tab)) ?? usualSettings,
    result,
    half: named === undefined && result === "manifests" ? "settings" : "result",
    scenario: scenario ?? wantedScenario.peek(),
  };
}
