// The charts that the page has besides the built-in one: that of its host, and the one that the user has imported last.
import { signal } from "@preact/signals";
import { loadChart, waitForCharts } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { OwnChart } from "../engine/types.ts";
import { type CommentedKey, readCommentedKeys } from "./commented-keys.ts";
import { hostedPackage } from "./host.ts";
import { loadSite } from "./site.ts";
import { load, save } from "./store.ts";

export interface LoadedChart extends OwnChart {
  commented: readonly CommentedKey[];
}

/** By their IDs. */
export const charts = signal<ReadonlyMap<string, LoadedChart>>(new Map());
/** The chart in `chart.tgz` beside the page. It takes the place of the built-in one. */
export const hostedChart = signal<LoadedChart | null>(null);
export const hostedChartError = signal<string | null>(null);
/** Until both are loaded, the page doesn't know what the values are for. */
export const areChartsLoaded = signal(true);

/** Whether the page can render values that were made for a chart. Without an ID, they are for the draft's chart. */
export const hasChart = (id: string | undefined): boolean => id === undefined || charts.value.has(id);

export const base64 = (bytes: Uint8Array): string => btoa(Array.from(bytes, (byte) => String.fromCodePoint(byte)).join(""));

async function add(archive: string): Promise<LoadedChart> {
  const own = await loadChart(archive);
  const chart = { ...own, commented: await readCommentedKeys(own) };
  charts.value = new Map(charts.peek()).set(chart.id, chart);
  return chart;
}

/** Loads a package, and stores it if the browser has room for it. */
export async function importChart(bytes: Uint8Array): Promise<LoadedChart> {
  const archive = base64(bytes);
  const chart = await add(archive);
  if (!save("chart", archive)) save("chart", null);
  return chart;
}

async function addAll(stored: string | null): Promise<void> {
  // If this fails, a draft that needs the chart says that it is missing.
  if (stored !== null) await add(stored).catch(() => null);
  try {
    if (hostedPackage !== null) {
      const chart = await add(base64(hostedPackage));
      await loadSite(chart);
      hostedChart.value = chart;
    }
  } catch (error) {
    hostedChartError.value = messageOf(error);
  }
  areChartsLoaded.value = true;
}

export function loadCharts(): void {
  const stored = load("chart", (value) => typeof value === "string");
  if (stored === null && hostedPackage === null) return;
  areChartsLoaded.value = false;
  waitForCharts(addAll(stored));
}
