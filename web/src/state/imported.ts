// Makes a work of an imported file of values.
import type { Json, ReleaseTarget } from "../engine/types.ts";
import { about } from "./about.ts";
import { CUSTOM } from "./chart.ts";
import { CHART_KEY, chartNamedIn, nameInId } from "./chart-id.ts";
import { hasChart } from "./charts.ts";
import { readComment, type Recorded } from "./download-comment.ts";
import { valueAt } from "./json.ts";
import { type Cluster, isSameRelease, newWork, NO_DATA, succeeding, type Work } from "./work.ts";

/** Returns the ID of the chart to render a download with. Another version stands in for one that the page lacks. */
function chartFor({ chart, builtIn }: Recorded, values: Json, present: string | undefined): string | undefined {
  if (chart === undefined) return builtIn === undefined ? present : undefined;
  // For the key `chart`, the page has a note that says how to get the package.
  const isMissing = !hasChart(chart) && (valueAt(values, CHART_KEY) !== undefined || nameInId(chart) === nameInId(present ?? "@"));
  return isMissing ? present : chart;
}

function releaseOf(recorded: Recorded, values: Json, present: ReleaseTarget): ReleaseTarget {
  const { chart: presentChart, ...known } = present;
  const chart = chartFor(recorded, values, presentChart);
  return { ...(isSameRelease(present, recorded.release) && known), ...recorded.release, ...(chart !== undefined && { chart }) };
}

/** The page can't render another version of the built-in chart, so that is like a chart that it lacks. */
const recordedChart = ({ chart, builtIn }: Recorded): string | undefined =>
  builtIn === undefined || builtIn === about.peek()?.version ? chart : `${about.peek()?.chart}@${builtIn}`;

export function importedWork(before: Work, file: { name: string; text: string; values: Json }): Work {
  const { name, values } = file;
  const { recorded, text } = readComment(file.text);
  const release = recorded === null ? before.draft.release : releaseOf(recorded, values, before.draft.release);
  const chart = chartNamedIn(values) ?? (recorded === null ? undefined : recordedChart(recorded));
  const cluster: Cluster = recorded?.isRunning === true
    ? { kind: "applied", release: recorded.release, values, chart, isExact: false }
    : { kind: "undecided", values, chart };
  // Somebody has written such a file for rqchart, and has decided where its keys belong.
  const isSorted = recorded !== null || [`/${CUSTOM}`, CHART_KEY].some((path) => valueAt(values, path) !== undefined);
  const data = isSameRelease(release, before.draft.release) ? before.data : NO_DATA;
  return succeeding(before, newWork({ release, text }, { kind: "file", name, release: recorded?.release, chart: chart ?? release.chart }, { cluster, data, databaseKeys: isSorted ? null : [] }));
}
