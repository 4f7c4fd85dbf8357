// Renders values that the user hasn't entered, to find out what one of a chart's own values does. Names can't tell that.
import { ask } from "../engine/client.ts";
import type { File, Json, ReleaseTarget, Trial } from "../engine/types.ts";
import { chartValues } from "./chart.ts";
import { applyEdit, parentOf, pathsTo, valueAt } from "./json.ts";

/** Values for which the chart never ends have no files, like invalid ones. */
export async function tryValues(release: ReleaseTarget, values: Json, lint = false): Promise<Trial> {
  return ask("trial", { release, text: JSON.stringify(values), lint }).catch(() => ({ findings: [], files: [] }));
}

export const hasRendered = ({ files }: Trial): boolean => files.length > 0;

export const isSameResult = (one: Trial, other: Trial): boolean =>
  hasRendered(one) && one.files.length === other.files.length && one.files.every(({ text }, index) => text === other.files[index]?.text);

/** Returns the lines that only the second result has, each with the kind of its object. */
export function newLines(before: Trial, after: Trial): Pick<File, "kind" | "text">[] {
  const known = new Set(before.files.flatMap(({ text }) => text.split("\n")));
  return after.files.flatMap(({ kind, text: all }) => all.split("\n").filter((text) => !known.has(text)).map((text) => ({ kind, text })));
}

/** Returns a user's values with one more. They get a list of the chart as a whole, because lists aren't merged. */
export function withValue(own: Json, path: string, value: Json | undefined): Json {
  const list = pathsTo(parentOf(path)).find((parent) => valueAt(own, parent) === undefined && Array.isArray(valueAt(chartValues.peek(), parent)));
  const whole = list === undefined ? own : applyEdit(own, { path: list, value: valueAt(chartValues.peek(), list) });
  return applyEdit(whole, { path, value }) ?? {};
}

/** Returns another text that a schema probably allows, too. */
export function similarText(text: string): string {
  const at = text.split("").findLastIndex((character) => /[a-z\d]/i.test(character));
  const old = text[at] ?? "";
  const [first, second] = /\d/.test(old) ? "12" : /[A-Z]/.test(old) ? "AB" : "ab";
  return at < 0 ? `${text}a` : text.slice(0, at) + (old === first ? second : first) + text.slice(at + 1);
}
