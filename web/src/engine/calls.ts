// The messages between the page and its workers.
import type { Calls, Edited, Preview } from "./types.ts";

export type { Calls };
export type Call = keyof Calls;

/** A request from the page to a worker. */
export interface CallRequest {
  id: number;
  call: Call;
  /** The request as JSON. */
  request: string;
}

/** A reply from a worker. The first one is `ready`, or `crash` where the wasm file can't be loaded. */
export type CallReply =
  | { ready: true }
  | { id: number; answer: string | Uint8Array; milliseconds: number }
  | { id: number; error: string }
  | { id: number | null; crash: string };

/** The error of a call that the wasm file doesn't have. */
export const NO_SUCH_CALL = "no such call";

/**
 * Parses an answer of the engine. Throws the error that it reports.
 *
 * An answer is JSON. The texts of a preview's files follow it, each after a NUL byte.
 */
export function parseAnswer(answer: string): unknown {
  const [json = "", ...texts] = answer.split("\0");
  const parsed: unknown = JSON.parse(json);
  if (texts.length > 0) {
    const preview = (parsed as Edited).preview ?? (parsed as Preview);
    preview.files.forEach((file, index) => {
      file.text = texts[index] ?? "";
    });
  }
  const error = typeof parsed === "object" && parsed !== null && "error" in parsed ? parsed.error : undefined;
  if (typeof error === "string") throw new Error(error);
  return parsed;
}
