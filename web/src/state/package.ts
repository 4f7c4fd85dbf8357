// Where the chart's package is. The key `chart` of a release's file says so, and then commands need no `--chart`.
import { computed } from "@preact/signals";
import { ask, whenChartsLoaded } from "../engine/client.ts";
import { chart } from "./chart.ts";
import { CHART_KEY, idAt } from "./chart-id.ts";
import { isEqual, objectOf, valueAt } from "./json.ts";
import { values } from "./results.ts";
import { site } from "./site.ts";
import type { Draft } from "./work.ts";

/** It needs no quotes in YAML or in a shell. */
const PLAIN_ADDRESS = /^oci:\/\/[\w.:/@+-]+\w$/;

const packageOf = (id: string | undefined): string | null => (site.value !== null && site.value.chart === id ? site.value.package : null);
/** The address that the site has for the draft's chart. */
export const sitePackage = computed(() => packageOf(chart.value?.id));

const ownKey = computed(() => valueAt(values.value, CHART_KEY));
/** The key `chart` of the file that the user downloads. */
export const namedChart = computed(() => (ownKey.value === undefined ? sitePackage.value : typeof ownKey.value === "string" ? ownKey.value : null));

/** Whether the file names the chart that the page renders. */
export const namedChartState = computed<"none" | "same" | "other" | "unknown">(() => {
  const [address, loaded] = [namedChart.value, chart.value];
  if (address === null) return "none";
  if (loaded === null) return "other";
  if (address === sitePackage.value) return "same";
  const id = idAt(address);
  return id === null ? "unknown" : id === loaded.id ? "same" : "other";
});

/** The address of the page's chart in a registry, if a command can have it without quotes. */
export const registryAddress = computed(() => (namedChartState.value === "same" && PLAIN_ADDRESS.test(namedChart.value ?? "") ? namedChart.value : null));

/** Returns the text of values.yaml as the user downloads it. */
export async function releaseFile({ release, text }: Draft): Promise<string> {
  await whenChartsLoaded();
  const address = packageOf(release.chart);
  if (address === null) return text;
  const [parsed = null] = await ask("parse", text);
  if (parsed === null || valueAt(parsed, CHART_KEY) !== undefined) return text;
  const named = `chart: ${PLAIN_ADDRESS.test(address) ? address : JSON.stringify(address)}\n${text}`;
  const expected = { ...objectOf(parsed), chart: address };
  // The key comes first, unless the text begins with `---` or a bracket.
  return isEqual((await ask("parse", named))[0], expected) ? named : (await ask("edit", { text, path: CHART_KEY, value: address })).text;
}
