// Where the chart's package is. The key `chart` of a release's file says so, and then commands need no `--chart`.
import { computed } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { chart } from "./chart.ts";
import type { Draft } from "./draft.ts";
import { valueAt } from "./json.ts";
import { values } from "./results.ts";
import { site } from "./site.ts";

export const CHART_KEY = "/chart";

const packageOf = (id: string | undefined): string | null => (site.value !== null && site.value.chart === id ? site.value.package : null);
/** The address that the site has for the draft's chart. */
export const sitePackage = computed(() => packageOf(chart.value?.id));

const ownKey = computed(() => valueAt(values.value, CHART_KEY));
/** The key `chart` of the file that the user downloads. */
export const namedChart = computed(() => (ownKey.value === undefined ? sitePackage.value : typeof ownKey.value === "string" ? ownKey.value : null));

/** Returns the ID of the chart at an address, if that has it: `oci://HOST/PATH/shop:1.0.0` or `shop-1.0.0.tgz`. */
function idAt(address: string): string | null {
  const pattern = address.startsWith("oci://") ? /\/([^/:@]+):([^/:@]+)(@.*)?$/ : /(?:^|\/)([^/]+?)-(v?\d+\.\d+\.\d+[^/]*)\.tgz$/;
  const [, name, version] = pattern.exec(address) ?? [];
  return name === undefined ? null : `${name}@${version?.replace("_", "+")}`;
}

/** Whether the file names the chart that the page renders. */
export const namedChartState = computed<"none" | "same" | "other" | "unknown">(() => {
  const [address, loaded] = [namedChart.value, chart.value];
  if (address === null) return "none";
  if (loaded === null) return "other";
  if (address === sitePackage.value) return "same";
  const id = idAt(address);
  return id === null ? "unknown" : id === loaded.id ? "same" : "other";
});

/** Returns the text of values.yaml as the user downloads it. */
export async function releaseFile({ release, text }: Draft): Promise<string> {
  const address = packageOf(release.chart);
  if (address === null) return text;
  const [parsed = null] = await ask("parse", text);
  if (parsed === null || valueAt(parsed, CHART_KEY) !== undefined) return text;
  return (await ask("edit", { text, path: CHART_KEY, value: address })).text;
}
