// A new version of the page, while tabs of an earlier one are open.
import assert from "node:assert/strict";
import { cpSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DIST, open, openTab, ready, skip, test, useBrowser } from "./page.mjs";
import { serve } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

/** A copy of the built page, which the tests replace by a new version. */
const folder = skip ? "" : temporaryFolder();
let server;
useBrowser({
  host: async () => {
    cpSync(DIST, folder, { recursive: true });
    // Uncompressed, the engine is too large for the cache of a private window, which these tests use.
    server = await serve(folder, undefined, { gzip: true });
    return server;
  },
});

/** Changes a file in one step, because the browser can ask for it at any moment. */
function replaceIn(file, from, to) {
  const path = join(folder, file);
  writeFileSync(`${path}.new`, readFileSync(path, "utf8").replace(from, to));
  renameSync(`${path}.new`, path);
}

test("the first visit requests no file twice whose name has a hash", async (page) => {
  await page.evaluate(() => navigator.serviceWorker.ready);
  server.requested.length = 0;
  const first = await open({ serviceWorkers: "allow" });
  await first.page.evaluate(() => navigator.serviceWorker.ready);
  const { requested } = server;
  assert.equal(requested.filter((name) => /engine_bg-.*\.wasm$/.test(name)).length, 1);
  assert.ok(requested.includes("icon.svg"));
  assert.deepEqual(requested.filter((name, index) => name.startsWith("assets/") && requested.indexOf(name) !== index), []);
  await first.close();
}, { serviceWorkers: "allow" });

test("a new version is used by the tabs whose users switch to it, and by no other", async (page, { context, url }) => {
  const update = (tab) => tab.getByRole("button", { name: "Update now" });
  const hasReloaded = (tab) => tab.waitForFunction(() => globalThis.isOld === undefined);
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.reload();
  await ready(page);
  const other = await openTab(context, url);
  for (const tab of [page, other]) await tab.evaluate(() => (globalThis.isOld = true));
  replaceIn("index.html", "<title>", "<title>New ");
  replaceIn("sw.js", /(?<=VERSION=.)/, "new-");
  await page.evaluate(async () => (await navigator.serviceWorker.getRegistration())?.update());
  await update(page).click();
  await hasReloaded(page);
  await ready(page);
  assert.match(await page.title(), /^New /);
  await update(other).waitFor();
  assert.ok(await other.evaluate(() => globalThis.isOld), "a tab was reloaded without its user's consent");
  await update(other).click();
  await hasReloaded(other);
  assert.match(await other.title(), /^New /);
}, { serviceWorkers: "allow" });
