// A worker: it loads the wasm file and answers calls with its functions.
import type { Call, CallReply, CallRequest, Start } from "./calls.ts";
import init, * as engine from "./wasm/engine.js";

declare const self: DedicatedWorkerGlobalScope;

const functions: Record<Call, (request: string) => string | Uint8Array> = engine;
const reply = (message: CallReply): void => self.postMessage(message);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function answer({ id, call, request }: CallRequest): void {
  try {
    const begin = performance.now();
    reply({ id, answer: functions[call](request), milliseconds: performance.now() - begin });
  } catch (error) {
    // The engine throws an `Error` for invalid requests. Anything else is a panic, after which wasm must not be used.
    if (error instanceof Error && !(error instanceof WebAssembly.RuntimeError)) reply({ id, error: error.message });
    else reply({ id, crash: messageOf(error) });
  }
}

async function compile(cache: RequestCache): Promise<WebAssembly.Module> {
  const response = await fetch(new URL("wasm/engine_bg.wasm", import.meta.url), { cache });
  if (!response.ok) throw new Error(`${response.url}: ${response.status}`);
  // Browsers compile during the download only if the server says what the file is.
  const isWasm = response.headers.get("Content-Type") === "application/wasm";
  return isWasm ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
}

async function start({ module: given }: Start): Promise<void> {
  try {
    // After a reload, the service worker may be downloading the file. If Chromium can't cache it, as in a private window, it aborts
    // all downloads but one. So the second try doesn't use the cache.
    const module = given ?? (await compile("default").catch(async () => compile("no-store")));
    await init({ module_or_path: module });
    self.addEventListener("message", (event: MessageEvent<CallRequest>) => answer(event.data));
    reply({ ready: true, module });
  } catch (error) {
    reply({ id: null, crash: messageOf(error) });
  }
}

self.addEventListener("message", ({ data }: MessageEvent<Start | CallRequest>) => {
  if ("module" in data) void start(data);
});
