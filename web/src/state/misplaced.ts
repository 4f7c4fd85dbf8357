// Finds top-level keys that the user may have meant for the chart's application, such as those of its Helm values.
import { computed, effect } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Json } from "../engine/types.ts";
import { chart, CUSTOM } from "./chart.ts";
import { CHART_KEY } from "./chart-id.ts";
import { annotateWork, changeWork, draft, work } from "./draft.ts";
import { keysOf, objectOf, pointer, valueAt } from "./json.ts";
import { notify } from "./notice.ts";
import { checkedDraft, hasSyntaxError, parsedValues } from "./results.ts";
import { computedList } from "./steady.ts";

/** The ID of the button that moves them. */
export const MOVE_BUTTON = "move-below-custom";

const keysAt = (value: Json | undefined, path: string): string[] => Object.keys(objectOf(valueAt(value, path)));

/** The keys that the chart has below `custom`. */
const applicationKeys = computed(() => {
  const own = chart.value;
  if (own === null) return [];
  const commented = own.commented.flatMap(({ path }) => (keysOf(path)[0] === CUSTOM ? keysOf(path).slice(1, 2) : []));
  return [...keysAt(own.values, `/${CUSTOM}`), ...keysAt(own.schema, "/properties"), ...commented];
});
const topKeys = computedList(() => keysAt(parsedValues.value, "").filter((key) => key !== CUSTOM && pointer([key]) !== CHART_KEY));

/** The keys about which the user must still say what they are for. Keys that came together with such a key share its answer. */
export const misplacedKeys = computedList(() => {
  const known = work.value.databaseKeys;
  const unknown = known === null ? [] : topKeys.value.filter((key) => !known.includes(key));
  return unknown.some((key) => applicationKeys.value.includes(key)) ? unknown : [];
});

/** Records the keys that need no question. A key that the user removes is asked about again when it returns. */
export function followKeys(): void {
  effect(() => {
    if (chart.value === null || checkedDraft.value !== draft.value || hasSyntaxError.value) return;
    const databaseKeys = topKeys.value.filter((key) => !misplacedKeys.value.includes(key));
    if (JSON.stringify(databaseKeys) !== JSON.stringify(work.value.databaseKeys)) annotateWork({ databaseKeys });
  });
}

export const keepMisplaced = (): void => changeWork({ databaseKeys: topKeys.peek() });

export async function moveMisplaced(): Promise<void> {
  const before = draft.peek();
  try {
    const text = await ask("nest", { text: before.text, keys: misplacedKeys.peek(), below: CUSTOM });
    const [moved = null] = await ask("parse", text);
    if (draft.peek() !== before) return;
    const { origin, cluster } = work.peek();
    // The import counts as if it had the keys there.
    const isImport = origin.kind === "file" && origin.text === before.text;
    const asImported = isImport && { origin: { ...origin, text }, cluster: cluster.kind === "undecided" ? { ...cluster, values: moved } : cluster };
    changeWork({ draft: { ...before, text }, ...asImported });
  } catch (error) {
    notify(messageOf(error) ?? "");
  }
}
