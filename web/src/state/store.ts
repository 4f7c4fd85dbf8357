// What the page stores in the browser. It also works where storing isn't allowed.
//
// Each tab has its own copy, so that two tabs don't overwrite each other. A new tab starts with the copy that was stored last.
import { effect, type ReadonlySignal, untracked } from "@preact/signals";

/** The storage of this tab. */
export const THIS_TAB = (): Storage => sessionStorage;
/** The storage that new tabs start with. */
export const NEW_TABS = (): Storage => localStorage;

const PREFIX = "rqchart.";

function read(storage: () => Storage, key: string): unknown {
  try {
    return JSON.parse(storage().getItem(PREFIX + key) ?? "null");
  } catch {
    return null;
  }
}

/** Returns a stored value, or null if there is none or it is invalid. */
export function load<T>(key: string, isValid: (value: unknown) => value is T): T | null {
  return [THIS_TAB, NEW_TABS].map((storage) => read(storage, key)).find(isValid) ?? null;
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

/** Stores a value. Returns false if the browser has no room for it or doesn't allow it. */
export function save(key: string, value: unknown, storages = [THIS_TAB, NEW_TABS]): boolean {
  const json = JSON.stringify(value);
  return storages.every((storage) => write(storage, key, json));
}

/** Deletes everything that was stored. From then on nothing is stored until the page is loaded again. */
export function clearStorage(): void {
  isCleared = true;
  for (const storage of [THIS_TAB(), NEW_TABS()]) {
    for (const key of Object.keys(storage)) if (key.startsWith(PREFIX)) storage.removeItem(key);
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
