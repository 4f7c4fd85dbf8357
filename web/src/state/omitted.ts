// The values that a link has left out. The result isn't ready until the user has entered each of them, or goes on without it.
import type { Opened } from "../engine/types.ts";
import type { Context } from "./context.ts";
import { context, draft, setDraft } from "./draft.ts";
import { isEqual, valueAt } from "./json.ts";
import { values } from "./results.ts";
import { computedList } from "./steady.ts";

/** In a list of texts, the next entry has moved into the place of an omitted one. */
export const omittedIn = (link: Opened): Context["omitted"] =>
  link.omitted.length === 0 ? undefined : Object.fromEntries(link.omitted.map((path) => [path, valueAt(link.values, path) ?? null]));

/** Their paths. */
export const missingValues = computedList(() => {
  const missing = Object.entries(context.value.omitted ?? {}).filter(([path, inLink]) => {
    const value = valueAt(values.value, path) ?? "";
    return value === "" || isEqual(value, inLink);
  });
  return missing.map(([path]) => path);
});

export function goOnWithout(paths: readonly string[], undoStep: string): void {
  const others = Object.entries(context.peek().omitted ?? {}).filter(([path]) => !paths.includes(path));
  setDraft(draft.peek(), { field: undoStep, context: { omitted: Object.fromEntries(others) } });
}
