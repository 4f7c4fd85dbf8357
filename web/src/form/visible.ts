// Which settings the form shows, and in which order: by search, by what is changed, or by level.
import { computed, type ReadonlySignal, signal } from "@preact/signals";
import { hasNoEngine } from "../engine/status.ts";
import type { Json } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { chart, chartValues, CUSTOM } from "../state/chart.ts";
import { isObject, isSet, isWithin, keysOf, objectOf, parentOf, pointer, valueAt } from "../state/json.ts";
import { areOriginsCurrent, origins } from "../state/origins.ts";
import { allValues, fileKey, files, findings, values } from "../state/results.ts";
import { computedList } from "../state/steady.ts";
import { isTracingLines, settingsQuery } from "../state/views.ts";
import { type Group, sectionOf } from "./own/sections.ts";
import { leaves, readOwnSettings, readSettings, type Setting, type ValueType } from "./schema.ts";

export const showAll = signal(false);
export const changedOnly = signal(false);
export const isFiltered = computed(() => settingsQuery.value.trim() !== "" || changedOnly.value);
/** The settings whose fields have the focus. They stay visible, whatever happens to their values. */
export const focusedSettings = signal<ReadonlySet<Setting>>(new Set());

/** The chart's own values. */
export const ownSettings = computed<Setting[]>(() => (chart.value === null ? [] : readOwnSettings(chart.value, CUSTOM)));
const settings = computed<Setting[]>(() => (about.value === null ? [] : [...ownSettings.value, ...readSettings(about.value.schema, chartValues.value)]));
/** The settings that have a field. */
export const fields = computed(() => leaves(settings.value));
/** Returns the type at the end of some keys, which may lead into lists and maps. Without keys, its children are all settings. */
export function typeAt(keys: readonly string[]): Partial<ValueType> | undefined {
  let type: Partial<ValueType> | undefined = { children: settings.value };
  for (const key of keys) type = type?.item ?? type?.children?.find((child) => child.key === key);
  return type;
}

/** Returns the setting at a path that ends with its key. */
export function settingAt(path: string): Setting | undefined {
  const setting = typeAt(keysOf(path)) as Setting | undefined;
  return setting && { ...setting, path };
}
const fieldsByFirstKey = computed(() => Map.groupBy(fields.value, ({ path }) => keysOf(path)[0]));

/** The group with all of the chart's own values. */
export const ownGroup = computed(() => (ownSettings.value.length === 0 ? null : sectionOf(ownSettings.value)));

function addedBelow({ kind, path, children }: Setting): string[] {
  if (kind !== "object") return [];
  const added = Object.keys(objectOf(valueAt(values.value, path))).filter((key) => !children.some((child) => child.key === key));
  return [...added.map((key) => path + pointer([key])), ...children.flatMap(addedBelow)];
}
/** The keys below `custom` that the user's values have, and the chart doesn't list. */
export const addedPaths = computedList(() => ownSettings.value.flatMap(addedBelow));

/** Returns a field of the chart's mapping that a key is added to. The form shows the key together with that field. */
export function fieldBeside(path: string): Setting | undefined {
  const parent = settingAt(parentOf(path));
  return parent?.isOwn === true && parent.isOpen ? leaves(parent.children).at(-1) : undefined;
}

/** The groups of the database. A setting without a group isn't shown: that is Helm's `global`, which the chart ignores. */
export const groups = computed<Group[]>(() =>
  (about.value?.groups ?? []).flatMap(({ id, title }) => {
    const members = settings.value.filter((setting) => setting.group === id);
    return members.length === 0 ? [] : [{ id, title, settings: members, fields: leaves(members), parts: [] }];
  }),
);

/** Computes a set, but keeps the old one if it has the same members, so that the form isn't drawn again. */
function computedSet(compute: () => readonly Setting[]): ReadonlySignal<ReadonlySet<Setting>> {
  let last: ReadonlySet<Setting> = new Set();
  return computed(() => {
    const next = new Set(compute());
    if (next.size !== last.size || [...next].some((setting) => !last.has(setting))) last = next;
    return last;
  });
}

/** The settings that the values set. */
export const changedSettings = computedSet(() => {
  const all = values.value;
  const candidates = isObject(all) ? Object.keys(all).flatMap((key) => fieldsByFirstKey.value.get(key) ?? []) : [];
  return candidates.filter(({ path }) => isSet(all, path));
});

export const visibleSettings = computedSet(() => [...filterSettings(), ...focusedSettings.value]);

