// Why a call has no answer.
import { TEXT } from "../text.ts";

/** A newer call of the same series replaced this one. */
export class Superseded extends Error {}

/** The engine isn't available. */
export class Unavailable extends Error {
  constructor() {
    super(TEXT.engine.missing);
  }
}

/** The engine crashed during this call and was restarted. */
export class Crashed extends Error {}

/** A chart has needed too much time or memory for this call, so the engine was restarted. */
export class TooCostly extends Crashed {
  constructor() {
    super(TEXT.chart.tooCostly);
  }
}

/** Returns the message to show for an error, or null for a superseded call, which is no failure. */
export function messageOf(error: unknown): string | null {
  if (error instanceof Superseded) return null;
  return error instanceof Error ? error.message : String(error);
}

/** Waits for an answer. Returns null if a newer call of the same series has replaced this one. */
export const unlessSuperseded = async <T>(answer: Promise<T>): Promise<T | null> =>
  answer.catch((error: unknown) => {
    if (error instanceof Superseded) return null;
    throw error;
  });
