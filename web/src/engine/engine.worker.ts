// A worker: it loads the wasm file and answers calls with its functions.
import type { Call, CallReply, CallRequest } from "./calls.ts";
import init, * as engine from "./wasm/engine.js";

declare const self: DedicatedWorkerGlobalScope;

const functions: Record<Call, (request: string) => string | Uint8Array> = engine;
const reply = (message: CallReply): void => self.postMessage(message);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function answer({ id, call, request }: CallRequest): void {
  try {
    const start = performance.now();
    reply({ id, answer: functions[call](request), milliseconds: performance.now() - start });
  } catch (error) {
    // The engine throws an `Error` for invalid requests. Anything else is a panic, after which wasm must not be used.
    if (error instanceof Error && !(error instanceof WebAssembly.RuntimeError)) reply({ id, error: error.message });
    else reply({ id, crash: messageOf(error) });
  }
}

/**
 * Both workers and the service worker may download the file at once. If Chromium can't store it in its cache, as in a private window, it
 * aborts all downloads but one. So the second try doesn't use the cache.
 */
async function load(): Promise<void> {
  const url = new URL("wasm/engine_bg.wasm", import.meta.url);
  await init({ module_or_path: url }).catch(async () => init({ module_or_path: fetch(url, { cache: "no-store" }) }));
}

try {
  await load();
  self.addEventListener("message", (event: MessageEvent<CallRequest>) => answer(event.data));
  reply({ ready: true });
} catch (error) {
  reply({ id: null, crash: messageOf(error) });
}
