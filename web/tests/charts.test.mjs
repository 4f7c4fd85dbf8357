// A chart of the user's own: imported, hosted, linked, and written by a stranger.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { importChart, pack, SHOP } from "./charts.mjs";
import {
  DIST, downloadBy, eventually, expectCount, expectNoBarriers, expectText, expectValues, fieldOf, findings, linked, open, openFindings, RQCHART, show,
  showOtherFiles, skipWithoutProgram, test, useBrowser,
} from "./page.mjs";
import { serve, serveByProgram } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

useBrowser();
const options = { skip: skipWithoutProgram, isNew: true };
const MARKUP = "<img src=x onerror=alert(1)>";

const FIELDS = {
  text: { type: "string", description: MARKUP, "x-rqchart": { docs: "javascript:alert(1)" } },
  count: { type: "integer", maximum: 9 },
  ratio: { type: "number", default: 0.5 },
  on: { type: "boolean" },
  port: { enum: [80, 8080], default: 80 },
  mode: { oneOf: [{ const: "fast", description: "Quick." }, { const: "safe" }], default: "fast" },
  either: { oneOf: [{ type: "string" }, { type: "array" }] },
  login: { type: "string", writeOnly: true },
  hosts: { type: "array", items: { type: "string" } },
  labels: { type: "object", additionalProperties: { type: "string" } },
  web: { type: "object", properties: { 'a"b': { type: "string" } } },
};
const HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: all, namespace: {{ namespace }} }\n";
const ALL_FIELDS = {
  "Chart.yaml": "{ name: all, version: 2.0.0, extends: rqlite }",
  "values.yaml": "replicas: 5\nauth: { existingSecret: people }\ncustom: { count: 1, labels: { a: b, c: d } }\n",
  "custom.schema.json": JSON.stringify({ type: "object", additionalProperties: false, properties: FIELDS }),
  "templates/app-all.yaml.tera": `${HEAD}datum: {}\ndata:\n  all: {{ custom | toJson }}
  {{ release }}.conf: | # é
    text={{ custom.text or "" }};
  app.yaml: |
    url: {{ "{{ database.url }}/{{ name }}" | tpl(name=shared.name) | urlencode_strict }}
    kubernetes: {{ kubernetes | toJson }}
    labels: {{ "a: 0.00001" | fromYaml | merge(with=custom.labels) | toJson }}
    broken: {{ shared.comment }}{% if custom.cuont %}{% endif %}
{% if custom.count == 7 %}{% for a in range(end=90000) %}{% for b in range(end=90000) %}{% endfor %}{% endfor %}{% endif %}`,
  "templates/_shared.tera": '{% set name = release ~ "-web" %}{% set comment = "a #b" %}',
  "templates/NOTES.txt": MARKUP,
};

/** Compares the page's manifests and findings with those of the program, and returns the manifests. */
async function expectSameAsProgram(page, archive) {
  // The findings of `lint` and the notes move the buttons.
  await expectText(page.locator(".readiness"), /ready/i);
  await showOtherFiles(page);
  await page.locator('.install[aria-busy="false"]').waitFor();
  const [values, manifests] = [await (await downloadBy(page, "values.yaml")).path(), await (await downloadBy(page, "Manifests, one file")).path()];
  const flags = [await page.getByLabel("Release name").inputValue(), "--chart", archive, "--values", values];
  const expected = execFileSync(RQCHART, ["template", ...flags], { encoding: "utf8", stdio: "pipe" });
  assert.equal(readFileSync(manifests, "utf8"), expected);
  const { diagnostics } = JSON.parse(spawnSync(RQCHART, ["lint", "--output", "json", ...flags]).stdout);
  assert.ok(diagnostics.length > 0);
  const messages = (await openFindings(page)).locator(".message");
  await eventually(async () => assert.deepEqual((await messages.allTextContents()).toSorted(), diagnostics.map(({ message }) => message.replaceAll("`", "")).toSorted()));
  return expected;
}

test("the example chart has a form, the program's result, and its own steps", async (page) => {
  const archive = pack(SHOP);
  await importChart(page, archive);
  await page.getByLabel("shop › Interval", { exact: true }).fill("7");
  await page.getByRole("radio", { name: "1 pod" }).check();
  await expectNoBarriers(page);
  // The lines of the field can arrive at any time and open their file, until the user opens a tab.
  await show(page, "Overview");
  await page.getByRole("tab", { name: /^Database \d+ objects/ }).click();
  await page.getByRole("tab", { name: "shop 3 objects" }).click();
  await page.getByRole("tab", { name: /^ConfigMap shop-app/ }).click();
  await page.locator(".line", { hasText: 'INTERVAL: "7"' }).click();
  await page.locator(".origins").getByRole("button", { name: "custom.interval" }).waitFor();
  await expectSameAsProgram(page, archive);
  for (const text of ["rqchart apply shop --namespace default --chart shop-1.0.0.tgz", "pre-install: Job/shop-migration", "kubectl logs deployment/shop-app"]) {
    await page.locator(".install").getByText(text).waitFor();
  }
  assert.equal(await page.getByLabel("Application’s user").inputValue(), "shop");
  assert.deepEqual(readFileSync(await (await downloadBy(page, "Download shop-1.0.0.tgz")).path()), readFileSync(archive));
  await page.getByRole("radio", { name: "kubectl" }).check();
  await page.getByText("kubectl runs all of them at once").waitFor();
}, options);

