// Texts that the draft can be compared with, besides the defaults and the examples.
import { computed, signal } from "@preact/signals";
import { isText, NEW_CLUSTER, text } from "./draft.ts";
import { isObject } from "./json.ts";
import { load, save, onChange } from "./store.ts";
import { MAX_COPY } from "./visits.ts";

interface Imported {
  readonly name: string;
  readonly text: string;
  /** The ID of the chart that they were made for. Absent if nothing has named one. */
  readonly chart?: string | undefined;
}
const isImported = (value: unknown): value is Imported => isObject(value) && isText(value["name"]) && isText(value["text"]);

/** The values that were imported last, by file, paste or link. */
export const imported = signal(load("imported", isImported));
onChange(imported, (now) => {
  if (now !== null && now.text.length < MAX_COPY) save("imported", now);
});

/** The text of the example that was used last. */
export const usedExample = signal<string | null>(null);

/** Whether the values have grown from the page's new cluster, and still have its formation. */
export const isFromNewCluster = computed(() => imported.value === null && usedExample.value === null && text.value.startsWith(NEW_CLUSTER.text));

/** The objects of the running cluster, as the user has pasted them. They may contain Secrets, so they are never stored. */
export const pastedManifests = signal("");
export const hasPastedManifests = computed(() => pastedManifests.value.trim() !== "");
