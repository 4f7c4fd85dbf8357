// Calls to the engine: the only way in which the page reaches the Rust code.
//
// Several workers run the same wasm file, so that typing never waits for a simulation, a plan or a download.
import type { Call, CallReply, Calls, Start } from "./calls.ts";
import { Unavailable } from "./errors.ts";
import { crash, engineState, hasNoEngine } from "./status.ts";
import type { OwnChart } from "./types.ts";
import { chartRequests, WorkerQueue } from "./worker-queue.ts";

/** The calls of the first worker. The second one starts with the first call that isn't one of these. */
const FAST: ReadonlySet<Call> = new Set<Call>(["preview", "edit", "nest", "logins", "sizes", "locate", "share", "offer", "conceal", "open", "commands", "convert", "load", "parse", "decode"]);

/** The engine that the first worker compiles. Null if it has failed, so that later workers try by themselves. */
let compiled: Promise<WebAssembly.Module | null> | undefined;

/** Starts a worker. Only the first one downloads the engine. */
function createWorker(): Worker {
  const worker = new Worker(new URL("engine.worker.ts", import.meta.url), { type: "module" });
  void (compiled ?? Promise.resolve(null)).then((module) => worker.postMessage({ module } satisfies Start));
  compiled ??= new Promise((resolve) => {
    worker.addEventListener("message", ({ data }: MessageEvent<CallReply>) => resolve("ready" in data ? data.module : null), { once: true });
    worker.addEventListener("error", () => resolve(null));
  });
  return worker;
}

const fastQueue = new WorkerQueue(
  createWorker,
  () => {
    engineState.value = "ready";
  },
  (message) => {
    crash.value = message;
    engineState.value = "failed";
  },
);
const slowQueue = new WorkerQueue(createWorker);
/** For a chart with hundreds of values, origins take many seconds. Findings and downloads must not wait for them. */
const originsQueue = new WorkerQueue(createWorker);

function queueFor(call: Call): WorkerQueue {
  if (call === "origins" && chartRequests.length > 0) return originsQueue;
  return FAST.has(call) ? fastQueue : slowQueue;
}

export function startEngine(): void {
  if (typeof WebAssembly !== "object" || typeof Worker !== "function") engineState.value = "unsupported";
  else fastQueue.start();
}

/** Null unless the page is loading its charts. */
let loadingCharts: Promise<void> | null = null;

/** Makes calls wait until some charts are loaded, because their release may name one of them. */
export function waitForCharts(loading: Promise<void>): void {
  loadingCharts = loading.then(() => void (loadingCharts = null));
}

export const whenChartsLoaded = async (): Promise<void> => loadingCharts ?? undefined;

/** Calls the engine in a worker. The call supersedes the earlier calls of its `series`, which then fail with `Superseded`. */
export async function ask<C extends Call>(call: C, request: Calls[C][0], series?: symbol): Promise<Calls[C][1]> {
  if (loadingCharts !== null && call !== "load" && call !== "parse") await loadingCharts;
  if (hasNoEngine.value) throw new Unavailable();
  return queueFor(call).ask(call, JSON.stringify(request), series);
}

/** Loads the package of a chart, given as base64, into all workers. */
export async function loadChart(archive: string): Promise<OwnChart> {
  const chart = await ask("load", { archive });
  chartRequests.push(JSON.stringify({ archive }));
  return chart;
}
