// Finds imported values that are meant for the chart's application, but aren't below `custom`, such as its Helm values.
import type { Json } from "../engine/types.ts";
import { about } from "./about.ts";
import { chart, CUSTOM } from "./chart.ts";
import { CHART_KEY } from "./chart-id.ts";
import { accept, context, isAccepted } from "./draft.ts";
import { keysOf, objectOf, valueAt } from "./json.ts";
import { values } from "./results.ts";
import { computedList } from "./steady.ts";

/** The ID of the button that moves them. */
export const MOVE_BUTTON = "move-below-custom";

const keysAt = (value: Json | undefined, path: string): string[] => Object.keys(objectOf(valueAt(value, path)));

/** Returns the top-level keys that the chart has below `custom`. None unless they outnumber the keys for which `isForDatabase` holds. */
export function applicationKeys(imported: Json, isForDatabase: (key: string) => boolean): string[] {
  const [own, keys] = [chart.value, keysAt(imported, "")];
  if (own === null || keys.includes(CUSTOM) || typeof valueAt(imported, CHART_KEY) === "string") return [];
  const commented = own.commented.flatMap(({ path }) => (keysOf(path)[0] === CUSTOM ? keysOf(path).slice(1, 2) : []));
  const known = new Set([...keysAt(own.values, `/${CUSTOM}`), ...keysAt(own.schema, "/properties"), ...commented]);
  const found = keys.filter((key) => known.has(key));
  return found.length > keys.filter((key) => !known.has(key) && isForDatabase(key)).length ? found : [];
}

const doubt = (): string => `database ${context.value.import?.id}`;

/** The keys of the import about which the user must still say what they are for. */
export const misplacedKeys = computedList(() => {
  if (chart.value === null || isAccepted(doubt())) return [];
  const settings = keysAt(about.value?.schema, "/properties");
  return applicationKeys(context.value.import?.values ?? null, (key) => settings.includes(key)).filter((key) => keysAt(values.value, "").includes(key));
});

export const keepMisplaced = (): void => accept(doubt());
