// The list of the defaults that differ between the draft's chart and another version of it.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../../engine/client.ts";
import type { ChangedDefault, Json } from "../../engine/types.ts";
import { charts } from "../../state/charts.ts";
import { release } from "../../state/draft.ts";
import { dotted } from "../../state/json.ts";
import { values } from "../../state/results.ts";
import { earlierVersions } from "../../state/site.ts";
import { TEXT } from "../../text.ts";
import { Prose } from "../../ui/prose.tsx";
import { formatValue } from "../schema.ts";
import { settingAt } from "../visible.ts";

const { update: TEXTS } = TEXT.chart;
/** More would push the page out of a phone's view. */
const MAX_SHOWN = 2;

function describe({ path, from, to, isSecret }: ChangedDefault): string {
  const shown = (value: Json): string => (isSecret || settingAt(path)?.isSecret === true ? TEXT.form.hidden : formatValue(value) || '""');
  if (to === null) return TEXTS.removed(dotted(path));
  return from === null ? TEXTS.added(dotted(path), shown(to)) : TEXTS.changed(dotted(path), shown(from), shown(to));
}

const items = (lines: readonly string[]) => lines.map((line) => <li key={line}><Prose text={line} /></li>);

/** `from` is the ID of the other version. `notes` come first in the list, and `children` stand before it. */
export function ChartChanges({ from, notes = [], children }: { from: string; notes?: readonly string[]; children?: ComponentChildren }) {
  const old = charts.value.get(from)?.defaults ?? earlierVersions.value.find(({ id }) => id === from);
  const [to, own] = [release.value.chart ?? null, values.value];
  // Null if the engine can't compare them. Unlike useAnswer, this also asks for values with errors, which a new version often causes.
  const [changes, setChanges] = useState<readonly ChangedDefault[] | null>();
  useEffect(() => {
    if (old === undefined) setChanges(null);
    else ask("defaults", { from: old, to, values: own }).then(setChanges, () => setChanges(null));
  }, [old, to, own]);
  const lines = [...notes, ...(changes ?? []).map(describe)];
  const shown = lines.length > MAX_SHOWN + 1 ? MAX_SHOWN : lines.length;
  return (
    <>
      {changes === null ? TEXTS.noDefaults : changes?.length === 0 && TEXTS.sameDefaults} {children}
      {lines.length > 0 && <ul aria-label={TEXTS.list}>{items(lines.slice(0, shown))}</ul>}
      {lines.length > shown && (
        <details>
          <summary>{TEXTS.more(lines.length - shown)}</summary>
          <ul class="chart-changes" tabIndex={0} aria-label={TEXTS.more(lines.length - shown)}>{items(lines.slice(shown))}</ul>
        </details>
      )}
    </>
  );
}
