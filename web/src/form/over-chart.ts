// Turns a change of all values into edits of the user's values, which lie over those of the chart.
import type { Json } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { chartValues, CUSTOM } from "../state/chart.ts";
import { applyEdit, type Edit, isEqual, isObject, isWithin, keysOf, parentOf, pathsTo, pointer, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import { typeAt } from "./visible.ts";

/** Returns the value that takes back one of the chart. Only some settings can be null, so the others get rqchart's default. */
function cancelling(path: string, value: Json): Json {
  if (isWithin(path, `/${CUSTOM}`)) return null;
  const type = typeAt(keysOf(path));
  if (isObject(value) && type?.nullable !== true) {
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, cancelling(path + pointer([key]), child)]));
  }
  return valueAt(about.peek()?.defaults, path) ?? (Array.isArray(value) && type?.nullable !== true ? [] : null);
}

/** Returns the path of the chart's outermost list that contains a path, or empty text. */
function chartListAround(path: string): string {
  return pathsTo(parentOf(path)).find((parent) => Array.isArray(valueAt(chartValues.peek(), parent))) ?? "";
}

export function overChart(change: Edit): Edit {
  const { path, value } = change;
  const list = chartListAround(path);
  if (list !== "") {
    // Lists aren't merged, so the user's values need all entries.
    if (valueAt(values.peek(), list) !== undefined) return change;
    return { path: list, value: applyEdit(valueAt(chartValues.peek(), list), { ...change, path: path.slice(list.length) }) };
  }
  const below = valueAt(chartValues.peek(), path);
  if (below === undefined || below === null) return change;
  return { ...change, value: value === undefined ? cancelling(path, below) : isEqual(value, below) ? undefined : value };
}

/** Returns a value that leaves nothing of the chart's value when the two are merged. */
function replacing(path: string, value: Json | undefined): Json | undefined {
  const below = valueAt(chartValues.peek(), path) ?? null;
  if (value === undefined && below !== null) return cancelling(path, below);
  if (!isObject(value) || !isObject(below)) return value;
  const keys = Object.keys({ ...value, ...below });
  return Object.fromEntries(keys.map((key) => [key, replacing(path + pointer([key]), valueAt(value, pointer([key]))) ?? null]));
}

function renaming(change: Edit, from: string): Edit[] {
  const { path, value } = change;
  const oldPath = parentOf(path) + pointer([from]);
  if ([path, oldPath].every((one) => valueAt(chartValues.peek(), one) === undefined)) return [change];
  // The user's own line moves, with its comment.
  const canMove = valueAt(values.peek(), oldPath) !== undefined && valueAt(values.peek(), path) === undefined;
  return [...(canMove ? [change] : []), { path, value: replacing(path, value) }, { path: oldPath, value: replacing(oldPath, undefined) }];
}

/** Returns the edits for a change within a value that the form shows merged with the chart's. */
export function editsOverChart(change: Edit): Edit[] {
  const { path, value, from } = change;
  if (chartListAround(path) !== "") return [overChart(change)];
  const edits = typeof from === "string" ? renaming(change, from) : [{ ...change, value: replacing(path, value) }];
  const parent = parentOf(path);
  // For the key `0` the engine would begin a list.
  const isFirstZero = path.endsWith("/0") && isEqual(valueAt(values.peek(), parent) ?? {}, {});
  return isFirstZero ? edits.with(0, { path: parent, value: { 0: edits[0]?.value ?? null } }) : edits;
}
