// Finds the user's values that change no manifest.
import { computed, signal } from "@preact/signals";
import type { Json, Trial } from "../../engine/types.ts";
import { isEqual, valueAt } from "../../state/json.ts";
import { checkedDraft, values } from "../../state/results.ts";
import { hasRendered, isSameResult, tryValues, withValue } from "../../state/trials.ts";
import type { Draft } from "../../state/work.ts";
import { TEXT } from "../../text.ts";
import type { Setting } from "../schema.ts";
import { addedPaths, changedSettings, focusedSettings } from "../visible.ts";
import { isOff, switchesAbove, turnedOn } from "./switches.ts";

/** Each value costs a rendering. */
const MAX_VALUES = 200;

/** Returns the chart's own values that the user has changed, the focused one first. */
export function editedSettings(): Setting[] {
  const edited = [...changedSettings.value].filter(({ isOwn, path, default: usual }) => isOwn && !isEqual(valueAt(values.value, path) ?? null, usual ?? null));
  const focused = [...focusedSettings.peek()].map(({ path }) => path);
  return edited.toSorted((one, other) => Number(focused.includes(other.path)) - Number(focused.includes(one.path))).slice(0, MAX_VALUES);
}

const editedPaths = (): string[] => [...editedSettings().map(({ path }) => path), ...addedPaths.value.slice(0, MAX_VALUES)];

const found = signal<ReadonlyMap<string, readonly Setting[]>>(new Map());
/** Their paths, each with the switches that would give it an effect. */
export const withoutEffect = computed(() => {
  if (found.value.size === 0) return found.value;
  const edited = new Set(editedPaths());
  return new Map([...found.value].filter(([path]) => edited.has(path)));
});

/** The paths of the keys that the chart doesn't list, and that no template reads. */
export const unknownKeys = computed(() => addedPaths.value.filter((path) => withoutEffect.value.get(path)?.length === 0));

export const noEffectText = (path: string): string => (unknownKeys.value.includes(path) ? TEXT.chart.unknownKey : TEXT.chart.noEffect);

/** Returns the switches that a value needs. Null if it has an effect already. */
async function missingSwitches(path: string, { release }: Draft, own: Json, result: Trial): Promise<Setting[] | null> {
  if (!isSameResult(result, await tryValues(release, withValue(own, path, undefined)))) return null;
  const switches = switchesAbove(path).filter((one) => isOff(one, own));
  if (switches.length === 0) return [];
  const on = turnedOn(own, switches);
  return isSameResult(await tryValues(release, on), await tryValues(release, withValue(on, path, undefined))) ? [] : switches;
}

export async function checkEffects(now: Draft): Promise<void> {
  const [own, edited] = [values.peek(), editedPaths()];
  const result = edited.length === 0 ? null : await tryValues(now.release, own);
  if (result === null || !hasRendered(result)) return;
  for (const path of edited) {
    const switches = await missingSwitches(path, now, own, result);
    if (checkedDraft.peek() !== now) return;
    const others = [...found.peek()].filter(([other]) => other !== path);
    if (switches !== null) found.value = new Map(others).set(path, switches);
    else if (found.peek().has(path)) found.value = new Map(others);
  }
}