test("each kind of field is edited, and the chart's texts stay text", async (page) => {
  const archive = pack(ALL_FIELDS);
  await importChart(page, archive);
  await show(page, "All settings");
  await fieldOf(page, "/custom/text").fill("no");
  await fieldOf(page, "/custom/ratio").clear();
  await fieldOf(page, "/custom/ratio").pressSequentially("1.05");
  await page.getByLabel('all › Web › A"b', { exact: true }).fill("x");
  await page.getByRole("switch", { name: "all › On" }).check();
  for (const name of ["8080", "safe"]) await page.getByRole("radio", { name }).check();
  await page.getByRole("button", { name: "Add to all › Hosts" }).click();
  await page.getByLabel("all › Hosts 1", { exact: true }).fill("h");
  await page.getByRole("button", { name: "Remove a", exact: true }).click();
  await page.locator('[data-path="/custom/either"]').getByRole("button", { name: "Open in values.yaml" }).waitFor();
  await page.locator('[data-path="/custom/text"]').getByText(MARKUP).click();
  await page.locator(".facts").waitFor();
  await expectCount(page.locator('img, a[href^="javascript"]'), 0);
  const [, json] = /^ {2}all: (.*)$/m.exec(await expectSameAsProgram(page, archive));
  const expected = { count: 1, hosts: ["h"], labels: { c: "d" }, mode: "safe", on: true, port: 8080, ratio: 1.05, text: "no", web: { 'a"b': "x" } };
  assert.deepEqual(JSON.parse(JSON.parse(json)), expected);
  await page.locator(".install").getByText(MARKUP).waitFor();
}, options);

test("the quick start begins with the chart's values, and can take them back", async (page) => {
  await importChart(page, pack(ALL_FIELDS));
  const password = page.getByRole("group", { name: "Does the database need a password?" });
  for (const name of ["5 pods", "Yes"]) await page.getByRole("radio", { name, checked: true }).waitFor();
  await page.getByRole("radio", { name: "3 pods" }).check();
  await password.getByRole("radio", { name: "No" }).check();
  await expectText(page.locator(".strip"), /3 pods.*No password/);
  await page.getByRole("radio", { name: "5 pods" }).check();
  await password.getByRole("radio", { name: "Yes" }).check();
  await expectValues(page, "formation: parallel\n");
}, options);

test("a link names the chart, has none of its texts, and says what is missing", async (page) => {
  const archive = pack(ALL_FIELDS);
  await importChart(page, archive);
  await fieldOf(page, "/custom/text").fill("pear");
  await page.getByRole("radio", { name: "8080" }).check();
  await linked(page);
  const { hash } = new URL(page.url());
  assert.match(hash, /^#v=1,c=all@2\.0\.0,s=/);
  const run = (...flags) => spawnSync(RQCHART, ["template", "--from-link", hash.slice(1), ...flags], { encoding: "utf8" });
  assert.match(run().stderr, /error.*the link is for the chart all 2\.0\.0/);
  assert.match(run("--chart", archive).stderr, /these are missing: custom\.text/);

  const other = await open({ hash, isNew: true });
  await other.page.getByRole("dialog").getByText("custom.text").waitFor();
  await other.page.getByRole("button", { name: "Not now" }).click();
  await other.page.getByText("These values are for the chart all 2.0.0").waitFor();
  await importChart(other.page, archive);
  await expectValues(other.page, "formation: parallel\ncustom:\n  port: 8080\n");
  await other.page.reload();
  await other.page.getByRole("tab", { name: "all 1 object" }).waitFor();
  await other.close();
}, options);

test("an endless template is stopped, and the values stay", async (page) => {
  await importChart(page, pack(ALL_FIELDS));
  await fieldOf(page, "/custom/text").fill("mine");
  await fieldOf(page, "/custom/count").fill("7");
  await findings(page).getByText("the chart was stopped").waitFor({ timeout: 120_000 });
  await fieldOf(page, "/custom/count").fill("8");
  await expectText(findings(page), /^Not ready to apply 3 warnings.*no field "datum"/);
  await expectValues(page, /text: mine\n {2}count: 8\n/);
}, options);

test("a package that isn't one changes nothing", async (page) => {
  await page.getByRole("button", { name: "Import", exact: true }).click();
  await page.getByLabel("Choose a file").setInputFiles({ name: "cut.tgz", mimeType: "application/gzip", buffer: readFileSync(pack(SHOP)).subarray(0, 200) });
  await page.getByText(/cut\.tgz can’t be used: .*Nothing was changed/).waitFor();
}, options);

test("a host and the program make the page that of their chart", async (page) => {
  const folder = temporaryFolder();
  cpSync(DIST, folder, { recursive: true });
  cpSync(pack(SHOP), join(folder, "chart.tgz"));
  const servers = [await serve(folder), await serveByProgram(RQCHART, "--chart", SHOP)];
  try {
    for (const { url } of servers) {
      await page.goto(url);
      await page.getByRole("heading", { name: "shop 1.0.0" }).waitFor();
      await page.getByRole("tab", { name: /^Deployment shop-app/, selected: true }).waitFor();
    }
    // A link keeps the name of its release.
    await page.goto(`${servers[0].url}#v=1`);
    await page.getByRole("tab", { name: /^Deployment rqlite-app/ }).waitFor();
    // The service worker doesn't keep an old chart.
    await page.goto(servers[0].url);
    await page.evaluate(() => navigator.serviceWorker.ready);
    cpSync(pack(ALL_FIELDS), join(folder, "chart.tgz"));
    await page.reload();
    await page.getByRole("heading", { name: "all 2.0.0" }).or(page.getByRole("button", { name: "Use all 2.0.0" })).waitFor();
    await show(page, "Manifests");
  } finally {
    await page.goto("about:blank");
    await Promise.all(servers.map((server) => server.close()));
  }
}, { ...options, expectedProblems: /^request to http:\/\/127\.0\.0\.1:/, serviceWorkers: "allow" });
