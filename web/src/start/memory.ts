// The values from before a choice in the quick start, so that taking it back restores them. They may have passwords, and aren't stored.
import type { Json } from "../engine/types.ts";
import { release, workId } from "../state/draft.ts";
import { onChange } from "../state/store.ts";
import { applied } from "./changes.ts";
import { renaming } from "./names.ts";

interface Earlier {
  values: Json;
  /** The paths that the choice has removed. */
  removed: readonly string[];
}

/** By question, answer or switch. Each has the name that the release had then. */
const memory = new Map<object, Earlier & { name: string }>();
onChange(workId, () => memory.clear());

export function remember(choice: object, values: Json, removed: readonly string[] = []): void {
  memory.set(choice, { values, removed, name: release.peek().name });
}

export function recall(choice: object): Earlier | undefined {
  const known = memory.get(choice);
  return known && { ...known, values: applied(known.values, renaming(known.values, known.name, release.peek().name)) };
}
