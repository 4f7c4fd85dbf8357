// The page's state: a release and the text of its values.yaml. The form, the editor and links all change this one draft.
import { computed, signal } from "@preact/signals";
import type { Json, OwnChart, ReleaseTarget } from "../engine/types.ts";
import { charts, hostedChart } from "./charts.ts";
import { type Context, isContext, isData, NO_DATA } from "./context.ts";
import { addChange, type History, newHistory, redo as redoIn, undo as undoIn } from "./history.ts";
import { isObject, valueAt } from "./json.ts";
import { load, NEW_TABS, save, THIS_TAB } from "./store.ts";

export interface Draft {
  readonly release: ReleaseTarget;
  readonly text: string;
}

/**
 * The draft that the page begins with. With the parallel formation a dead node doesn't hold up the other pods. It can't be changed in
 * place, so it isn't the chart's default. about.json has the preview of this draft.
 */
export const NEW_CLUSTER: Draft = { release: { name: "rqlite", namespace: "default" }, text: "formation: parallel\n" };
/** Whether a text of values has no work of the user. */
export const isBlank = (values: string): boolean => values.trim() === "" || values === NEW_CLUSTER.text;

/** Returns the name of a chart's new release. It must leave room for the names of the objects, and rqlited refuses one that begins like a URL. */
export function releaseNameFor(chart: OwnChart | null): string {
  const name = chart?.name.toLowerCase().replace(/[._]/g, "-") ?? "";
  return /^(?!http)[a-z]([a-z\d-]{0,28}[a-z\d])?$/.test(name) ? name : NEW_CLUSTER.release.name;
}

/** Returns a draft for another chart. The page doesn't propose a formation if the chart has one. */
export function withChart({ release: target, text: values }: Draft, chart: OwnChart, isUnnamed: boolean): Draft {
  const name = isUnnamed ? releaseNameFor(chart) : target.name;
  const isOverruled = values === NEW_CLUSTER.text && valueAt(chart.values, "/formation") !== undefined;
  return { release: { ...target, name, chart: chart.id }, text: isOverruled ? "" : values };
}

export const isText = (value: unknown): value is string => typeof value === "string";
export const areTexts = (value: unknown): value is string[] => Array.isArray(value) && value.every(isText);
const isOptionalText = (value: Json | undefined): boolean => value === undefined || isText(value);

export function isDraft(value: unknown): value is Draft {
  if (!isObject(value) || !isText(value["text"]) || !isObject(value["release"])) return false;
  const { name, namespace, kubeVersion, apiVersions, chart } = value["release"];
  const areVersionsValid = apiVersions === undefined || areTexts(apiVersions);
  return isText(name) && isText(namespace) && isOptionalText(kubeVersion) && isOptionalText(chart) && areVersionsValid;
}

/** How the draft relates to the link in the address. */
interface LinkState {
  /** The link of the draft, once the address has it. */
  readonly link?: string;
  /** Whether the draft is a link's and unchanged: then it isn't the user's own work. */
  readonly isLinked?: boolean;
}
const isLinkState = (value: unknown): value is LinkState => isObject(value);

interface Snapshot {
  readonly draft: Draft;
  readonly context: Context;
}

const stored: Draft & LinkState = load("document", isDraft) ?? NEW_CLUSTER;
// Earlier versions of the page have stored only the answers about the data.
const storedContext = load("context", isContext) ?? { data: load("data", isData) ?? NO_DATA, import: null };
const history = signal(newHistory<Snapshot>({ draft: { release: stored.release, text: stored.text }, context: storedContext }));
const present = computed(() => history.value.present.draft);
/** The other version of the hosted chart that the draft was made for. The page doesn't have it, so the draft gets the hosted one. */
export const outdatedChart = computed(() => {
  const [id, hosted] = [present.value.release.chart, hostedChart.value];
  return id !== undefined && hosted !== null && id.startsWith(`${hosted.name}@`) && !charts.value.has(id) ? id : null;
});
export const draft = computed(() => {
  const [now, hosted] = [present.value, hostedChart.value];
  if (hosted !== null && outdatedChart.value !== null) return { ...now, release: { ...now.release, chart: hosted.id } };
  if (hosted === null || now.release.chart !== undefined) return now;
  // A link or a stored draft has a release of its own, and keeps its name.
  return withChart(now, hosted, now.release === NEW_CLUSTER.release);
});
/** Identifies the last undo step. */
export const undoStep = computed(() => history.value.past.at(-1));
export const context = computed(() => history.value.present.context);
export const text = computed(() => draft.value.text);
export const release = computed(() => draft.value.release);
export const canUndo = computed(() => history.value.past.length > 0);
export const canRedo = computed(() => history.value.future.length > 0);

