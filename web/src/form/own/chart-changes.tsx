// The list of the defaults that differ between the draft's chart and another version of it.
import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import type { Json } from "../../engine/types.ts";
import { about } from "../../state/about.ts";
import { chartValues } from "../../state/chart.ts";
import { charts } from "../../state/charts.ts";
import { dotted, isEqual, isSet, leafValues, valueAt } from "../../state/json.ts";
import { values } from "../../state/results.ts";
import { earlierVersions } from "../../state/site.ts";
import { TEXT } from "../../text.ts";
import { Prose } from "../../ui/prose.tsx";
import { formatValue, leaves, readSettings } from "../schema.ts";
import { isMaskedAt } from "./masks.ts";

const { update: TEXTS } = TEXT.chart;

/** Describes the defaults that differ between two versions, unless the user has set these values. */
function changedDefaults(old: Json, fresh: Json): string[] {
  const paths = new Set([...leafValues(fresh, "", false), ...leafValues(old, "", false)].map(([path]) => path));
  return [...paths].flatMap((path) => {
    const [before, after] = [valueAt(old, path), valueAt(fresh, path)];
    if (path === "" || isEqual(before, after) || isSet(values.value, path)) return [];
    const shown = (all: Json, value: Json): string => (isMaskedAt(all, path) ? TEXT.form.hidden : formatValue(value) || '""');
    // A setting of the database has rqchart's default, unless the chart has one.
    const [from, to] = [before ?? builtInDefault(path), after ?? builtInDefault(path)];
    if (to === undefined) return TEXTS.removed(dotted(path));
    if (from === undefined) return TEXTS.added(dotted(path), shown(fresh, to));
    return isEqual(from, to) ? [] : TEXTS.changed(dotted(path), shown(old, from), shown(fresh, to));
  });
}

const builtInFields = computed(() => leaves(readSettings(about.value?.schema ?? {})));
const builtInDefault = (path: string): Json | undefined => builtInFields.value.find((field) => field.path === path)?.default ?? undefined;

/** `from` is the ID of the other version. `notes` come first in the list, and `children` stand before it. */
export function ChartChanges({ from, notes = [], children }: { from: string; notes?: readonly string[]; children?: ComponentChildren }) {
  const old = charts.value.get(from) ?? earlierVersions.value.find(({ id }) => id === from);
  const changes = old === undefined ? [] : changedDefaults(old.values, chartValues.value);
  const lines = [...notes, ...changes];
  return (
    <>
      {old === undefined ? TEXTS.noDefaults : changes.length === 0 && TEXTS.sameDefaults} {children}
      {lines.length > 0 && (
        <ul class="chart-changes" tabIndex={0} aria-label={TEXTS.list}>
          {lines.map((line) => (
            <li key={line}>
              <Prose text={line} />
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
