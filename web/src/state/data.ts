// What the user has said about their data: its size, and where it is today. These are no settings, so links don't have them.
import { computed, signal } from "@preact/signals";
import { hasPastedManifests } from "./comparison.ts";
import { isText } from "./draft.ts";
import { isRunning, move } from "./existing.ts";
import { isObject } from "./json.ts";
import { load, onChange, save } from "./store.ts";

export const UNITS: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9 };
export const SOURCES = ["none", "file", "dump", "store"] as const;
export type Source = Exclude<(typeof SOURCES)[number], "none">;

/** Each source has a name of its own, which stays when another one is chosen. */
const UNANSWERED = { amount: "", unit: "MB", source: "none", file: "", dump: "", store: "" };
type Data = typeof UNANSWERED;
const isData = (value: unknown): value is Data => isObject(value) && Object.keys(UNANSWERED).every((key) => isText(value[key]));

export const data = signal(load("data", isData) ?? UNANSWERED);
onChange(data, (now) => save("data", now));

export function setData(part: Partial<Data>): void {
  data.value = { ...data.peek(), ...part };
}

/** The size of the database in bytes. 0 if it is unknown, or no number. */
export const dataBytes = computed(() => {
  const { amount, unit } = data.value;
  return /^\s*(\d{1,6}(\.\d*)?|\.\d+)\s*$/.test(amount) ? Math.ceil(Number(amount) * (UNITS[unit] ?? 0)) : 0;
});
export const dataText = computed(() => `${Number(data.value.amount)} ${data.value.unit}`);

/** Whether the steps install a cluster without rows. Only such a cluster may get a database, which replaces all rows. */
export const isNewCluster = computed(() => !isRunning.value && !hasPastedManifests.value && move.value === null);

/** The database to bring in: the name of its file or backup. Null if there is none. */
export const source = computed<{ kind: Source; name: string } | null>(() => {
  const kind = SOURCES.find((one) => one === data.value.source) ?? "none";
  return kind === "none" || !isNewCluster.value ? null : { kind, name: data.value[kind].trim() };
});
