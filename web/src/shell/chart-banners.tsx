// The notes about a chart: it is missing, the values name another one, it has changed since the values were made, or its values lack `custom`.
import { ChartChanges } from "../form/own/chart-changes.tsx";
import { addedPaths } from "../form/visible.ts";
import { chart, missingChart } from "../state/chart.ts";
import { CHART_KEY, nameInId, versionInId } from "../state/chart-id.ts";
import { areChartsLoaded, hostedChart, hostedChartError, type LoadedChart } from "../state/charts.ts";
import { amendWork, changeWork, setRelease, withRelease, work } from "../state/draft.ts";
import { edit } from "../state/edits.ts";
import { dotted } from "../state/json.ts";
import { keepMisplaced, misplacedKeys, MOVE_BUTTON, moveMisplaced } from "../state/misplaced.ts";
import { namedChart, namedChartState } from "../state/package.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

const { chart: TEXTS } = TEXT;

export function ChartBanners() {
  const [loaded, from, missing] = [chart.value, work.value.madeFor, missingChart.value];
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
      {from !== null && loaded?.name === nameInId(from) && loaded.id !== from && !isOther && <Update from={from} to={loaded} />}
      {loaded !== null && loaded.name === hostedChart.value?.name && loaded.id !== hostedChart.value.id && <OtherVersion from={loaded} to={hostedChart.value} />}
      {loaded !== null && misplacedKeys.value.length > 0 && <Misplaced name={loaded.name} />}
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

/** Offers the version of the site instead of one whose package the user has added. */
function OtherVersion({ from, to }: { from: LoadedChart; to: LoadedChart }) {
  const use = (): void => {
    changeWork({ draft: withRelease({ chart: to.id }), madeFor: from.id }, { field: "version" });
    edit({ path: CHART_KEY, value: undefined, undoStep: "version" });
  };
  return (
    <p class="banner" role="status">
      {TEXT.otherVersion(from, to)}{" "}
      <button type="button" onClick={use}>
        {TEXTS.use(to)}
      </button>
    </p>
  );
}

function Update({ from, to }: { from: string; to: LoadedChart }) {
  return (
    <div class="banner warning chart-update" role="status">
      {TEXTS.update.title(to, versionInId(from))}{" "}
      <ChartChanges from={from} notes={addedPaths.value.map((path) => TEXTS.update.unknown(dotted(path)))}>
        {TEXTS.update.templates}{" "}
        <button type="button" class="quiet" onClick={() => amendWork({ madeFor: null })}>
          {TEXT.menu.close}
        </button>
      </ChartChanges>
    </div>
  );
}

const Misplaced = ({ name }: { name: string }) => (
  <p class="banner warning" role="status">
    <Prose text={TEXT.misplaced.question(name, misplacedKeys.value)} />{" "}
    <button type="button" id={MOVE_BUTTON} onClick={() => void moveMisplaced()}>
      {TEXT.misplaced.move}
    </button>{" "}
    <button type="button" onClick={keepMisplaced}>
      {TEXT.misplaced.keep}
    </button>
  </p>
);
