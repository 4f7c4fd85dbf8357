// The chart that the draft is for, and its values, which lie below those of the user.
import { computed } from "@preact/signals";
import type { Json, ReleaseTarget } from "../engine/types.ts";
import { areChartsLoaded, charts } from "./charts.ts";
import { release } from "./draft.ts";
import { isObject, pointer, valueAt } from "./json.ts";

/** The key of a chart's own values. */
export const CUSTOM = "custom";

/** Null for the built-in chart, and for one that is missing. */
export const chart = computed(() => charts.value.get(release.value.chart ?? "") ?? null);
/** The name and version of the chart that the draft needs and the page lacks. */
export const missingChart = computed(() => (chart.value === null && areChartsLoaded.value ? (release.value.chart?.replace("@", " ") ?? null) : null));
export const chartValues = computed<Json>(() => chart.value?.values ?? {});

export const archiveOf = (id: string): string => `${id.replace("@", "-")}.tgz`;
/** Returns the flag that a command needs for the chart of a release, after a space. */
export const chartFlag = ({ chart: id }: ReleaseTarget): string => (id === undefined ? "" : ` --chart ${archiveOf(id)}`);

/** A mapping of settings disappears with its last key. One of the chart's own values stays. */
function merge(below: Json | undefined, above: Json | undefined, isOwn = false): Json | undefined {
  if (below === undefined || above === undefined) return above === undefined ? below : above;
  if (!isObject(below) || !isObject(above)) return above ?? undefined;
  const keys = Object.keys({ ...below, ...above });
  const entries = keys.flatMap((key) => {
    const value = merge(valueAt(below, pointer([key])), valueAt(above, pointer([key])), isOwn || key === CUSTOM);
    return value === undefined ? [] : [[key, value] as const];
  });
  return entries.length === 0 && keys.length > 0 && !isOwn ? undefined : Object.fromEntries(entries);
}

/** Returns values over those of the chart. A null removes a value of the chart. */
export const withChartValues = (own: Json): Json => (chart.value === null || own === null ? own : (merge(chartValues.value, own) ?? {}));
