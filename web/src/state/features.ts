// The features that the engine describes, and whether values have them.
import type { Feature, Json } from "../engine/types.ts";
import { about } from "./about.ts";
import { valueAt } from "./json.ts";

export const featureNamed = (name: string): Feature | undefined => about.value?.features.find((feature) => feature.name === name);

/** Whether a path has a value that isn't null, false, 0 or empty. */
export function isFilled(values: Json, path: string): boolean {
  const value = valueAt(values, path);
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

/** Returns the path of a sign if the values have it. A sign is a path, or `PATH=TEXT`. */
function pathIfPresent(values: Json, sign: string): string[] {
  const [path = "", text] = sign.split("=");
  return (text === undefined ? isFilled(values, path) : String(valueAt(values, path)) === text) ? [path] : [];
}

/** Returns the paths of the settings that turn a feature on. It also works for values with errors. */
export function signsOf(values: Json, name: string): string[] {
  const { signs = [], unless = [] } = featureNamed(name) ?? {};
  return unless.some((sign) => pathIfPresent(values, sign).length > 0) ? [] : signs.flatMap((sign) => pathIfPresent(values, sign));
}

/** Whether values have one of some features. */
export const has = (values: Json, ...names: string[]): boolean => names.some((name) => signsOf(values, name).length > 0);
