/// <reference lib="webworker" />
// The code of every worker: it answers calls with the functions of a wasm file.
import { type CallReply, type CallRequest, NO_SUCH_CALL } from "./calls.ts";

declare const self: DedicatedWorkerGlobalScope;

type Answer = string | Uint8Array;

const reply = (message: CallReply): void => self.postMessage(message);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Waits until the wasm file is loaded, then answers calls with its `functions`. */
export async function serve(loading: Promise<unknown>, functions: object): Promise<void> {
  const calls = functions as Record<string, ((request: string) => Answer | Promise<Answer>) | undefined>;
  const answer = async ({ id, call, request }: CallRequest): Promise<void> => {
    const run = calls[call];
    if (run === undefined) {
      reply({ id, error: NO_SUCH_CALL });
      return;
    }
    try {
      const start = performance.now();
      reply({ id, answer: await run(request), milliseconds: performance.now() - start });
    } catch (error) {
      // The engine throws an `Error` for invalid requests. Anything else is a panic, after which wasm must not be used.
      if (error instanceof Error && !(error instanceof WebAssembly.RuntimeError)) reply({ id, error: error.message });
      else reply({ id, crash: messageOf(error) });
    }
  };
  try {
    await loading;
    self.addEventListener("message", (event: MessageEvent<CallRequest>) => void answer(event.data));
    reply({ ready: true });
  } catch (error) {
    reply({ id: null, crash: messageOf(error) });
  }
}
