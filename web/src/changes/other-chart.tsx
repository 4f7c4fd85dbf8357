// The note on a comparison whose old side has another chart than the draft.
import { ChartChanges } from "../form/own/chart-changes.tsx";
import { hasChart } from "../state/charts.ts";
import { release } from "../state/draft.ts";
import { TEXT } from "../text.ts";

export const isOtherChart = (id: string | undefined): id is string => id !== undefined && id !== release.value.chart;

export const OtherChartNote = ({ from }: { from: string }) => (
  <div class="banner warning other-chart">
    {TEXT.changes.otherChart(from, release.value.chart)} {!hasChart(from) && TEXT.changes.missingChart} <ChartChanges from={from} />
  </div>
);
