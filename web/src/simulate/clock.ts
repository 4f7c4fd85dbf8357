// The moment of the run that is shown. It moves while the run plays.
import { computed, effect, signal } from "@preact/signals";
import type { State } from "../engine/types.ts";
import { selectionCount } from "../state/scenario.ts";
import { isTraceOutdated, trace } from "./run.ts";

/** The end of the timeline, in milliseconds. It leaves time after the last event, in which the user can add a step. */
export const end = computed(() => Math.max(20_000, (trace.value?.lasts ?? 0) + 5_000));
/** The beginning of the timeline. The scenario begins at 0; before that, the timeline shows the cluster as it was. */
export const BEGINNING = -2_000;
/** The shown moment. */
export const now = signal(BEGINNING);
export const speed = signal(5);
export const isPlaying = signal(false);

/** Returns the index of the last of some sorted times that isn't later than `time`, or -1. */
function lastIndexUntil(times: readonly number[], time: number): number {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((times[middle] ?? 0) <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** The state of the cluster after each change, and before the first one. */
export const states = computed<readonly State[]>(() =>
  trace.value === null ? [] : [{ ...trace.value.before, from: BEGINNING }, ...trace.value.states],
);
const stateTimes = computed(() => states.value.map((state) => state.from));
/** The state of the cluster at the shown moment. */
export const currentState = computed<State | null>(() => states.value[Math.max(0, lastIndexUntil(stateTimes.value, now.value))] ?? null);
const eventTimes = computed(() => (trace.value?.events ?? []).map((event) => event.at));
/** The index of the last event until the shown moment, or -1. */
export const currentEvent = computed(() => lastIndexUntil(eventTimes.value, now.value));

/** The longest time that counts between two frames, in milliseconds. A hidden tab has no frames, maybe for hours. */
const MAX_FRAME = 100;
const prefersNoMotion = matchMedia("(prefers-reduced-motion: reduce)");
let frame = 0;
/** How far the run has played. Without motion the shown moment stays behind it, at the last event. */
let position = 0;

export function play(): void {
  if (now.peek() >= end.peek()) now.value = BEGINNING;
  position = now.peek();
  isPlaying.value = true;
  let lastFrame = performance.now();
  const tick = (time: number): void => {
    // The first frame can have begun before `play` was called.
    position += Math.min(Math.max(time - lastFrame, 0), MAX_FRAME) * speed.peek();
    lastFrame = time;
    if (position >= end.peek()) {
      now.value = end.peek();
      isPlaying.value = false;
      return;
    }
    const times = eventTimes.peek();
    now.value = prefersNoMotion.matches ? Math.max(now.peek(), times[lastIndexUntil(times, position)] ?? BEGINNING) : position;
    frame = requestAnimationFrame(tick);
  };
  frame = requestAnimationFrame(tick);
}

export function pause(): void {
  cancelAnimationFrame(frame);
  isPlaying.value = false;
}

/** Shows another moment. */
export function seek(time: number): void {
  position = Math.max(BEGINNING, Math.min(end.peek(), time));
  now.value = position;
}

/** Shows the next or the previous event. */
export function seekEvent(by: -1 | 1): void {
  pause();
  const times = [BEGINNING, ...eventTimes.peek(), end.peek()];
  const next = by === 1 ? times.find((time) => time > now.peek()) : times.findLast((time) => time < now.peek());
  if (next !== undefined) seek(next);
}

// A newly selected scenario starts at its beginning.
effect(() => {
  void selectionCount.value;
  pause();
  seek(BEGINNING);
});
// A new run can be shorter.
effect(() => {
  if (now.peek() > end.value) now.value = end.value;
});
effect(() => {
  if (isTraceOutdated.value) pause();
});
