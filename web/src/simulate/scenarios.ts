// The scenarios to select from: the built-in ones and the user's own.
import { batch, computed, signal } from "@preact/signals";
import type { Offered } from "../engine/types.ts";
import { areTexts, isText } from "../state/json.ts";
import { scenarioLinkError, wantedScenario } from "../state/scenario.ts";
import { load, save, onChange } from "../state/store.ts";

/** The ID of the user's scenario. */
export const OWN = "";
/** Returns the ID of an earlier scenario of the user. */
export const earlierId = (index: number): string => ` ${index}`;
/** An own scenario without steps. */
export const EMPTY = "name: mine\nsteps: []\n";

const MAX_EARLIER = 9;

export const builtIn = signal<readonly Offered[]>([]);
/** The text of the user's scenario. */
export const ownText = signal(load("scenario", isText) ?? EMPTY);
/** The texts that were the user's scenario before, the latest first. */
export const earlierTexts = signal<readonly string[]>(load("scenarios.earlier", areTexts) ?? []);

/** The ID of the selected scenario. Small clusters don't have all built-in scenarios: then the first one takes its place. */
export const selectedId = computed(() => {
  const ids = [OWN, ...earlierTexts.value.map((_, index) => earlierId(index)), ...builtIn.value.map(({ name }) => name)];
  return ids.includes(wantedScenario.value) ? wantedScenario.value : (builtIn.value[0]?.name ?? wantedScenario.value);
});
/** The text of the selected scenario; null until the built-in scenarios are loaded. */
export const selectedText = computed(() => {
  const id = selectedId.value;
  if (id === OWN) return ownText.value;
  if (id.startsWith(" ")) return earlierTexts.value[Number(id)] ?? null;
  return builtIn.value.find((scenario) => scenario.name === id)?.text ?? null;
});

onChange(ownText, (text) => save("scenario", text));
onChange(earlierTexts, (texts) => save("scenarios.earlier", texts));

/** Keeps the user's scenario among the earlier ones, because another text is about to replace it. */
export function keepOwnText(): void {
  if (ownText.value !== EMPTY) earlierTexts.value = [ownText.value, ...earlierTexts.value.filter((text) => text !== ownText.value)].slice(0, MAX_EARLIER);
}

/** Replaces the selected scenario by a changed text. A changed built-in scenario becomes the user's own. */
export function changeScenario(text: string): void {
  batch(() => {
    scenarioLinkError.value = null;
    if (selectedId.value !== OWN) keepOwnText();
    ownText.value = text;
    wantedScenario.value = OWN;
  });
}
