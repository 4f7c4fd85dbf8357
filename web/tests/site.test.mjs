// The site that `rqchart export page` writes, as the users of its chart see it.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { at, BOOKKEEPING, CLOUD, exportPage, importChart, pack, paste } from "./charts.mjs";
import {
  checked, DEVICES, DIST, downloadBy, eventually, expectCount, expectNoBarriers, expectText, expectValue, expectValues, findings, importValues, linked, open,
  openFindings, press, RQCHART, searchField, show, showHalf, showOtherFiles, skipWithoutProgram, test, useBrowser,
} from "./page.mjs";
import { serve } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

const ADDRESS = "oci://registry.test/charts/cloud:1.0.0";
const root = temporaryFolder();

// The built-in page, with the sites of charts in its folders.
useBrowser({
  host: async () => {
    cpSync(DIST, root, { recursive: true });
    if (!skipWithoutProgram) exportPage(CLOUD, join(root, "cloud"), "--package", ADDRESS);
    return serve(root);
  },
});
const options = { skip: skipWithoutProgram, isReady: false, viewport: { width: 1280, height: 720 } };
const readiness = (page) => findings(page).locator(".readiness");

async function visit(page, url, folder = "cloud") {
  await page.goto(`${url}${folder}/index.html`);
  await page.locator('.field[data-path^="/custom"]').first().waitFor();
}

async function manifestsOf(page) {
  await expectText(readiness(page), /^Ready to apply/);
  await showHalf(page, "Result");
  await showOtherFiles(page);
  await page.locator('.install[aria-busy="false"] .cli-command').waitFor();
  return readFileSync(await (await downloadBy(page, "Manifests, one file")).path(), "utf8");
}

