// A new version of a chart on its site: the defaults that have changed, and the address of its package.
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { load } from "../../tests/wasm/cases.mjs";
import { exportPage, pack } from "./charts.mjs";
import { DEVICES, DIST, expectCount, expectNoBarriers, expectText, importValues, linked, open, screenshot, skipWithoutProgram as skip, test, useBrowser } from "./page.mjs";
import { serve } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

const root = temporaryFolder();
useBrowser({
  host: () => {
    cpSync(DIST, root, { recursive: true });
    return serve(root);
  },
});

const wiki = (version, values, properties) => ({
  "Chart.yaml": `{ name: wiki, version: ${version}, extends: rqlite }`,
  "values.yaml": JSON.stringify(values),
  "custom.schema.json": JSON.stringify({ properties }),
  "templates/app.yaml.tera": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: app, namespace: {{ namespace }} }\ndata: { theme: {{ custom.theme }} }\n",
});
const schemaWith = (theme, port) => ({ theme: { default: theme }, users: { type: "array", items: { properties: { port: { default: port } } } } });
const numbered = (value) => Object.fromEntries(Array.from({ length: 12 }, (_, index) => [`size${index}`, value]));
const OLD = wiki("1.0.0", { custom: numbered(1) }, schemaWith("light", 1));
const NEW = wiki("2.0.0", { custom: numbered(2) }, schemaWith("dark", 2));
const siteIn = (folder) => JSON.parse(readFileSync(join(folder, "site.json"), "utf8"));

it("the engine compares the defaults that the user's values leave in effect", { skip }, async () => {
  const engine = await load();
  const call = (name, request) => JSON.parse(engine[name](JSON.stringify(request)));
  const [old, fresh] = [
    wiki("1.0.0", { custom: { gone: 1, list: [1], map: { a: 1 }, adminPassword: "a" }, storage: { size: "1Gi" } }, schemaWith("light", 1)),
    wiki("2.0.0", { custom: { list: [2], map: { a: 2 }, adminPassword: "b" }, replicas: 1 }, schemaWith("dark", 2)),
  ].map((chart) => call("load", { archive: readFileSync(pack(chart)).toString("base64") }));
  const changes = (values, from = old.defaults) =>
    call("defaults", { from, to: fresh.id, values }).map(({ path, from: before, to, isSecret }) => `${path} ${isSecret ? "hidden" : JSON.stringify([before, to])}`).toSorted();
  const inValues = ["/custom/adminPassword hidden", "/custom/gone [1,null]", "/custom/list [[1],[2]]", "/custom/map/a [1,2]"];
  const settings = ["/replicas [3,1]", '/storage/size ["1Gi","10Gi"]'];
  assert.deepEqual(changes({}), [...inValues, '/custom/theme ["light","dark"]', ...settings]);
  const custom = { gone: 1, list: [], map: null, adminPassword: "c", theme: "red", users: [{}, { port: 3 }] };
  assert.deepEqual(changes({ custom, replicas: 3, storage: { size: "2Gi" } }), ["/custom/users/0/port [1,2]"]);
  // Released sites have stored only values.yaml.
  assert.deepEqual(changes({}, { id: old.id, values: old.values }), [...inValues, ...settings]);
});

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, an old link shows all changed defaults, also that of the schema`, async (page, { url }) => {
    exportPage(OLD, join(root, name));
    await page.goto(`${url}${name}/index.html`);
    await importValues(page, "custom: { size0: 5 }");
    await linked(page);
    exportPage(NEW, join(root, name));
    const other = await open({ isReady: false, ...device });
    await other.page.goto(page.url());
    const note = other.page.locator(".chart-update");
    await expectCount(note.locator("li"), 12);
    await screenshot(other.page, `defaults-${name}`);
    await note.getByText("10 more changes").click();
    await expectText(note, /The default of custom.theme has changed from light to dark/);
    if (name === "phone") assert.ok(await note.locator(".chart-changes").evaluate((list) => list.scrollHeight <= list.clientHeight), "the list is cut");
    await expectNoBarriers(other.page);
    await screenshot(other.page, `defaults-open-${name}`);
    await other.close();
  }, { skip, isReady: false });
}

it("an export keeps the versions of a released site", { skip }, () => {
  const folder = temporaryFolder();
  exportPage(OLD, folder);
  const released = { id: "wiki@0.9.0", values: { custom: { size0: 0 } } };
  writeFileSync(join(folder, "site.json"), JSON.stringify({ chart: "wiki@1.0.0", earlier: [released] }));
  exportPage(NEW, folder);
  assert.deepEqual(siteIn(folder).earlier.slice(1), [released]);
});

it("an export names the package of its own version, and drops no address", { skip }, () => {
  const folder = temporaryFolder();
  const packageAfter = (...flags) => exportPage(flags[0], folder, ...flags.slice(1)) && siteIn(folder).package;
  assert.throws(() => packageAfter(NEW, "--package", "../wiki-1.0.0.tgz"), /names the version 1.0.0, but the chart has the version 2.0.0/);
  assert.equal(packageAfter(OLD, "--package", "wiki-1.0.0.tgz"), "wiki-1.0.0.tgz");
  assert.equal(packageAfter(OLD), "wiki-1.0.0.tgz");
  assert.throws(() => packageAfter(NEW), /wiki-1.0.0.tgz.*Add\s+--package/s);
  assert.equal(packageAfter(NEW, "--package", ""), undefined);
  assert.equal(packageAfter(OLD, "--package", "../charts/wiki"), "../charts/wiki");
  assert.equal(packageAfter(NEW), "../charts/wiki");
});
