// Simulates the selected scenario with the present values, while the tab Simulate is open.
import { batch, computed, effect, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Json, Played, Trace } from "../engine/types.ts";
import { reuse } from "../state/json.ts";
import { afterPause } from "../state/pause.ts";
import { renderedDraft } from "../state/results.ts";
import { simulatorOf } from "../state/answers.ts";
import type { Draft } from "../state/work.ts";
import { builtIn, selectedText } from "./scenarios.ts";

/** With the same seed a scenario always has the same result. */
export const SEED = 1;
const SERIES = Symbol("play");

/** Whether the tab is open. */
export const isOpen = signal(false);
/** The result of the latest run, which may be errors in the scenario. */
export const result = signal<Played | null>(null);
/** What happened in the latest run without errors in the scenario. */
export const trace = signal<Trace | null>(null);
/** Whether that is an earlier run, because the scenario now has errors. */
export const isTraceOutdated = computed(() => trace.value !== null && (result.value?.findings.length ?? 0) > 0);
/** Why there is no result. */
export const failure = signal<string | null>(null);

/** The simulator's input: the cluster that the values describe. */
const simulator = signal<Json>(null);
let simulatedDraft: Draft | null = null;

let last: { simulator: Json; text: string; answer: Promise<Played> } | null = null;
/** Simulates a scenario. A second call for the same one returns the same answer. */
export async function simulate(text: string): Promise<Played> {
  const input = simulator.peek();
  if (last?.simulator !== input || last.text !== text) {
    last = { simulator: input, text, answer: ask("play", { simulator: input, text, seed: SEED }, SERIES) };
  }
  return last.answer;
}

export function fail(error: unknown): void {
  last = null;
  failure.value = messageOf(error) ?? failure.value;
}

effect(() => {
  const now = renderedDraft.value;
  if (!isOpen.value || now === null || now === simulatedDraft) return undefined;
  return afterPause(() => {
    simulatorOf(now).then((answer) => {
      if (now !== renderedDraft.peek()) return;
      simulatedDraft = now;
      if (answer !== null) simulator.value = reuse(simulator.value, answer);
    }, fail);
  });
});

effect(() => {
  if (simulator.value === null || !isOpen.value) return;
  ask("scenarios", { simulator: simulator.value }).then((answer) => {
    builtIn.value = reuse(builtIn.value, answer);
  }, fail);
});

let latestRun: Promise<void> = Promise.resolve();
/** Resolves when the latest run has ended. */
export const whenRunEnds = (): Promise<void> => latestRun;

effect(() => {
  const text = selectedText.value;
  if (simulator.value === null || text === null || !isOpen.value) return;
  latestRun = simulate(text).then((answer) => {
    batch(() => {
      failure.value = null;
      result.value = answer;
      if (answer.trace !== null) trace.value = answer.trace;
    });
  }, fail);
});
