// The edits that follow the correction of a finding.
import type { Correction, Json } from "../engine/types.ts";
import { type Edit, isObject, keysOf, parentOf, pointer, valueAt } from "../state/json.ts";

/** Whether a path can get a value without overwriting another one. */
function isFree(values: Json, path: string): boolean {
  const parent = parentOf(path);
  return (valueAt(values, path) ?? null) === null && (parent === "" || isObject(valueAt(values, parent)) || isFree(values, parent));
}

/** Returns the edits for the finding at a path. None if they would overwrite another value. */
export function correcting(values: Json, path: string, correction: Correction): Edit[] {
  if ("value" in correction) return [{ path, value: correction.value }];
  const value = valueAt(values, path);
  if ("move" in correction) return isFree(values, correction.move) ? [{ path: correction.move, value, source: { path } }, { path, value: undefined }] : [];
  const renamed = parentOf(path) + pointer([correction.key]);
  return valueAt(values, renamed) === undefined ? [{ path: renamed, value, from: keysOf(path).at(-1) }] : [];
}
