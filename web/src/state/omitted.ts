// The values that a link has left out, or that have stayed in another tab. The result isn't ready until the user has entered each of them, or goes on without it.
import { computed } from "@preact/signals";
import type { Opened } from "../engine/types.ts";
import { changeWork, isAccepted, work } from "./draft.ts";
import { isEqual, type JsonObject, valueAt } from "./json.ts";
import { values } from "./results.ts";
import { computedList } from "./steady.ts";

/** In a list of texts, the next entry has moved into the place of an omitted one. */
export const omittedIn = (link: Pick<Opened, "omitted" | "values">): JsonObject => Object.fromEntries(link.omitted.map((path) => [path, valueAt(link.values, path) ?? null]));

/** The ID of the doubt about values whose last changes have stayed in another tab. */
export const INCOMPLETE = "incomplete";
export const isIncomplete = computed(() => work.value.isIncomplete && !isAccepted(INCOMPLETE));

/** Their paths. */
export const missingValues = computedList(() => {
  const missing = Object.entries(work.value.omitted).filter(([path, inLink]) => {
    const value = valueAt(values.value, path) ?? "";
    return value === "" || isEqual(value, inLink);
  });
  return missing.map(([path]) => path);
});

export function goOnWithout(paths: readonly string[], undoStep: string): void {
  const others = Object.entries(work.peek().omitted).filter(([path]) => !paths.includes(path));
  changeWork({ omitted: Object.fromEntries(others) }, { field: undoStep });
}
