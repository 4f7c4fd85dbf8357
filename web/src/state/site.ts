// What `rqchart export page` has written into site.json, and the defaults of the hosted chart's earlier versions.
import { signal } from "@preact/signals";
import type { ChartDefaults, Json, OwnChart } from "../engine/types.ts";
import { isObject, objectOf } from "./json.ts";
import { load, NEW_TABS, save } from "./store.ts";

/** Null unless the page was exported for the users of its chart. `package` is the value for the key `chart`. */
export const site = signal<{ chart: string; package: string | null } | null>(null);

interface Version extends ChartDefaults {
  id: string;
}
const areVersions = (value: unknown): value is Version[] => Array.isArray(value) && value.every((one) => isObject(one) && typeof one["id"] === "string");

/** The versions that the site has kept, and those that this browser has seen. */
export const earlierVersions = signal<readonly Version[]>([]);
const MAX_SEEN = 3;

export async function loadSite({ id, defaults }: OwnChart): Promise<void> {
  const response = await fetch("site.json", { cache: "no-cache" }).catch(() => null);
  const { chart, package: address, earlier } = objectOf((await response?.json().catch(() => null)) as Json);
  // The host may have replaced only the package.
  if (typeof chart === "string") site.value = { chart: id, package: chart === id && typeof address === "string" ? address : null };
  const seen = (load("versions", areVersions) ?? []).filter((version) => version.id !== id);
  save("versions", [{ id, ...defaults }, ...seen].slice(0, MAX_SEEN), [NEW_TABS]);
  earlierVersions.value = [...(areVersions(earlier) ? earlier : []), ...seen];
}
