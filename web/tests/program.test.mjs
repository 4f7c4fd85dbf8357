// The page as `rqchart serve` embeds and serves it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  DIST, downloadBy, expectCount, expectValues, importValues, linked, open, ready, replicas, RQCHART, show, skipWithoutProgram, test,
  useBrowser,
} from "./page.mjs";
import { serveByProgram } from "./serve.mjs";

let program;
useBrowser({
  host: async () => {
    program = skipWithoutProgram ? { close: () => undefined } : await serveByProgram(RQCHART);
    return program;
  },
});
const options = { skip: skipWithoutProgram };

test("the program serves the built page, with its content security policy", async (page, { url }) => {
  const response = await page.request.get(url);
  assert.equal(await response.text(), readFileSync(join(DIST, "index.html"), "utf8"), "the program was built before the page");
  assert.match(response.headers()["content-security-policy"], /^default-src 'self'; script-src 'self' 'wasm-unsafe-eval';/);
}, options);

test("every part of the page works under this policy", async (page) => {
  await importValues(page, "# Mine\nreplicas: 5\n");
  await expectCount(page.locator(".pod"), 5);
  await expectValues(page, "# Mine\nreplicas: 5\n");
  for (const [tab, content] of [["Manifests", ".line"], ["Changes", ".plan"], ["Install", ".command"], ["Simulate", ".simulate .outcome"]]) {
    await show(page, tab);
    await page.locator(content).first().waitFor();
  }
  await page.locator(".simulate .outcome").getByText("No data was lost").waitFor();
  assert.match(readFileSync(await (await downloadBy(page, "Download")).path(), "utf8"), /replicas: 5\n/);
}, options);

test("a link opens its cluster", async (page) => {
  await importValues(page, "replicas: 7\n");
  await linked(page);
  const other = await open({ hash: new URL(page.url()).hash });
  await other.page.locator('[data-path="/replicas"].changed').waitFor();
  await expectValues(other.page, /^replicas: 7$/m);
  assert.deepEqual(other.problems, []);
  await other.close();
}, options);

// The last test, because it ends the program.
test("a visited page still works when the program has ended", async (page) => {
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.reload();
  await ready(page);
  await program.close();
  await page.reload();
  await ready(page);
  await replicas(page).fill("5");
  await expectCount(page.locator(".pod"), 5);
  await show(page, "Simulate");
  await page.locator(".simulate .outcome").waitFor();
}, { ...options, serviceWorkers: "allow" });
