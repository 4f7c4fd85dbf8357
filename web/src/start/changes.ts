// The edits of which answers and switches consist.
import type { Json } from "../engine/types.ts";
import { isFilled } from "../state/features.ts";
import { applyEdit, type Edit, isEqual, isObject, parentOf, pointer, valueAt } from "../state/json.ts";

export type Change = Pick<Edit, "path" | "value">;

/** Removes those paths that the values have. */
export const remove = (values: Json, ...paths: string[]): Change[] =>
  paths.filter((path) => valueAt(values, path) !== undefined).map((path) => ({ path, value: undefined }));

/** Sets a path, unless it has a value. */
export const provide = (values: Json, path: string, value: Json): Change[] => (isFilled(values, path) ? [] : [{ path, value }]);

/** Removes the mappings that a removal has left empty, as the engine does. */
function withoutEmptyParents(values: Json, path: string): Json {
  const parent = parentOf(path);
  return parent !== "" && isEqual(valueAt(values, parent), {}) ? applied(values, [{ path: parent, value: undefined }]) : values;
}

/** Returns the values after some changes. */
export const applied = (values: Json, changes: readonly Change[]): Json =>
  changes.reduce((all, change) => withoutEmptyParents(applyEdit(all, change) ?? {}, change.path), values);

/** Returns the changes that give some paths the values that they have in `source`. */
export const copying = (source: Json, paths: readonly string[]): Change[] => paths.map((path) => ({ path, value: valueAt(source, path) }));

/** Returns the smallest changes from some values to others. Removals come last, so that no mapping is empty in between. */
export function difference(from: Json | undefined, to: Json | undefined, path = ""): Change[] {
  if (isEqual(from, to)) return [];
  if (!isObject(from) || !isObject(to) || (path !== "" && isEqual(to, {}))) return [{ path, value: to }];
  const keys = Object.keys({ ...to, ...from }).map((key) => pointer([key]));
  return keys.flatMap((key) => difference(valueAt(from, key), valueAt(to, key), path + key));
}
