// How good the end of a run is.
import type { Score } from "../engine/types.ts";
import { TEXT } from "../text.ts";

/** The longest time without writes that still counts as good, in milliseconds. It is also the limit for single faults in findings. */
const MAX_OUTAGE = 10_000;

export interface Judgement {
  look: "fine" | "warning" | "error";
  text: string;
  /** The same in a few words. */
  short: string;
  /** Higher is worse. */
  rank: number;
}

const RANKS = { held: 0, degraded: 3, interrupted: 4, stuck: 5, led: 6, lost: 7, split: 8 } satisfies Record<Score["verdict"], number>;
const { simulate } = TEXT;

export function judge({ verdict, outage, writes, until }: Score): Judgement {
  const usual = { text: simulate.verdict[verdict], short: simulate.card.verdict[verdict], rank: RANKS[verdict] };
  if (verdict === "degraded") return { ...usual, look: "warning" };
  // The length of such an outage is only the scenario's choice.
  if (until && (verdict === "held" || verdict === "interrupted")) {
    return { look: "error", text: simulate.until[until].text, short: simulate.until[until].short, rank: Math.max(usual.rank, 1) };
  }
  if (verdict === "interrupted" && outage > MAX_OUTAGE) return { ...usual, look: "error", short: simulate.card.outage(outage) };
  if (verdict !== "held") return { ...usual, look: "error" };
  // Some scenarios show a failure that needs a manual recovery. They hold, although nobody can write at the end.
  if (!writes) return { look: "error", text: simulate.heldWithoutWrites, short: simulate.card.verdict.stuck, rank: 2 };
  if (outage > MAX_OUTAGE) return { look: "error", text: simulate.heldWithOutage(outage), short: simulate.card.outage(outage), rank: 1 };
  return { ...usual, look: "fine" };
}
