import { computed, type ReadonlySignal } from "@preact/signals";

/** Computes a list, but keeps the old one if it has the same content, so that its readers aren't drawn again. */
export function computedList<T>(compute: () => T[]): ReadonlySignal<T[]> {
  let last: T[] = [];
  return computed(() => {
    const next = compute();
    if (JSON.stringify(next) !== JSON.stringify(last)) last = next;
    return last;
  });
}
