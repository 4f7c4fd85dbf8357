// The address bar and the browser's history. Each change of the place adds an entry. A change of the values only replaces the link
// of the present entry.
//
// Going back to an earlier tab must not take back the values. So all entries since a link was opened form one stay, and each of
// them gets the stay's latest link when the user returns to it.
import { effect } from "@preact/signals";
import { startsEmpty } from "../state/draft.ts";
import { isText } from "../state/json.ts";
import { targetScenario } from "../state/scenario.ts";
import { load, save, THIS_TAB } from "../state/store.ts";
import type { SettingsTab } from "../state/views.ts";
import { addChoices, type Choices, choices, readChoices } from "./choices.ts";
import { currentEntry, type Entry, keepEntry, reloadedEntry } from "./entry.ts";
import { goTo, type Place, place, queryFor, readPlace } from "./place.ts";

const MAX_STAYS = 10;
const arePairs = (value: unknown): value is [string, string][] =>
  Array.isArray(value) && value.every((pair) => Array.isArray(pair) && isText(pair[1]));
/** The latest link of each stay. */
let latestLinks = new Map(load("links", arePairs) ?? []);
/** Longer links can't be opened, and aren't stored. */
const MAX_STORED = 260_000;

let stay = "";
/** The place that the present entry has. */
let entryPlace = place.peek();
/**
 * Whether the scenario in the address is this tab's own. After a reload the address can be older than the stored scenario, because
 * it follows changes with a delay.
 */
export let hasOwnScenario = false;
/** The choices in the address. They stay there while its link is being opened. */
export let addressChoices = readChoices(location.search);
/** Whether the user has opened the address, and hasn't reloaded it or gone back to it. */
export let isNewEntry = false;

/** Returns the link in the address. Chat programs and mail clients write `%3D` and `%2C` into links; no link contains a `%` itself. */
export const currentLink = (): string => location.hash.replace(/^#/, "").replace(/%3d/gi, "=").replace(/%2c/gi, ",");
/** Returns the address of a link at the present place. */
export const urlOf = (link: string, chosen: Choices): string =>
  location.origin + location.pathname + (link === "" ? queryFor(link) : `${addChoices(queryFor(link), chosen)}#${link}`);

function write(how: "pushState" | "replaceState", link: string): void {
  entryPlace = place.peek();
  const entry: Entry = { stay, place: entryPlace, hasOwnScenario };
  try {
    history[how](entry, "", urlOf(link, addressChoices));
  } catch {
    // A browser may refuse too many changes in a short time. The next one that it accepts has the whole state.
  }
  if (link.length > MAX_STORED) return;
  keepEntry(entry, link);
  if (latestLinks.get(stay) === link) return;
  latestLinks.delete(stay);
  latestLinks = new Map([...latestLinks.set(stay, link)].slice(-MAX_STAYS));
  save("links", [...latestLinks], [THIS_TAB]);
}

/** Writes the link of the present values into the address. */
export function writeLink(link: string): void {
  addressChoices = choices.peek();
  hasOwnScenario ||= targetScenario.peek() === null;
  write("replaceState", link);
}

/** Goes to the place of the present entry. An entry without a state has an address that the user has opened. */
function enter(entry: Entry | null, usualSettings: SettingsTab): void {
  // In an earlier stay, the tab may have the scenario of a later one.
  if (entry?.stay !== stay) hasOwnScenario = stay === "" && entry?.hasOwnScenario === true;
  if (entry?.stay !== stay) addressChoices = readChoices(location.search);
  isNewEntry = entry === null;
  stay = entry?.stay ?? String(Math.random());
  const link = latestLinks.get(stay) ?? currentLink();
  entryPlace = entry?.place ?? readPlace(location.search, link, usualSettings);
  goTo(entryPlace);
  write("replaceState", link);
}

const NARROW = matchMedia("(max-width: 55.99rem)");
const looksSame = (one: Place, other: Place): boolean =>
  one.settings === other.settings && one.result === other.result && one.scenario === other.scenario && (one.half === other.half || !NARROW.matches);

/** Keeps the place and the history in step. `onEntry` is called when the user has gone to another entry. */
export function followHistory(onEntry: () => void): void {
  // Those who begin see the quick start first. Those who have values or a link see all settings.
  enter(currentEntry() ?? reloadedEntry(currentLink()), startsEmpty ? "start" : "form");
  addEventListener("popstate", () => {
    enter(currentEntry(), "form");
    onEntry();
  });
  let wasOpeningScenario = false;
  effect(() => {
    const now = place.value;
    // The scenario of a link is selected when it is loaded, but belongs to the link's entry.
    if (!looksSame(now, entryPlace)) write(wasOpeningScenario && now.result === entryPlace.result ? "replaceState" : "pushState", currentLink());
    wasOpeningScenario = targetScenario.value !== null;
  });
}