const linkIn = (page) => eventually(async () => /http.*/.exec(await page.getByRole("textbox", { name: "Link" }).inputValue())[0]);
const valuesIn = (link) => spawnSync(RQCHART, ["template", "--chart", pack(CLOUD), "--from-link", link], { encoding: "utf8" });

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, the recipient of a link enters only the password, and gets the same bytes`, async (page, { url }) => {
    await visit(page, url);
    await at(page, "image/tag").fill("2.0");
    await at(page, "server/host").fill("files.company.test");
    await page.locator(".no-effect").waitFor();
    await at(page, "ingress/enabled").check();
    await expectCount(page.locator(".no-effect"), 0);
    await at(page, "env").locator(".add").click();
    await at(page, "env/0/name").fill("ZONE");
    await at(page, "env/0/value").fill("north");
    await expectText(findings(page), /^Not ready to apply 1 sample value to replace$/);
    await expectNoBarriers(page);
    await paste(at(page, "server/password"), "s3cr3t");
    const mine = await manifestsOf(page);
    assert.ok(mine.includes(`password: ${btoa("s3cr3t")}\n`));
    await linked(page);
    assert.doesNotMatch(valuesIn(page.url()).stdout, /company|north|web:2/);

    await press(page, "Share");
    await expectCount(page.locator(".texts :checked"), 2);
    await press(page, "Tick all");
    await expectText(page.locator("dialog .banner"), /must enter: custom.server.password$/);
    await expectNoBarriers(page);
    const link = await linkIn(page);
    assert.match(valuesIn(link).stderr, /these are missing: custom.server.password\n/);

    const other = await open({ ...device, isReady: false });
    await other.page.goto(link);
    await expectCount(other.page.locator(".missing"), 1);
    await expectNoBarriers(other.page);
    await other.page.getByLabel("custom.server.password").fill("s3cr3t");
    await press(other.page, "Use these");
    await showHalf(other.page, "Settings");
    assert.equal(await manifestsOf(other.page), mine);
    assert.deepEqual(other.problems, []);
    await other.close();
  }, { ...options, ...device });
}

test("a recipient isn't ready until each omitted value is entered or left, also after a reload", async (page, { url }) => {
  await visit(page, url);
  await importValues(page, "custom: { unused: b, theme: dark, server: { password: mine }, variables: { Z: z, DB_PASS: pear, A: a } }");
  await press(page, "Share");
  for (const key of ["Z", "A"]) await page.getByRole("checkbox", { name: `custom.variables.${key}` }).check();
  await expectText(page.locator("dialog .banner"), /: custom.unused, custom.server.password, custom.variables.DB_PASS$/);
  const other = await open({ isReady: false });
  const tab = other.page;
  await tab.goto(await linkIn(page));
  await expectCount(tab.getByRole("dialog").getByRole("button", { name: "Generate" }), 0);
  await tab.getByLabel("custom.server.password").fill("yours");
  await tab.getByLabel("custom.variables.DB_PASS").fill("plum");
  await press(tab, "Use these");
  await expectValues(tab, /theme: dark[^]*Z: z\n +DB_PASS: plum\n +A: a/);
  await linked(tab);
  assert.match(valuesIn(tab.url()).stderr, /missing: .*custom.unused/);
  await tab.reload();
  await press(tab, "Enter what the link leaves out: custom.unused");
  await tab.getByLabel("Go on without it").check();
  await press(tab, "Use these");
  await expectText(readiness(tab), /^Ready to apply$/);
  await other.close();
}, options);

test("it has the chart's texts as text, and no advice for its author", async (page, { url }) => {
  const lint = spawnSync(RQCHART, ["lint", "--chart", pack(CLOUD)], { encoding: "utf8" });
  assert.match(lint.stdout + lint.stderr, /values.yaml:\d+:\d+: warning.*corsOrigin/);
  assert.match(readFileSync(join(root, "cloud/index.html"), "utf8"), /content="Files &amp; &lt;b&gt;folders[^]*<title>cloud</);
  await visit(page, url);
  assert.equal(await page.title(), "cloud");
  await page.getByText("Files & <b>folders</b>").waitFor();
  await page.getByText("README").click();
  await expectText(page.locator(".readme"), /Using it<img src=.*See the manual \(https:\/\/cloud.test\/manual\)/);
  await expectCount(page.locator(".readme :is(img, a)"), 0);
  await page.getByRole("button", { name: /^Generate/ }).click();
  await expectText(findings(page), /^Ready to apply No problems found$/);
  await show(page, "Diagram");
  await expectText(page.locator(".workload"), /cloud-web: Deployment, 2 pods, image cloud\/web:1.0/);
  await expectNoBarriers(page);
}, options);

test("a mistake of the author that Kubernetes refuses stays visible", async (page, { url }) => {
  const template = "templates/app-secret.yaml.tera";
  exportPage({ ...CLOUD, [template]: `${CLOUD[template]}datum: {}\n` }, join(root, "wrong"));
  await visit(page, url, "wrong");
  await page.getByRole("button", { name: /^Generate/ }).click();
  await expectText(findings(page), /^Not ready to apply 1 warning/);
  await expectText((await openFindings(page)).locator("li"), /no field "datum".*tell the chart’s author/);
}, options);

test("lists get a form, pasted YAML becomes a list, and a commented key can be set", async (page, { url }) => {
  await visit(page, url);
  await show(page, "All settings");
  await searchField(page).fill("class of the controller");
  await at(page, "ingress/className").fill("traefik");
  await page.getByRole("button", { name: "Turn on Ingress › Enabled" }).click();
  await searchField(page).fill("custom.");
  await at(page, "resources/limits/memory").fill("1Gi");
  await at(page, "args").locator(".add").click();
  await at(page, "args/0").fill("8");
  await paste(at(page, "tolerations"), "tolerations:\n  - key: a\n    operator: Exists\n");
  await page.getByText("The YAML has become a list.").waitFor();
  await at(page, "tolerations/0/key").fill("b");
  await page.locator('[data-path="/custom/env"]').getByRole("button", { name: "Paste YAML" }).click();
  await paste(page.getByLabel("YAML for cloud › Env"), "- { name: TOKEN, value: pear }");
  assert.equal(await at(page, "env/0/value").getAttribute("type"), "password");
  await paste(at(page, "github/key"), "a\nb\n");
  await page.getByText("2 lines. Press Show to edit.").waitFor();
  await expectNoBarriers(page);
  await checked(page);
  const custom = {
    ingress: "\n    className: traefik\n    enabled: true",
    resources: '\n    limits:\n      memory: "1Gi"',
    args: '\n    - "8"',
    tolerations: "\n    - key: b\n      operator: Exists",
    env: "\n    - { name: TOKEN, value: pear }",
    github: "\n    key: |\n      a\n      b",
  };
  await expectValues(page, `formation: parallel\ncustom:\n${Object.entries(custom).map(([key, text]) => `  ${key}:${text}\n`).join("")}`);
}, options);

test("the download names the package, and a reload on Install keeps the commands", async (page, { url }) => {
  await visit(page, url);
  await at(page, "server/password").fill("mine");
  await show(page, "Install");
  await linked(page);
  // The page asks for the commands long before it has its chart.
  await page.route("**/site.json", async (route) => route.continue(await page.locator(".install").waitFor().then(() => page.waitForTimeout(500))));
  await page.reload();
  await page.getByText("rqchart apply cloud --namespace default --values values.yaml").waitFor();
  const values = readFileSync(await (await downloadBy(page, "Download values.yaml")).path(), "utf8");
  assert.equal(values, `# For the release cloud in the namespace default, with the chart cloud 1.0.0.\nchart: ${ADDRESS}\nformation: parallel\ncustom:\n  server:\n    password: mine\n`);
  await page.getByRole("radio", { name: "Flux" }).check();
  await page.getByText("rqchart template cloud --namespace default --values values.yaml > deploy/cloud/cloud.yaml").waitFor();
}, options);