function filterSettings(): Iterable<Setting> {
  if (searchWords.value.length > 0) {
    const found = foundByWords.value;
    return found.length > 0 ? withSwitches(found) : findInManifests(settingsQuery.value);
  }
  if (changedOnly.value) return changedSettings.value;
  if (showAll.value) return fields.value;
  return fields.value.filter((setting) => isCommon(setting) || changedSettings.value.has(setting) || hasFinding(setting));
}

const isCommon = ({ isOwn, level }: Setting): boolean => (isOwn ? level !== "expert" : level === "essential");

/** Adds the switch `enabled` beside each of a chart's values, which would have no effect without it. */
function withSwitches(found: readonly Setting[]): Setting[] {
  const switches = new Set(found.filter(({ isOwn }) => isOwn).map(({ path }) => `${parentOf(path)}/enabled`));
  return [...found, ...fields.value.filter(({ path }) => switches.has(path))];
}

const hasFinding = (setting: Setting): boolean => findings.value.some((finding) => isWithin(finding.path, setting.path));

const searchWords = computed(() => settingsQuery.value.toLowerCase().split(/\s+/).filter(Boolean));
/** A word of this many letters, such as `HA`, is part of too many others: it must be a word of its own. */
const SHORT = 2;
const contains = (text: string, word: string): boolean =>
  word.length > SHORT || !/^\w+$/.test(word) ? text.includes(word) : new RegExp(`\\b${word}\\b`).test(text);
/** Whether a text contains all words of the search. Flags are also found without their hyphens. */
const matches = (text: string): boolean =>
  searchWords.value.every((word) => [word, word.replaceAll("-", "")].some((spelling) => contains(text, spelling)));

/** Returns the keys inside a value, and the names of its entries, such as those of environment variables. */
function keysIn(value: Json | undefined): string[] {
  if (Array.isArray(value)) return value.flatMap(keysIn);
  return Object.entries(objectOf(value)).flatMap(([key, child]) => [key === "name" && typeof child === "string" ? child : key].concat(keysIn(child)));
}

const keysAt = (path: string): string => keysIn(valueAt(allValues.value, path)).join(" ").toLowerCase();

const foundByWords = computed(() => {
  const added = addedPaths.value.filter((path) => matches(`${keysOf(path).join(".").toLowerCase()} ${keysAt(path)}`));
  return [...fields.value.filter(({ allWords, path }) => matches(`${allWords} ${keysAt(path)}`)), ...added.flatMap((path) => fieldBeside(path) ?? [])];
});
/** How many fields show the number of their lines. */
export const lineCounters = signal(0);
/** Whether the page needs to know which setting made which line. That takes about a second of work after each change. */
export const needsOrigins = computed(() => isTracingLines.value || (searchWords.value.length > 0 && (foundByWords.value.length === 0 || lineCounters.value > 0)));

/** Whether the search must wait until the engine knows which setting makes which line. */
export const isSearchingManifests = computed(() => needsOrigins.value && !areOriginsCurrent.value && !hasNoEngine.value);

let lastSearch: { text: string; found: Setting[] } = { text: "", found: [] };
/** Finds the settings that make a line with a text in the manifests. While the engine works on it, the last result stays. */
function findInManifests(query: string): Setting[] {
  const known = origins.value;
  const text = query.trim().toLowerCase();
  if (known === null) return isSearchingManifests.value && lastSearch.text === text ? lastSearch.found : [];
  const paths = new Set<string>();
  for (const file of files.value) {
    const lines = known.documents.find((document) => fileKey(document) === fileKey(file))?.lines ?? [];
    file.text.split("\n").forEach((line, number) => {
      if (!line.toLowerCase().includes(text)) return;
      for (const index of lines[number] ?? []) paths.add(known.settings[index] ?? "");
    });
  }
  const found = fields.value.filter((setting) => [...paths].some((path) => isWithin(path, setting.path)));
  lastSearch = { text, found };
  return found;
}

/** Ranks a search result, the best one lowest: first matches in the name, then settings of all pods, then less deeply nested ones. */
const rank = ({ nameWords, path }: Setting): number =>
  (matches(nameWords) ? 0 : 2) + (isWithin(path, "/readers") ? 1 : 0) + keysOf(path).length / 10;
const bestRank = (candidates: readonly Setting[]): number =>
  Math.min(...candidates.filter((setting) => visibleSettings.value.has(setting)).map(rank));

/** Sorts search results, the best ones first. Without a search the order stays that of the schema. */
export function sortBySearch<T extends Setting | Group>(all: readonly T[]): readonly T[] {
  if (searchWords.value.length === 0) return all;
  const ranks = new Map(all.map((one) => [one, bestRank("fields" in one ? one.fields : leaves([one]))]));
  return all.toSorted((one, other) => (ranks.get(one) ?? 0) - (ranks.get(other) ?? 0));
}
