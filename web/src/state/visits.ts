// The work that was open under earlier addresses. Going back to such an address restores it with its comments and secrets,
// which links don't contain.
import { forThisTab } from "./concealed.ts";
import { replaceWork, work } from "./draft.ts";
import { keepWork, previousWorks } from "./previous.ts";
import { load, save, THIS_TAB } from "./store.ts";
import { link, setLink } from "./storing.ts";
import { firstWork, succeeding, type Work } from "./work.ts";
import { areKeyed, fromStored, MAX_COPY } from "./work-format.ts";

const MAX_VISITS = 10;

/** By their links, the latest first. */
let visits = (load("visits", areKeyed) ?? []).map(([address, stored]) => [address, fromStored(stored)] as const);

function replace(to: Work, address: string, options: { isOld?: boolean } = {}): void {
  const left = link ?? "";
  visits = [[left, work.peek()] as const, ...visits.filter(([other]) => other !== left)].slice(0, MAX_VISITS);
  const stored = visits.filter(([, { draft }]) => draft.text.length < MAX_COPY).map(([other, one]) => [other, forThisTab(one)]);
  save("visits", stored, [THIS_TAB]);
  keepWork();
  setLink(address, to.draft);
  replaceWork(succeeding(work.peek(), to), options);
}

export const openLinked = (linked: Work, address: string): void => replace({ ...linked, isLinked: true }, address);

/** Restores the work that was open under a link. Returns false if there was none. */
export function restoreVisit(address: string): boolean {
  const [, visited] = visits.find(([other]) => other === address) ?? [];
  if (visited !== undefined) replace(visited, address);
  return visited !== undefined;
}

/** Replaces the unchanged work of a link by the user's own last work. Returns false if the user's own work is open. */
export function restoreOwn(): boolean {
  if (!work.peek().isLinked) return false;
  const [address = "", own = previousWorks.peek()[0]?.[1] ?? firstWork()] = visits.find(([, { isLinked }]) => !isLinked) ?? [];
  // Another tab may have newer work.
  replace(own, address, { isOld: true });
  return true;
}
