// The messages between the page and its workers.
import type { Calls } from "./types.ts";

export type { Calls };
export type Call = keyof Calls;

/** The first message to a worker: the engine if another worker has compiled it. */
export interface Start {
  module: WebAssembly.Module | null;
}

/** A request from the page to a worker. */
export interface CallRequest {
  id: number;
  call: Call;
  /** The request as JSON. */
  request: string;
}

/** A reply from a worker. The first one is `ready`, or `crash` where the wasm file can't be loaded. */
export type CallReply =
  | { ready: true; module: WebAssembly.Module }
  | { id: number; answer: string | Uint8Array; milliseconds: number }
  | { id: number; error: string }
  | { id: number | null; crash: string };

/** Parses an answer of the engine. Throws the error that it reports. */
export function parseAnswer(answer: string): unknown {
  const parsed: unknown = JSON.parse(answer);
  const error = typeof parsed === "object" && parsed !== null && "error" in parsed ? parsed.error : undefined;
  if (typeof error === "string") throw new Error(error);
  return parsed;
}
