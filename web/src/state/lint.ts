// What `rqchart lint` adds to a preview, and the chart's notes. It simulates each single fault, so it runs when the user pauses.
import { batch, computed, effect, signal } from "@preact/signals";
import { unlessSuperseded } from "../engine/errors.ts";
import type { Finding, Workload } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { lintOf } from "./answers.ts";
import { isAccepted } from "./draft.ts";
import { type Doubt, findDoubts, type ReadEntrance, readEntrances } from "./entrances.ts";
import { dotted, reuse } from "./json.ts";
import { afterPause } from "./pause.ts";
import { checkedDraft, files, findings, isOutdated, lintFindings, values } from "./results.ts";
import type { Draft } from "./work.ts";

export const notes = signal<string | null>(null);
export const entrances = signal<readonly ReadEntrance[]>([]);
const doubts = signal<readonly Doubt[]>([]);

/** The message or the hint of such a warning has the value. */
function doubtAbout(finding: Finding): Doubt {
  const { path, message, hint } = finding;
  return { id: JSON.stringify([path, message, hint]), question: TEXT.checks.areYouSure(dotted(path), message), path, finding };
}

export const openDoubts = computed(() => {
  if (isOutdated.value) return [];
  const warned = findings.value.filter(({ blocker }) => blocker === "probable").map(doubtAbout);
  // A rule knows the node ports of the database, too.
  const others = doubts.value.filter(({ path }) => path === "" || warned.every((doubt) => doubt.path !== path));
  return [...warned, ...others].filter(({ id }) => !isAccepted(id));
});
/** Those of the application. */
export const workloads = signal<readonly Workload[]>([]);
export const databaseEntrances = computed(() => entrances.value.filter(({ leadsToDatabase }) => leadsToDatabase));

const lastLint = signal<{ draft: Draft; hasFailed: boolean } | null>(null);
/** Until it is done, the draft may have an object that Kubernetes refuses, or that exposes the database. */
export const lintState = computed(() => (lastLint.value?.draft !== checkedDraft.value ? "pending" : lastLint.value.hasFailed ? "failed" : "done"));

async function inspect(now: Draft) {
  const [rendered, own] = [files.peek(), values.peek()];
  const linted = await lintOf(now);
  const read = await readEntrances(linted.entrances, rendered);
  return { ...linted, entrances: read, doubts: checkedDraft.peek() === now ? await findDoubts(read, now, own) : [] };
}

export async function lint(now: Draft): Promise<void> {
  // The tab Simulate reports why the second worker can't be started. The other findings don't depend on it.
  const linted = await unlessSuperseded(inspect(now)).catch(() => "failed" as const);
  if (linted === null || checkedDraft.peek() !== now) return;
  batch(() => {
    lastLint.value = { draft: now, hasFailed: linted === "failed" };
    if (linted === "failed") return;
    lintFindings.value = reuse(lintFindings.value, linted.findings);
    entrances.value = reuse(entrances.value, linted.entrances);
    doubts.value = reuse(doubts.value, linted.doubts);
    workloads.value = reuse(workloads.value, linted.workloads);
    notes.value = linted.notes;
  });
}

export function followLint(): void {
  effect(() => {
    const now = checkedDraft.value;
    // Errors remove the findings, so a draft that undo brings back needs them again.
    if (isOutdated.value) lastLint.value = null;
    return now === null || isOutdated.value ? undefined : afterPause(() => void lint(now), { isLong: true });
  });
}
