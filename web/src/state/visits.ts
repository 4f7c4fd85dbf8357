// Drafts that were open under earlier addresses. Going back to such an address restores the draft with its comments and secrets,
// which links don't contain.
import { signal } from "@preact/signals";
import { type Context, isContext, NO_DATA } from "./context.ts";
import { context, type Draft, draft, isBlank, isDraft, isLinked, isText, link, NEW_CLUSTER, replaceDraft, setLink } from "./draft.ts";
import { isObject } from "./json.ts";
import { load, save, THIS_TAB } from "./store.ts";

interface Visit {
  readonly link: string;
  readonly document: Draft;
  /** Whether the draft was a link's and unchanged. */
  readonly isLinked: boolean;
  /** Absent if an earlier version of the page has stored the visit. */
  readonly context?: unknown;
}
const areVisits = (value: unknown): value is Visit[] =>
  Array.isArray(value) && value.every((visit) => isObject(visit) && isText(visit["link"]) && isDraft(visit["document"]));

const MAX_VISITS = 10;
/** Longer texts aren't stored a second time. */
export const MAX_COPY = 200_000;

let visits = load("left", areVisits) ?? [];
/** The user's last draft that a link has replaced. */
export const replacedDraft = signal(load("earlier", isDraft));

function remember(before: Draft): void {
  const address = link ?? "";
  visits = [{ link: address, document: before, isLinked, context: context.peek() }, ...visits.filter((visit) => visit.link !== address).slice(0, MAX_VISITS - 1)];
  save("left", visits.filter((visit) => visit.document.text.length < MAX_COPY), [THIS_TAB]);
}

const contextOf = (visit: Visit | undefined): Partial<Context> => (isContext(visit?.context) ? visit.context : { data: NO_DATA });

function replace(to: Draft, address: string, options: { isFromLink: boolean; isOld?: boolean; context: Partial<Context> }): void {
  const before = draft.peek();
  remember(before);
  if (!isBlank(before.text) && before.text !== to.text && !isLinked) {
    replacedDraft.value = before;
    save("earlier", before);
  }
  setLink(address, to);
  replaceDraft(to, options);
}

/** Opens the draft of a link. `source` is the kind of database that it brings in. */
export const openLinked = (linked: Draft, address: string, source = NO_DATA.source, omitted?: Context["omitted"]): void =>
  replace(linked, address, { isFromLink: true, context: { data: { ...NO_DATA, source }, omitted } });

/** Restores the draft that was open under a link. Returns false if there was none. */
export function restoreVisit(address: string): boolean {
  const visit = visits.find((one) => one.link === address);
  if (visit === undefined) return false;
  replace(visit.document, address, { isFromLink: visit.isLinked, context: contextOf(visit) });
  return true;
}

/** Replaces an unchanged draft of a link by the user's own last draft. Returns false if the user's own draft is open. */
export function restoreOwn(): boolean {
  if (!isLinked) return false;
  const own = visits.find((visit) => !visit.isLinked);
  // Another tab may have newer work.
  replace(own?.document ?? replacedDraft.peek() ?? NEW_CLUSTER, own?.link ?? "", { isFromLink: false, isOld: true, context: contextOf(own) });
  return true;
}
