// What the user has said about their data: its size, and where it is today. These are no settings.
import { computed } from "@preact/signals";
import { changeWork, work } from "./draft.ts";
import { cluster } from "./existing.ts";
import type { Data } from "./work.ts";

export const UNITS: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9 };
export const SOURCES = ["none", "file", "dump", "store"] as const;
export type Source = Exclude<(typeof SOURCES)[number], "none">;

export const data = computed(() => work.value.data);

/** The undo step of the answer about size, and of the sizes that follow from it. */
export const SIZE_STEP = "data";

export function setData(part: Partial<Data>): void {
  const field = "amount" in part || "unit" in part ? SIZE_STEP : "source" in part ? "" : "data-name";
  changeWork({ data: { ...data.peek(), ...part } }, { field });
}

/** The size of the database in bytes. 0 if it is unknown, or no number. */
export const dataBytes = computed(() => {
  const { amount, unit } = data.value;
  return /^\s*(\d{1,6}(\.\d*)?|\.\d+)\s*$/.test(amount) ? Math.ceil(Number(amount) * (UNITS[unit] ?? 0)) : 0;
});
export const dataText = computed(() => `${Number(data.value.amount)} ${data.value.unit}`);

/** Whether the steps install a cluster without rows. Only such a cluster may get a database, which replaces all rows. */
export const isNewCluster = computed(() => cluster.value.kind === "new");

/** The database to bring in: the name of its file or backup. Null if there is none. */
export const source = computed<{ kind: Source; name: string } | null>(() => {
  const kind = SOURCES.find((one) => one === data.value.source) ?? "none";
  return kind === "none" || !isNewCluster.value ? null : { kind, name: data.value[kind].trim() };
});
