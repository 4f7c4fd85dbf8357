// Remembers that the draft was made for another version of its chart, until the user has read what has changed.
import { signal } from "@preact/signals";
import { isText, outdatedChart, replacements } from "./draft.ts";
import { load, onChange, save, THIS_TAB } from "./store.ts";

/** The ID of that version. */
export const updatedFrom = signal(load("updated", isText));
onChange(updatedFrom, (id) => save("updated", id, [THIS_TAB]));

onChange(replacements, () => {
  updatedFrom.value = outdatedChart.value;
});
onChange(outdatedChart, (id) => {
  if (id !== null) updatedFrom.value = id;
});
