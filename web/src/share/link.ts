// The link in the address bar. It contains the release, the values and, where the user has one, a scenario. All of it follows
// the #, which browsers don't send to servers. The engine reads and writes links.
import { effect, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import { engineState } from "../engine/status.ts";
import type { Opened } from "../engine/types.ts";
import { areChartsLoaded } from "../state/charts.ts";
import { data, setData, source } from "../state/data.ts";
import { draft, isOpeningLink } from "../state/draft.ts";
import { isRunning } from "../state/existing.ts";
import { notify } from "../state/notice.ts";
import { missingValues, omittedIn } from "../state/omitted.ts";
import { targetScenario } from "../state/scenario.ts";
import { link as draftLink, setLink } from "../state/storing.ts";
import { chosenTool } from "../state/tool.ts";
import { dialog } from "../state/views.ts";
import { openLinked, restoreOwn, restoreVisit } from "../state/visits.ts";
import { type Cluster, type Draft, isBlank, NEW_CLUSTER, newWork, NO_CLUSTER, NO_DATA, type Work } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { addressChoices, currentLink, followHistory, isNewEntry, writeLink } from "./address.ts";
import { choices } from "./choices.ts";
import { SCENARIO_PART } from "./place.ts";

/** Why the link in the address can't be opened. */
export const linkError = signal<string | null>(null);
/** The part of the link that contains the user's scenario; empty if there is none. */
export const scenarioPart = signal("");
/** The draft that is open while the address has a link that isn't open yet or can't be opened. The link stays until this changes. */
let draftBesideLink: Draft | null = null;

/** The address follows changes after a pause of this many milliseconds. */
const DELAY = 300;
/** Browsers and chat programs cut off longer links. */
export const MAX_LENGTH = 30_000;
const SERIES = Symbol("address");

/** The link that the page has opened or written last. Browsers change the address before they send `popstate`. */
let knownHash = currentLink();

/** Opens the link that the page was loaded with, and from then on keeps the draft and the address in step. */
export function followAddress(): void {
  followHistory(() => {
    const hash = currentLink();
    if (hash === knownHash) return;
    void openAddress(hash).then(() => {
      // The user's own draft is open again, so the address needs its link.
      if (hash === "") updateAddress(draft.peek(), scenarioPart.peek());
    });
  });
  let isStarted = false;
  effect(() => {
    if (engineState.value !== "ready" || !areChartsLoaded.value || isStarted) return;
    isStarted = true;
    void openAddress(currentLink()).finally(followDraft);
  });
}

/** Opens what the address stands for. Without a link that is the user's own draft. */
async function openAddress(hash: string): Promise<void> {
  knownHash = hash;
  isOpeningLink.value = true;
  try {
    await openHash(hash);
    if (isNewEntry && hash !== "" && currentLink() === hash && linkError.peek() === null) takeChoices();
  } finally {
    // The user may have left the address meanwhile.
    if (currentLink() === hash) isOpeningLink.value = false;
  }
}

/** Takes over the choices in the address, also if the page had its values already. */
function takeChoices(): void {
  const { data: kind, tool } = addressChoices;
  if (tool !== undefined) chosenTool.value = tool;
  if (kind !== undefined && kind !== data.peek().source) setData({ source: kind });
}

async function openHash(hash: string): Promise<void> {
  draftBesideLink = linkError.value = null;
  if (hash === "") {
    if (restoreOwn()) notify(TEXT.share.returned, draft.peek());
    return;
  }
  const [values = "", scenario] = hash.split(SCENARIO_PART);
  if (scenario !== undefined) {
    scenarioPart.value = SCENARIO_PART + scenario;
    targetScenario.value = hash;
  }
  // The draft already has this link. Opening it again would lose the comments and secrets.
  if (values === draftLink) return;
  draftBesideLink = draft.peek();
  try {
    await openLink(hash, values);
  } catch (error) {
    if (currentLink() === hash) linkError.value = messageOf(error);
  }
}

function workOf(opened: Opened): Work {
  const { release, text, values, running } = opened;
  const { chart } = release;
  const cluster: Cluster = running ? { kind: "applied", release, values, chart, isExact: false } : NO_CLUSTER;
  return newWork({ release, text }, { kind: "link", release, chart }, { cluster, omitted: omittedIn(opened), data: { ...NO_DATA, source: addressChoices.data ?? NO_DATA.source } });
}

async function openLink(hash: string, values: string): Promise<void> {
  const hadValues = !isBlank(draft.peek().text);
  if (!restoreVisit(values)) {
    const opened = await ask("open", { link: values });
    // The user has left the address meanwhile.
    if (currentLink() !== hash) return;
    openLinked(workOf(opened), values);
    if (opened.omitted.length > 0) dialog.value = "secrets";
  }
  if (hadValues) notify(TEXT.share.opened, draft.peek());
}

/** Makes the link of a draft, and writes it into the address if the draft is still open. */
function updateAddress(of: Draft, scenario: string, running = isRunning.peek()): void {
  const missing = missingValues.peek();
  ask("share", { ...of, running, missing }, SERIES).then(
    ({ link: values }) => {
      const link = values + scenario;
      const isTooLong = link.length > MAX_LENGTH;
      if (of === draftBesideLink || of !== draft.peek() || currentLink() !== knownHash) return;
      draftBesideLink = null;
      setLink(isTooLong ? "" : values, of);
      const isDefault = of.text === NEW_CLUSTER.text && of.release === NEW_CLUSTER.release && scenario === "" && source.peek() === null;
      writeLink(isTooLong || isDefault ? "" : link);
      knownHash = currentLink();
    },
    // The dialog Share says why there is no link.
    () => null,
  );
}

function followDraft(): void {
  effect(() => {
    const [now, scenario, running] = [draft.value, scenarioPart.value, isRunning.value];
    void [choices.value, missingValues.value]; // they are in the address, too
    const timer = setTimeout(() => updateAddress(now, scenario, running), DELAY);
    return () => clearTimeout(timer);
  });
}
