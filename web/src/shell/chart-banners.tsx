// The notes about a chart: it is missing, the values name another one, or it has changed since the values were made.
import type { Json } from "../engine/types.ts";
import { isMaskedAt } from "../form/own/masks.ts";
import { formatValue } from "../form/schema.ts";
import { fields } from "../form/visible.ts";
import { chart, CUSTOM, missingChart } from "../state/chart.ts";
import { updatedFrom } from "../state/chart-update.ts";
import { areChartsLoaded, hostedChart, hostedChartError, type LoadedChart } from "../state/charts.ts";
import { setRelease } from "../state/draft.ts";
import { edit } from "../state/edits.ts";
import { dotted, isEqual, isSet, isWithin, leafValues, valueAt } from "../state/json.ts";
import { CHART_KEY, namedChart, namedChartState } from "../state/package.ts";
import { values } from "../state/results.ts";
import { earlierVersions } from "../state/site.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

const { chart: TEXTS } = TEXT;

export function ChartBanners() {
  const [loaded, from, missing] = [chart.value, updatedFrom.value, missingChart.value];
  const isOther = missing === null && areChartsLoaded.value && namedChartState.value === "other";
  return (
    <>
      {hostedChartError.value !== null && (
        <p class="banner error" role="alert">
          {TEXTS.hostedFailed} {hostedChartError.value}
        </p>
      )}
      {missing !== null && <OtherChart text={TEXTS.missing(missing)} instead={hostedChart.value} use={() => setRelease({ chart: undefined }, "")} />}
      {isOther && <OtherChart text={TEXTS.named(namedChart.value ?? "")} instead={loaded} use={() => edit({ path: CHART_KEY, value: undefined })} />}
      {from !== null && loaded !== null && loaded === hostedChart.value && <Update from={from} to={loaded} />}
    </>
  );
}

const OtherChart = ({ text, instead, use }: { text: string; instead: LoadedChart | null; use: () => void }) => (
  <p class="banner error" role="alert">
    <Prose text={text} />{" "}
    <button type="button" onClick={() => (dialog.value = "import")}>
      {TEXTS.import}
    </button>{" "}
    <button type="button" onClick={use}>
      {TEXTS.use(instead)}
    </button>
  </p>
);

/** Describes the defaults that differ between two versions, unless the user has set these values. */
function changedDefaults(old: Json, fresh: Json): string[] {
  const paths = new Set([...leafValues(fresh, "", false), ...leafValues(old, "", false)].map(([path]) => path));
  return [...paths].flatMap((path) => {
    const [before, after] = [valueAt(old, path), valueAt(fresh, path)];
    if (isEqual(before, after) || isSet(values.value, path)) return [];
    const shown = (all: Json, value: Json): string => (isMaskedAt(all, path) ? TEXT.form.hidden : formatValue(value) || '""');
    if (after === undefined) return TEXTS.update.removed(dotted(path));
    return before === undefined ? TEXTS.update.added(dotted(path), shown(fresh, after)) : TEXTS.update.changed(dotted(path), shown(old, before), shown(fresh, after));
  });
}

function Update({ from, to }: { from: string; to: LoadedChart }) {
  const old = earlierVersions.value.find(({ id }) => id === from);
  const own = leafValues(valueAt(values.value, `/${CUSTOM}`), `/${CUSTOM}`, false).map(([path]) => path);
  const unknown = own.filter((path) => !fields.value.some((field) => isWithin(path, field.path) || isWithin(field.path, path)));
  const lines = [...unknown.map((path) => TEXTS.update.unknown(dotted(path))), ...(old === undefined ? [] : changedDefaults(old.values, to.values))];
  return (
    <div class="banner warning chart-update" role="status">
      {TEXTS.update.title(to, from.slice(from.indexOf("@") + 1))} {old === undefined ? TEXTS.update.noDefaults : lines.length === 0 && TEXTS.update.sameDefaults} {TEXTS.update.templates}{" "}
      <button type="button" class="quiet" onClick={() => (updatedFrom.value = null)}>
        {TEXT.menu.close}
      </button>
      {lines.length > 0 && (
        <ul tabIndex={0} aria-label={TEXTS.update.list}>
          {lines.map((line) => (
            <li key={line}>
              <Prose text={line} />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
