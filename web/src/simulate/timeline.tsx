// The timeline: who leads, and whether writes and reads work. A slider selects the shown moment.
import { useMemo } from "preact/hooks";
import type { Event, State } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { seconds } from "../text/words.ts";
import { BEGINNING, currentState, end, isPlaying, now, pause, play, seek, seekEvent, speed, states } from "./clock.ts";
import { isTraceOutdated, trace } from "./run.ts";

const SPEEDS = [1, 5, 20, 100];
const LANE_HEIGHT = 22;
const SCALE_HEIGHT = 18;
/** Possible intervals of the time scale, in seconds. The first one with at most `MAX_TICKS` is used. */
const INTERVALS = [5, 10, 20, 60, 120, 300, 600, 1800];
const MAX_TICKS = 6;
/** How many colours there are for leaders. */
const COLOURS = 8;

/** The lanes, each with a function that returns its value in a state. An empty value isn't drawn. */
const LANES: Record<keyof typeof TEXT.simulate.lanes, (state: State) => string> = {
  leader: ({ leader }) => leader ?? "",
  quorum: ({ quorum }) => (quorum ? "yes" : ""),
  writes: ({ writes }) => (writes ? "yes" : ""),
  reads: ({ reads }) => (reads ? "yes" : ""),
};

interface Segment {
  from: number;
  to: number;
  value: string;
}

/** Returns the periods during which a lane has the same value. */
function segmentsOf(all: readonly State[], until: number, valueOf: (state: State) => string): Segment[] {
  const segments: Segment[] = [];
  for (const state of all) {
    const value = valueOf(state);
    const last = segments.at(-1);
    if (last?.value === value) continue;
    if (last !== undefined) last.to = state.from;
    segments.push({ from: state.from, to: until, value });
  }
  return segments.filter((segment) => segment.value !== "");
}

export function Timeline() {
  const run = trace.value;
  if (run === null) return null;
  return (
    <section class="timeline" aria-label={TEXT.simulate.timeline}>
      <Controls />
      <div class="lanes">
        <ul>
          {Object.values(TEXT.simulate.lanes).map((title) => (
            <li key={title}>{title}</li>
          ))}
        </ul>
        <div class="tracks">
          <Tracks all={states.value} events={run.events} until={end.value} />
          <TimeSlider />
        </div>
      </div>
    </section>
  );
}

function Controls() {
  return (
    <div class="transport">
      <button type="button" class="main" disabled={isTraceOutdated.value} onClick={() => (isPlaying.value ? pause() : play())}>
        {isPlaying.value ? TEXT.simulate.pause : TEXT.simulate.play}
      </button>
      <button type="button" class="icon" aria-label={TEXT.simulate.restart} title={TEXT.simulate.restart} onClick={() => seek(BEGINNING)}>
        «
      </button>
      <button type="button" class="icon" aria-label={TEXT.simulate.previousEvent} title={TEXT.simulate.previousEvent} onClick={() => seekEvent(-1)}>
        ‹
      </button>
      <button type="button" class="icon" aria-label={TEXT.simulate.nextEvent} title={TEXT.simulate.nextEvent} onClick={() => seekEvent(1)}>
        ›
      </button>
      <label>
        {TEXT.simulate.speed}{" "}
        <select
          value={String(speed.value)}
          onChange={(event) => {
            speed.value = Number(event.currentTarget.value);
          }}
        >
          {SPEEDS.map((factor) => (
            <option key={factor} value={String(factor)}>
              {TEXT.simulate.speeds(factor)}
            </option>
          ))}
        </select>
      </label>
      <Clock />
    </div>
  );
}

function Clock() {
  return <output class="clock">{seconds(now.value)}</output>;
}

/** A slider that covers all lanes. */
function TimeSlider() {
  return (
    <input
      type="range"
      min={BEGINNING}
      max={end.value}
      step={100}
      value={now.value}
      aria-label={TEXT.simulate.time}
      aria-valuetext={TEXT.simulate.moment(now.value, currentState.value?.leader ?? null, currentState.value?.writes ?? false)}
      onInput={(event) => {
        pause();
        seek(Number(event.currentTarget.value));
      }}
    />
  );
}

interface TracksProps {
  all: readonly State[];
  events: readonly Event[];
  until: number;
}

function Tracks({ all, events, until }: TracksProps) {
  return useMemo(() => {
    const length = until - BEGINNING;
    const percent = (time: number): string => `${((time / length) * 100).toFixed(3)}%`;
    const x = (time: number): string => percent(time - BEGINNING);
    const leaders = [...new Set(all.flatMap((state) => state.leader ?? []))];
    const lanes = Object.entries(LANES);
    const height = lanes.length * LANE_HEIGHT;
    const interval = 1000 * (INTERVALS.find((one) => until / 1000 / one <= MAX_TICKS) ?? 3600);
    // A time at the very end would be cut off.
    const ticks = Array.from({ length: Math.ceil((until - length / 50) / interval) }, (_, index) => index * interval);
    return (
      <svg width="100%" height={height + SCALE_HEIGHT} aria-hidden="true">
        {lanes.map(([lane, valueOf], row) => (
          <g key={lane} class={`lane ${lane}`}>
            <rect class="back" x={0} y={row * LANE_HEIGHT + 3} width="100%" height={LANE_HEIGHT - 6} rx={3} />
            {segmentsOf(all, until, valueOf).map(({ from, to, value }) => (
              <g key={from}>
                <rect
                  class={lane === "leader" ? `c${leaders.indexOf(value) % COLOURS}` : "on"}
                  x={x(from)}
                  y={row * LANE_HEIGHT + 3}
                  width={percent(to - from)}
                  height={LANE_HEIGHT - 6}
                  rx={3}
                />
                {lane === "leader" && to - from > length / 12 && (
                  <text class={to - from < length / 4 ? "short" : ""} x={x(from)} dx={5} y={row * LANE_HEIGHT + 15}>
                    {value}
                  </text>
                )}
              </g>
            ))}
          </g>
        ))}
        {ticks.map((time) => (
          <g class="tick" key={time}>
            <line x1={x(time)} x2={x(time)} y1={height} y2={height + 4} />
            <text x={x(time)} y={height + 15} text-anchor="middle">
              {interval < 60_000 ? TEXT.simulate.second(time / 1000) : TEXT.simulate.minute(time / 60_000)}
            </text>
          </g>
        ))}
        {events
          .filter((event) => event.step)
          .map((event, index) => (
            <line key={index} class="mark" x1={x(event.at)} x2={x(event.at)} y1={0} y2={height} />
          ))}
      </svg>
    );
  }, [all, events, until]);
}
