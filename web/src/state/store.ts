// What the page stores in the browser. It also works where storing isn't allowed.
//
// Each tab has its own copy, so that two tabs don't overwrite each other. A new tab starts with the copy that was stored last.
// All pages of a host share its storage, so the page of a hosted chart has keys of its own.
import { effect, type ReadonlySignal, untracked } from "@preact/signals";
import type { Json } from "../engine/types.ts";
import { hostedName } from "./host.ts";

/** The storage of this tab. */
export const THIS_TAB = (): Storage => sessionStorage;
/** The storage that new tabs start with. */
export const NEW_TABS = (): Storage => localStorage;

const SHARED_PREFIX = "rqchart.";
const PREFIX = hostedName === null ? SHARED_PREFIX : `rqchart ${location.pathname.replace(/[^/]*$/, "")} ${hostedName} `;

export function read(storage: () => Storage, key: string, prefix = PREFIX): Json {
  try {
    return JSON.parse(storage().getItem(prefix + key) ?? "null") as Json;
  } catch {
    return null;
  }
}

/** Earlier versions of the page have stored the draft for a hosted chart under the shared keys. */
function takeOverShared(storage: () => Storage): void {
  const chartOf = (key: string): unknown => (read(storage, key, SHARED_PREFIX) as { release?: { chart?: unknown } } | null)?.release?.chart;
  const isOurs = (key: string): boolean => String(chartOf(key)).startsWith(`${hostedName}@`);
  // If the page has imported a package, the draft may belong to a page without a chart.
  const isImported = read(storage, "chart", SHARED_PREFIX) !== null;
  if (!isOurs("document") || read(storage, "document") !== null || read(storage, "moved") !== null) return;
  const keys = Object.keys(storage()).filter((key) => key.startsWith(SHARED_PREFIX)).map((key) => key.slice(SHARED_PREFIX.length));
  // These have other drafts, which may be for other charts.
  const own = keys.filter((key) => !["left", "visits", "previous"].includes(key) && (key !== "earlier" || isOurs(key)));
  for (const key of own) {
    const isCopied = write(storage, key, storage().getItem(SHARED_PREFIX + key) ?? "null");
    if (isCopied && !isImported && key !== "theme") storage().removeItem(SHARED_PREFIX + key);
  }
  write(storage, "moved", "true");
}

/** Returns a stored value, or null if there is none or it is invalid. */
export function load<T>(key: string, isValid: (value: unknown) => value is T, storages = [THIS_TAB, NEW_TABS]): T | null {
  return storages.map((storage): unknown => read(storage, key)).find(isValid) ?? null;
}

let isCleared = false;

function write(storage: () => Storage, key: string, json: string): boolean {
  try {
    if (isCleared) return false;
    storage().setItem(PREFIX + key, json);
    return true;
  } catch {
    return false;
  }
}

if (hostedName !== null) [THIS_TAB, NEW_TABS].forEach(takeOverShared);

/** Stores a value. Returns false if the browser has no room for it or doesn't allow it. */
export function save(key: string, value: unknown, storages = [THIS_TAB, NEW_TABS]): boolean {
  const json = JSON.stringify(value);
  return storages.every((storage) => write(storage, key, json));
}

export function remove(keys: readonly string[], storage: () => Storage): void {
  for (const key of keys) if (read(storage, key) !== null) storage().removeItem(PREFIX + key);
}

/** Deletes everything that was stored. From then on nothing is stored until the page is loaded again. */
export function clearStorage(): void {
  isCleared = true;
  for (const storage of [THIS_TAB(), NEW_TABS()]) {
    for (const key of Object.keys(storage)) if (key.startsWith(PREFIX) && key !== `${PREFIX}moved`) storage.removeItem(key);
  }
}

/** Calls a function with every change of a signal, but not with its first value: another tab may have stored a newer one. */
export function onChange<T>(signal: ReadonlySignal<T>, callback: (value: T) => void): void {
  let isFirst = true;
  effect(() => {
    const { value } = signal;
    if (!isFirst) untracked(() => callback(value));
    isFirst = false;
  });
}
