// The visitor's work: a release, its values, and what is known of its cluster. Undo, links, imports and stored drafts replace it as a whole.
import type { Derived, Json, OwnChart, ReleaseTarget } from "../engine/types.ts";
import { nameInId } from "./chart-id.ts";
import { type JsonObject, valueAt } from "./json.ts";

/** What the engine renders. The release names its chart. */
export interface Draft {
  readonly release: ReleaseTarget;
  readonly text: string;
}

export type ReleaseName = Pick<ReleaseTarget, "name" | "namespace">;
export const isSameRelease = (one: ReleaseName, other: ReleaseName): boolean => one.name === other.name && one.namespace === other.namespace;

/** The pasted objects of a running release. */
export interface Objects {
  readonly release: ReleaseName;
  readonly text: string;
  /** What the text may lack. */
  readonly unseen: string | null;
  /** The values that they stand for. */
  readonly derived: Derived | null;
}

/** The values of a cluster, or null if they are unknown. `chart` is the ID of their chart, if something has named it. */
interface ClusterValues {
  readonly values: Json;
  readonly chart?: string | undefined;
}

/** What is known of the release's cluster. */
export type Cluster =
  | { readonly kind: "new" }
  /** The visitor must still say whether it runs. */
  | ({ readonly kind: "undecided" } & ClusterValues)
  /** It runs. Unless `isExact`, the values may have changes that aren't applied yet. */
  | ({ readonly kind: "applied"; readonly release: ReleaseName; readonly isExact: boolean } & ClusterValues)
  | { readonly kind: "pasted"; readonly objects: Objects }
  /** It is new, and gets the rows of another cluster. `secrets` are the manifests of the Secrets with the old passwords and keys. */
  | { readonly kind: "move"; readonly values: Json; readonly secretNames: readonly string[]; readonly secrets: string; readonly objects: Objects | null };

export const NO_CLUSTER: Cluster = { kind: "new" };

/** The values that the work has started from. */
export interface Origin {
  readonly kind: "page" | "example" | "link" | "file" | "cluster";
  readonly text: string;
  /** That of a file. */
  readonly name?: string;
  /** The release that a link or a download has named. */
  readonly release?: ReleaseName | undefined;
  /** The ID of the chart that they were made for, if something has named it. */
  readonly chart?: string | undefined;
}

/** The answers about the user's data. Each source has a name of its own, which stays when another one is chosen. */
export const NO_DATA = { amount: "", unit: "MB", source: "none", file: "", dump: "", store: "" };
export type Data = typeof NO_DATA;

export interface Work {
  /** It stays the same while the work is edited. */
  readonly id: string;
  readonly draft: Draft;
  readonly cluster: Cluster;
  readonly origin: Origin;
  readonly data: Data;
  /** The ID of the chart that the values were made for, until the user has read what has changed since. */
  readonly madeFor: string | null;
  /** The paths that a link or another tab has left out, unless the user goes on without them. Each has what is in its place, or null. */
  readonly omitted: Readonly<JsonObject>;
  /** Whether its last changes had a syntax error, and stayed in another tab. */
  readonly isIncomplete: boolean;
  /** The top-level keys that are known to be the database's. Null: all that the values have when they are read next. */
  readonly databaseKeys: readonly string[] | null;
  /** The IDs of the doubts about which the user has said that the values are right. */
  readonly accepted: readonly string[];
  /** Whether it is a link's and unchanged. Then it isn't the user's own work. */
  readonly isLinked: boolean;
  /** Whether an earlier version of the page has stored it with its passwords. */
  readonly isEarlier: boolean;
}

export const newWork = (draft: Draft, origin: Omit<Origin, "text">, parts: Partial<Work> = {}): Work => ({
  id: String(Math.random()),
  draft,
  cluster: NO_CLUSTER,
  origin: { ...origin, text: draft.text },
  data: NO_DATA,
  madeFor: origin.chart ?? null,
  omitted: {},
  isIncomplete: false,
  databaseKeys: null,
  accepted: [],
  isLinked: false,
  isEarlier: false,
  ...parts,
});

