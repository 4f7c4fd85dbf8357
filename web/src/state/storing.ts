// Stores the open work: whole for this tab, and without its passwords for new tabs.
import { computed, signal } from "@preact/signals";
import { checkEarlier, forOtherTabs, forThisTab, releasePasswords } from "./concealed.ts";
import { changedWork, storedWork, work, workId } from "./draft.ts";
import { isObject } from "./json.ts";
import { discard, openKey } from "./previous.ts";
import { load, NEW_TABS, onChange, read, remove, save, THIS_TAB } from "./store.ts";
import type { Draft, Work } from "./work.ts";
import { isStoredWork } from "./work-format.ts";

const hasLink = (value: unknown): value is { link?: string } => isObject(value);
/** The link of the draft, once the address has it. */
export let link = (load("linked", hasLink) ?? storedWork)?.link;
/** The draft that `link` was made for. The link follows changes with a delay. */
let linkedDraft: Draft | null = null;
/** Whether this tab has changes that new tabs should start with. If not, another tab may have stored something newer. */
let hasNewWork = false;

const [isInThisTab, isInNewTabs] = [signal(true), signal(true)];
/** Whether the browser can store the work. */
export const isStored = computed(() => isInThisTab.value && isInNewTabs.value);
/** The work is stored after a pause of this many milliseconds, because storing takes longer than a keystroke. */
const STORE_DELAY = 250;
let storeTimer = 0;

function storeSoon(): void {
  clearTimeout(storeTimer);
  storeTimer = setTimeout(store, STORE_DELAY);
}

async function storeForNewTabs(now: Work, ownLink: string | undefined): Promise<void> {
  // New tabs don't start with the draft of a link, unless the user has changed it.
  if (now.isLinked) return;
  const copy = await forOtherTabs(now, load("document", isStoredWork, [NEW_TABS]));
  isInNewTabs.value = save("document", { ...copy, link: ownLink }, [NEW_TABS]);
}

/** This tab has the key while its copy for new tabs waits for the engine, so that a reload doesn't lose the copy. */
const COPYING = "copying";
let lastCopy: Promise<void> = Promise.resolve();

async function copyForNewTabs(now: Work, ownLink: string | undefined): Promise<void> {
  save(COPYING, true, [THIS_TAB]);
  // The page reports an engine that has failed.
  const copy = lastCopy.then(async () => storeForNewTabs(now, ownLink)).catch(() => undefined);
  lastCopy = copy;
  await copy;
  if (lastCopy === copy) remove([COPYING], THIS_TAB);
}

function store(): void {
  clearTimeout(storeTimer);
  storeTimer = 0;
  const now = work.peek();
  // A new tab may only use the link if it was made for exactly this draft.
  const ownLink = linkedDraft === now.draft ? link : undefined;
  save("linked", { link }, [THIS_TAB]);
  isInThisTab.value = save("document", { ...forThisTab(now), link: ownLink }, [THIS_TAB]);
  if (hasNewWork) void copyForNewTabs(now, ownLink);
  hasNewWork &&= ownLink === undefined;
}

/** Records that the address has the link of a draft. */
export function setLink(to: string, of: Draft): void {
  [link, linkedDraft] = [to, of];
  storeSoon();
}

/** Records that the user has the passwords of the work in a file. */
export function markDownloaded(): void {
  if (!work.peek().isEarlier) return;
  releasePasswords(work.peek());
  const copy = openKey.peek();
  if (copy !== undefined) discard(copy);
  hasNewWork = true;
  store();
}

const checkOpenWork = (): void => void checkEarlier(work.peek()).catch(() => null);

export function followWork(): void {
  checkOpenWork();
  if (read(THIS_TAB, COPYING) === true) void copyForNewTabs(work.peek(), storedWork?.link);
  onChange(workId, checkOpenWork);
  onChange(work, storeSoon);
  onChange(changedWork, (changed) => {
    hasNewWork = changed !== null;
  });
  for (const event of ["pagehide", "visibilitychange"]) {
    addEventListener(event, () => {
      if (storeTimer !== 0) store();
    });
  }
}
