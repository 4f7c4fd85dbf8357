// The state of the present entry in the browser's history.
//
// If the page writes its address while a reload waits for the server, Chromium loads the earlier address without any state. That looks
// like a link which the user has opened, and would replace the draft. So the tab's storage has a copy of the state.
import { areTexts, isObject, isText } from "../state/json.ts";
import { load, save, THIS_TAB } from "../state/store.ts";
import { isPlace, type Place } from "./place.ts";

export interface Entry {
  readonly stay: string;
  readonly place: Place;
  readonly hasOwnScenario: boolean;
}
const isEntry = (value: unknown): value is Entry => isObject(value) && isText(value["stay"]) && isPlace(value["place"]);

interface Copy {
  readonly entry: Entry;
  /** The last links of its stay. A reload has one of them. */
  readonly links: readonly string[];
}
const isCopy = (value: unknown): value is Copy => isObject(value) && isEntry(value["entry"]) && areTexts(value["links"]);

const MAX_LINKS = 10;
let copy = load("entry", isCopy);

/** Stores a copy of the state that was written with a link. */
export function keepEntry(entry: Entry, link: string): void {
  const earlier = copy?.entry.stay === entry.stay ? copy.links.filter((other) => other !== link) : [];
  copy = { entry, links: [...earlier, link].slice(-MAX_LINKS) };
  save("entry", copy, [THIS_TAB]);
}

/** Returns null for an address that the user has opened. */
export const currentEntry = (): Entry | null => (isEntry(history.state) ? history.state : null);

/** Returns the state that a reload has lost. A link of another stay is new: the user has reloaded it before the page could open it. */
export function reloadedEntry(link: string): Entry | null {
  const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  return navigation?.type === "reload" && copy?.links.includes(link) === true ? copy.entry : null;
}
