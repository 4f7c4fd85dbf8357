// The page's own state and engine, without a browser. Importing this loads them for the tests of a file.
import { existsSync } from "node:fs";
import { after, before } from "node:test";
import { fileURLToPath } from "node:url";
import { createServer } from "vite";
import { load as loadEngine } from "../../tests/wasm/cases.mjs";

export const skip = !existsSync(new URL("../src/engine/wasm/engine.js", import.meta.url)) && "skipped: web/dist is not built (cargo xtask web)";

let vite;
let engine;
/** The exports of the page's modules. */
export const page = {};
/** Opens a draft as new work. */
export const openDraft = (draft) => page.replaceWork(page.newWork(draft, { kind: "page" }));
export const call = (name, request) => JSON.parse(engine[name](JSON.stringify(request)));

/** A worker that answers in this thread. */
class LocalWorker extends EventTarget {
  reply(data) {
    queueMicrotask(() => this.dispatchEvent(new MessageEvent("message", { data })));
  }
  postMessage({ id, call: name, request }) {
    this.reply(name === undefined ? { ready: true, module: null } : { id, answer: engine[name](request), milliseconds: 0 });
  }
}

before(async () => {
  if (skip) return;
  engine = await loadEngine();
  const browser = { addEventListener: () => {}, matchMedia: () => new EventTarget(), location: { hash: "" }, document: { querySelector: () => null } };
  Object.assign(globalThis, browser, { Worker: LocalWorker, HTMLInputElement: EventTarget });
  const root = fileURLToPath(new URL("..", import.meta.url));
  vite = await createServer({ root, configFile: false, logLevel: "error", server: { middlewareMode: true, ws: false, watch: null }, optimizeDeps: { noDiscovery: true } });
  const modules = `engine/client state/about state/data state/draft state/edits state/features state/json state/notice state/results state/samples state/unfinished
    state/work state/existing state/plan state/size-warnings state/tool state/undo state/visits share/choices share/import state/method
    changes/open form/corrections form/visible install/load-command manifests/purposes start/answering start/names start/questions start/sizes start/switches
    form/field-value form/own/descriptions form/schema form/secrets form/typed start/essentials state/charts state/lint state/readiness state/views
    form/own/causes form/own/effects form/own/free form/own/masks form/own/passwords share/texts start/guesses state/chart state/package state/site`;
  for (const path of modules.split(/\s+/)) Object.assign(page, await vite.ssrLoadModule(`/src/${path}.ts`));
  page.about.value = (await import("../src/engine/about.json", { with: { type: "json" } })).default;
  page.startEngine();
  page.followDraft();
});
after(async () => {
  if (skip) return;
  page.notice.value = null; // its timer would keep the process alive
  await vite.close();
});