/**
 * The draft that the page begins with. With the parallel formation a dead node doesn't hold up the other pods. It can't be changed in
 * place, so it isn't the chart's default. about.json has the preview of this draft.
 */
export const NEW_CLUSTER: Draft = { release: { name: "rqlite", namespace: "default" }, text: "formation: parallel\n" };
export const firstWork = (): Work => newWork(NEW_CLUSTER, { kind: "page" }, { databaseKeys: ["formation"] });
/** Whether a text of values has no work of the user. */
export const isBlank = (values: string): boolean => values.trim() === "" || values === NEW_CLUSTER.text;

/** Returns what a work knows of the release that its draft names now. Typing another name doesn't bring along what is known of the old one. */
export function clusterOf({ cluster, draft: { release }, origin }: Work): Cluster {
  switch (cluster.kind) {
    case "applied":
      if (isSameRelease(cluster.release, release)) return cluster;
      return origin.kind === "file" ? { kind: "undecided", values: cluster.values, chart: cluster.chart } : { kind: "undecided", values: null };
    case "pasted":
      return isSameRelease(cluster.objects.release, release) ? cluster : { kind: "undecided", values: null };
    case "move":
      return cluster.objects?.derived?.own === true && isSameRelease(cluster.objects.release, release) ? { kind: "pasted", objects: cluster.objects } : cluster;
    default:
      return cluster;
  }
}

export const objectsIn = (cluster: Cluster): Objects | null => ("objects" in cluster ? cluster.objects : null);

/** Returns what stays known without the pasted objects. Their values may have secrets, so these stay only if the draft was made of them. */
export function withoutObjects({ cluster, origin }: Work): Cluster {
  if (cluster.kind === "move") return { ...cluster, objects: null };
  if (cluster.kind !== "pasted") return cluster;
  const { release, derived } = cluster.objects;
  return { kind: "applied", release, values: origin.kind === "cluster" ? (derived?.values ?? null) : null, isExact: false };
}

/** Returns the work that replaces another. If both are for the same release, it keeps what the other knows better about the cluster. */
export function succeeding(before: Work, next: Work): Work {
  if (!isSameRelease(before.draft.release, next.draft.release)) return next;
  const [known, claimed] = [clusterOf(before), next.cluster];
  // A file that names no release may be for any cluster, so the page asks again.
  const isNamed = claimed.kind === "new" || (claimed.kind === "undecided" && next.origin.release !== undefined);
  const isBetter = objectsIn(known) !== null || (isNamed && (known.kind === "applied" || known.kind === "move"));
  return isBetter ? { ...next, cluster: known } : next;
}

/** Returns the name of a chart's new release. It must leave room for the names of the objects, and rqlited refuses one that begins like a URL. */
export function releaseNameFor(chart: OwnChart | null): string {
  const name = chart?.name.toLowerCase().replace(/[._]/g, "-") ?? "";
  return /^(?!http)[a-z]([a-z\d-]{0,28}[a-z\d])?$/.test(name) ? name : NEW_CLUSTER.release.name;
}

/** Returns a draft for another chart. The page doesn't propose a formation if the chart has one. */
export function withChart({ release, text }: Draft, chart: OwnChart, isUnnamed: boolean): Draft {
  const name = isUnnamed ? releaseNameFor(chart) : release.name;
  const isOverruled = text === NEW_CLUSTER.text && valueAt(chart.values, "/formation") !== undefined;
  return { release: { ...release, name, chart: chart.id }, text: isOverruled ? "" : text };
}

/** Returns a work for the page of a hosted chart. That chart replaces the built-in one, and those of its versions that the page lacks. */
export function onHost(work: Work, hosted: OwnChart, isLoaded: (id: string) => boolean): Work {
  const { draft } = work;
  const { chart: id } = draft.release;
  // A link or a stored draft has a release of its own, and keeps its name.
  if (id === undefined) return { ...work, draft: withChart(draft, hosted, draft.release === NEW_CLUSTER.release) };
  if (nameInId(id) !== hosted.name || isLoaded(id)) return work;
  return { ...work, draft: { ...draft, release: { ...draft.release, chart: hosted.id } }, madeFor: work.madeFor ?? id };
}