export let { link, isLinked = false }: LinkState = load("linked", isLinkState) ?? stored;
/** The draft that `link` was made for. The link follows changes with a delay. */
let linkedDraft: Draft | null = null;
/** Whether this tab has changes that new tabs should start with. If not, another tab may have stored something newer. */
let hasNewWork = false;

/** Whether the browser can store the draft. */
export const isStored = signal(true);
/** The draft is stored after a pause of this many milliseconds, because storing takes longer than a keystroke. */
const STORE_DELAY = 250;
let storeTimer = 0;

function storeSoon(): void {
  clearTimeout(storeTimer);
  storeTimer = setTimeout(store, STORE_DELAY);
}

function store(): void {
  clearTimeout(storeTimer);
  storeTimer = 0;
  const now = draft.peek();
  save("linked", { link, isLinked }, [THIS_TAB]);
  // New tabs don't start with the draft of a link, unless the user has changed it.
  const storages = hasNewWork && !isLinked ? [THIS_TAB, NEW_TABS] : [THIS_TAB];
  // A new tab may only use the link if it was made for exactly this draft.
  isStored.value = save("document", { ...now, link: linkedDraft === now ? link : undefined }, storages);
  save("context", context.peek(), storages);
  hasNewWork &&= linkedDraft !== now;
}

for (const event of ["pagehide", "visibilitychange"]) {
  addEventListener(event, () => {
    if (storeTimer !== 0) store();
  });
}

/** Records that the address has the link of a draft. */
export function setLink(to: string, of: Draft): void {
  [link, linkedDraft] = [to, of];
  storeSoon();
}

function setHistory(to: History<Snapshot>): void {
  history.value = to;
  hasNewWork = true;
  storeSoon();
}

interface ChangeOptions {
  /** The field that was typed in. Typing on in the same field is one undo step. */
  field?: string;
  /** When the user has made the change. Waiting for the engine isn't a pause that ends an undo step. */
  time?: number;
  /** Whether the draft comes from a link. */
  isFromLink?: boolean;
  /** Whether other tabs may have newer work. */
  isOld?: boolean;
  /** The parts of the context that change in the same undo step. */
  context?: Partial<Context>;
}

/** Changes the draft. */
export function setDraft(to: Draft, { field = "", time = Date.now(), isFromLink = false, isOld = false, context: parts }: ChangeOptions = {}): void {
  const [now, before] = [draft.peek(), context.peek()];
  const after = { ...before, ...parts };
  const isSameDraft = to.text === now.text && to.release === now.release;
  if (isSameDraft && (Object.keys(after) as (keyof Context)[]).every((part) => after[part] === before[part])) return;
  isLinked = isFromLink;
  setHistory(addChange(history.peek(), { draft: isSameDraft ? now : to, context: after }, field, time));
  if (isOld) hasNewWork = false;
}

export const isAccepted = (doubt: string): boolean => context.value.accepted?.includes(doubt) === true;

/** Records that the values are right, so that the page doesn't ask again. */
export const accept = (doubt: string): void => setDraft(draft.peek(), { context: { accepted: [...(context.peek().accepted ?? []), doubt] } });

/** Increases when other values replace the draft: those of a file, a link, an example or a cluster. */
export const replacements = signal(0);

export function replaceDraft(to: Partial<Draft>, options: ChangeOptions = {}): void {
  setDraft({ ...draft.peek(), ...to }, { ...options, context: { import: null, omitted: undefined, ...options.context } });
  replacements.value = replacements.peek() + 1;
}

const setText = (to: string, field: string): void => setDraft({ ...draft.peek(), text: to }, { field });

/** Takes over what the user types in the text. Consecutive characters are one undo step, and so are consecutive deletions. */
export function typeText(to: string): void {
  const added = to.length - text.peek().length;
  setText(to, added === 1 ? "typed" : added === -1 ? "erased" : "");
}

/** Changes fields of the release. `undefined` removes a field. */
export function setRelease(fields: { [K in keyof ReleaseTarget]?: ReleaseTarget[K] | undefined }, field: string): void {
  // JSON leaves out undefined fields, and the release is only ever used as JSON.
  setDraft({ ...draft.peek(), release: { ...release.peek(), ...fields } as ReleaseTarget }, { field });
}

/** Whether the page was opened without values and without a link. */
export const startsEmpty = isBlank(text.peek()) && location.hash === "";
/** Whether the address has a link that isn't open yet. Until then the draft isn't what the user came for. */
export const isOpeningLink = signal(location.hash !== "");

/** Increases when fields must show the draft again instead of what was typed: after undo, redo and failed edits. */
export const fieldResets = signal(0);

function restore(to: History<Snapshot>): void {
  // Without a step to undo, a link's draft stays a link's draft.
  if (to === history.peek()) return;
  isLinked = false;
  setHistory(to);
  fieldResets.value += 1;
}
export const undo = (): void => restore(undoIn(history.peek()));
export const redo = (): void => restore(redoIn(history.peek()));