test("pasted values ask for their chart, and a person can say where it is", async (page) => {
  await importValues(page, `chart: ${ADDRESS}\ncustom: { server: { password: mine } }\n`);
  await expectText(page.getByRole("alert"), /name the chart oci:.* helm pull oci:\/\/registry.test\/charts\/cloud --version 1.0.0 downloads it/);
  await importChart(page, pack(CLOUD));
  await expectCount(page.getByRole("alert"), 0);
  await show(page, "Install");
  const address = page.getByLabel("Address or path of the package");
  await address.fill(pack(CLOUD));
  await address.press("Enter");
  await page.getByRole("button", { name: "Download cloud-1.0.0.tgz" }).waitFor();
  const manifests = await manifestsOf(page);
  const values = await (await downloadBy(page, "Download values.yaml")).path();
  assert.equal(execFileSync(RQCHART, ["template", "rqlite", "--values", values], { encoding: "utf8" }), manifests);
}, { ...options, isReady: true });

test("each chart on a host has its own draft, and takes over the one that a released page has stored", async (page, { url }) => {
  exportPage(BOOKKEEPING, join(root, "books"));
  const release = { name: "old", namespace: "default", chart: "cloud@1.0.0" };
  await page.evaluate((draft) => localStorage.setItem("rqchart.document", draft), JSON.stringify({ release, text: "custom: { server: { password: pear } }\n" }));
  await visit(page, url, "books");
  await expectValues(page, "formation: parallel\n");
  await page.goto(`${url}cloud/index.html`);
  await expectValues(page, /password: pear/);
  for (const path of ["books/index.html", ""]) {
    await page.goto(url + path);
    await expectValues(page, "formation: parallel\n");
  }
}, options);

test("a link and a draft open after a new version, with a note of what has changed", async (page, { url }) => {
  const folder = join(root, "versions");
  exportPage(CLOUD, folder);
  await visit(page, url, "versions");
  await importValues(page, "custom: { unused: b, theme: dark }");
  await linked(page);
  const link = page.url();
  writeFileSync(join(folder, "CNAME"), "mine");
  const values = CLOUD["values.yaml"].replace("  unused: a\n", "").replace('"1.0"', '"1.1"').replace("XXXXXXXX", "other");
  exportPage({ ...CLOUD, "Chart.yaml": CLOUD["Chart.yaml"].replace("1.0.0", "1.1.0"), "values.yaml": values }, folder);
  assert.ok(existsSync(join(folder, "CNAME")));
  const changes = ["The default of custom.image.tag has changed from 1.0 to 1.1.", "The default of custom.server.password has changed from (hidden) to (hidden)."];
  const expectNote = async (tab, lines) => {
    await expectText(tab.locator(".chart-update"), /made for cloud 1.0.0, and this page has 1.1.0/);
    await eventually(async () => assert.deepEqual(await tab.locator(".chart-update li").allTextContents(), lines));
    await expectValues(tab, /theme: dark/);
  };
  await page.reload();
  await expectNote(page, ["You set custom.unused, which this version doesn’t list.", ...changes]);
  await expectNoBarriers(page);
  const other = await open({ isReady: false });
  await other.page.goto(link);
  await press(other.page, "Not now");
  await expectNote(other.page, [...changes, "custom.unused was removed."]);
  await show(other.page, "Quick start");
  await expectValue(at(other.page, "image/tag"), "1.1");
  await other.close();
}, options);

it("the export warns of a changed chart with an unchanged version", { skip: skipWithoutProgram }, () => {
  const folder = temporaryFolder();
  const run = (chart) => spawnSync(RQCHART, ["export", "page", "--chart", pack(chart), "-d", folder], { encoding: "utf8" }).stderr;
  const changed = { ...CLOUD, "values.yaml": CLOUD["values.yaml"].replace('"1.0"', '"1.1"') };
  run(CLOUD);
  assert.doesNotMatch(run(CLOUD), /raise the version/);
  assert.match(run(changed), /its version is still 1.0.0.*raise the version/s);
  assert.doesNotMatch(run({ ...CLOUD, "Chart.yaml": CLOUD["Chart.yaml"].replace("1.0.0", "1.1.0") }), /raise the version/);
});

it("the export overwrites neither other files nor another chart's site, and names no other version", { skip: skipWithoutProgram }, () => {
  assert.throws(() => exportPage(CLOUD, root), /has no exported site, but already a file/);
  assert.throws(() => exportPage(BOOKKEEPING, join(root, "cloud")), /has the site of the chart cloud/);
  assert.throws(() => exportPage(BOOKKEEPING, join(root, "other"), "--package", ADDRESS), /names the version 1.0.0, but the chart has the version 10.20.30/);
  assert.ok(!existsSync(join(root, "other")));
});
