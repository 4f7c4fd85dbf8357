// What the page knows about the cluster of the draft's release, and the user's answers about it.
import { computed, signal } from "@preact/signals";
import type { Json } from "../engine/types.ts";
import { chartNamedIn } from "./chart-id.ts";
import { amendWork, changeWork, origin, release, withRelease, work } from "./draft.ts";
import { type Cluster, clusterOf, isSameRelease, NO_CLUSTER, objectsIn, type ReleaseName } from "./work.ts";

export const cluster = computed(() => clusterOf(work.value));
const kind = computed(() => cluster.value.kind);

/** Whether the draft's release runs: it was pasted, or the user, a link or a file has said so. */
export const isRunning = computed(() => kind.value === "applied" || kind.value === "pasted");
/** Whether the user must still say if the release runs. */
export const isUndecided = computed(() => kind.value === "undecided");
export const mayRun = computed(() => isRunning.value || isUndecided.value);
/** Whether the release runs, but the page doesn't have its objects, as after a reload. */
export const needsPastedManifests = computed(() => kind.value === "applied");
export const move = computed(() => (cluster.value.kind === "move" ? cluster.value : null));

/** The objects that the draft is compared with. */
export const pastedObjects = computed(() => objectsIn(cluster.value));
export const hasPastedManifests = computed(() => pastedObjects.value !== null);
/** The pasted objects of the release whose name the draft had before. */
export const objectsLeft = computed(() => (isUndecided.value ? objectsIn(work.value.cluster) : null));

/** The values of the cluster that the user has brought. Null for a new cluster, and if they are unknown. */
export const existingValues = computed<Json>(() => {
  const known = cluster.value;
  return known.kind === "new" ? null : known.kind === "pasted" ? (known.objects.derived?.values ?? null) : known.values;
});

/** The ID of the chart that the running release has. Undefined if nothing has named one. */
export const runningChart = computed(() => (cluster.value.kind === "applied" ? (chartNamedIn(cluster.value.values) ?? cluster.value.chart) : undefined));

/** Whether the page knows the values and the chart of the running release, so that it may call a change safe. */
export const isStateKnown = computed(() => {
  const isChartKnown = runningChart.value !== undefined || release.value.chart === undefined;
  return hasPastedManifests.value || (cluster.value.kind === "applied" && cluster.value.isExact && isChartKnown);
});

/** The user's choice in Changes. It holds until the page learns something else about the cluster. */
const comparison = signal<{ isCluster: boolean; known: Cluster } | null>(null);
/** Whether the draft is compared with the running cluster and not with other values. */
export const comparesWithCluster = computed(() => {
  const known = work.value.cluster;
  return comparison.value?.known === known ? comparison.value.isCluster : known.kind === "applied" || objectsIn(known) !== null;
});
export function compareWithCluster(isCluster: boolean): void {
  comparison.value = { isCluster, known: work.peek().cluster };
}

/** The answer to the question after an import belongs to the import's undo step. */
const answer: typeof amendWork = (parts) => (work.peek().cluster.kind === "undecided" ? amendWork(parts) : changeWork(parts));

export const answerNew = (): void => answer({ cluster: NO_CLUSTER });

/** Records that the values are those of a release that runs. `chosenChart` counts if the values name none. */
export function answerRunning(target: ReleaseName, isExact: boolean, chosenChart?: string): void {
  const [known, values] = [cluster.peek(), existingValues.peek()];
  const chart = chartNamedIn(values) ?? chosenChart ?? ("chart" in known ? known.chart : undefined) ?? release.peek().chart;
  const objects = objectsLeft.peek();
  answer({
    ...(!isSameRelease(target, release.peek()) && { draft: withRelease(target) }),
    cluster: objects !== null && isSameRelease(objects.release, target) ? { kind: "pasted", objects } : { kind: "applied", release: target, values, chart, isExact },
    origin: { ...origin.peek(), chart },
  });
}

/** Records that the draft's release is new, and gets the rows of the pasted one. */
export const answerMove = (): void => answer({ cluster: { kind: "move", values: null, secretNames: [], secrets: "", objects: objectsLeft.peek() } });
