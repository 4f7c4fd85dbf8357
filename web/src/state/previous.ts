// The user's earlier work, which a link or another release has replaced. Each tab keeps its own whole, and shares a copy without passwords.
import { computed, signal } from "@preact/signals";
import { forOtherTabs, forThisTab } from "./concealed.ts";
import { draft as openDraft, replaceWork, work } from "./draft.ts";
import { isEqual } from "./json.ts";
import { load, NEW_TABS, save, THIS_TAB } from "./store.ts";
import { type Draft, isBlank, succeeding, type Work } from "./work.ts";
import { areKeyed, fromStored, isStoredWork, type Keyed } from "./work-format.ts";

const MAX_WORKS = 50;

const storedIn = (storage: () => Storage): Keyed[] => load("previous", areKeyed, [storage]) ?? [];
const isSameDraft = (one: Draft, other: Draft): boolean => one.text === other.text && isEqual({ ...one.release }, { ...other.release });

function loadAll(): [key: string, work: Work][] {
  const [own, shared] = [new Map(storedIn(THIS_TAB)), new Map(storedIn(NEW_TABS))];
  return [...new Map([...shared, ...own])].map(([key, stored]) => [key, fromStored(stored)]);
}

/** By their keys, the latest first. */
export const previousWorks = signal(loadAll());
/** The key of the one that is open again, as after going back. */
export const openKey = computed(() => previousWorks.value.find(([, { draft }]) => isSameDraft(draft, openDraft.value))?.[0]);
export const otherWorks = computed(() => previousWorks.value.filter(([key]) => key !== openKey.value));

/** Another tab may have changed the list, so it is read again. */
function update(storage: () => Storage, change: (all: Keyed[]) => Keyed[]): void {
  save("previous", change(storedIn(storage)).slice(0, MAX_WORKS), [storage]);
}

export function discard(key: string): void {
  previousWorks.value = previousWorks.peek().filter(([other]) => other !== key);
  for (const storage of [THIS_TAB, NEW_TABS]) update(storage, (all) => all.filter(([other]) => other !== key));
}

/** Keeps the open work, unless it has nothing of the user. */
export function keepWork(): void {
  const now = work.peek();
  if (now.isLinked || isBlank(now.draft.text)) return;
  const key = openKey.peek() ?? String(Math.random());
  const first = <T>(entry: T, all: readonly (readonly [string, T])[]): [string, T][] => [[key, entry], ...new Map(all.filter(([other]) => other !== key))];
  previousWorks.value = first(now, previousWorks.peek()).slice(0, MAX_WORKS);
  update(THIS_TAB, (all) => first(forThisTab(now), all));
  forOtherTabs(now, load("document", isStoredWork, [NEW_TABS])).then(
    (copy) => previousWorks.peek().some(([other]) => other === key) && update(NEW_TABS, (all) => first(copy, all)),
    // The page reports an engine that has failed.
    () => null,
  );
}

/** Opens an earlier work. The open one takes its place in the list. */
export function restorePrevious(key: string, previous: Work): void {
  discard(key);
  keepWork();
  replaceWork(succeeding(work.peek(), previous));
}
