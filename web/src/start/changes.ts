// The edits of which answers and switches consist.
import type { Json } from "../engine/types.ts";
import { isFilled } from "../state/features.ts";
import { type Edit, valueAt } from "../state/json.ts";

export type Change = Pick<Edit, "path" | "value">;

/** Removes those paths that the values have. */
export const remove = (values: Json, ...paths: string[]): Change[] =>
  paths.filter((path) => valueAt(values, path) !== undefined).map((path) => ({ path, value: undefined }));

/** Sets a path, unless it has a value. */
export const provide = (values: Json, path: string, value: Json): Change[] => (isFilled(values, path) ? [] : [{ path, value }]);
