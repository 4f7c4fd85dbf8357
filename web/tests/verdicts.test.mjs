// On the site of a chart, green means that it works, and a visitor is led to the value that is missing.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { at, exportPage, importChart, pack } from "./charts.mjs";
import {
  DEVICES, DIST, eventually, expectCount, expectFocus, expectNoBarriers, expectText, expectValue, expectValues, findings, importValues, linked, RQCHART, screenshot,
  searchField, show, showHalf, skipWithoutProgram, test, useBrowser,
} from "./page.mjs";
import { serve } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

const head = (apiVersion, kind) => `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: {{ release }}-web, namespace: {{ namespace }} }\n`;
const SHOP = {
  "Chart.yaml": "{ name: shop, version: 1.0.0, extends: rqlite }",
  "custom.schema.json": "{}",
  "values.yaml": `custom:
  replicas: 1
  replicaCount: 1
  image: { tag: "1.0" }
  mirror: { host: shop.test }
  ingress: { enabled: false, host: shop.test }
  nodePort: 0
  env: { LOG_LEVEL: info }
  door: { adminPin: 1, width: 1 }
  admin:
    user: ada
    # password:
`,
  "templates/app-deployment.yaml.tera": `${head("apps/v1", "Deployment")}spec:
  replicas: {{ custom.replicas * custom.replicaCount }}
  selector: { matchLabels: {{ chart.selector }} }
  template:
    metadata: { labels: {{ chart.labels }} }
    spec:
      containers:
        - name: web
          image: {{ "shop/web:" ~ custom.image.tag }}
          args: [{{ [custom.env, custom.door, custom.admin, custom.mirror] | toJson }}]
          ports: [{ containerPort: 80 }]
`,
  "templates/app-service.yaml.tera": `${head("v1", "Service")}spec:
  selector: {{ chart.selector }}
  {% if custom.nodePort %}type: NodePort{% endif %}
  ports:
    - port: 80
      {% if custom.nodePort %}nodePort: {{ custom.nodePort }}{% endif %}
`,
  "templates/app-ingress.yaml.tera": `{#- when: custom.ingress.enabled -#}\n${head("networking.k8s.io/v1", "Ingress")}spec:
  rules:
    - host: {{ custom.ingress.host }}
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: {{ release }}-web, port: { number: 80 } } } }] }
`,
};
const SHOP_2 = { ...SHOP, "Chart.yaml": SHOP["Chart.yaml"].replace("1.0.0", "2.0.0"), "values.yaml": `replicas: 1\n${SHOP["values.yaml"]}` };
const throwing = (guard) => ({ ...SHOP, "templates/app-service.yaml.tera": `${guard}\n${SHOP["templates/app-service.yaml.tera"]}` });
const NEEDS_PASSWORD = throwing('{% if not custom.admin.password %}\n{{ throw(message="set a password") }}\n{% endif %}');
const NEEDS_UNLISTED = throwing('{% if not custom.admin.licence %}{{ throw(message="buy it first") }}{% endif %}');
const NEEDS_TAG = { ...SHOP, "values.yaml": SHOP["values.yaml"].replace('"1.0"', '""') };
const address = (version) => `oci://registry.test/shop:${version}`;

const root = temporaryFolder();
useBrowser({
  host: async () => {
    cpSync(DIST, root, { recursive: true });
    if (skipWithoutProgram) return serve(root);
    for (const [folder, chart] of Object.entries({ shop: SHOP, password: NEEDS_PASSWORD, unlisted: NEEDS_UNLISTED, untagged: NEEDS_TAG, updated: SHOP })) exportPage(chart, join(root, folder));
    exportPage(SHOP_2, join(root, "updated"), "--package", address("2.0.0"));
    return serve(root);
  },
});
const options = { skip: skipWithoutProgram, isReady: false };
const readiness = (page) => findings(page).locator(".readiness");
const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();
const field = (page, path) => page.locator(`[data-path="/custom/${path}"]`);

async function visit(page, url, folder = "shop") {
  await page.goto(`${url}${folder}/index.html`);
  await page.locator('.field[data-path^="/custom"]').first().waitFor();
}

async function confirm(page, chart) {
  await press(page, "Yes, it runs");
  if (chart !== undefined) await page.getByLabel("Chart that it runs with").selectOption({ label: chart });
  await press(page, "Continue");
}

const CHANGED_DEFAULT = /The default of replicas has changed from 3 to 1/;

test("a download of another version has an unknown verdict, and the changed defaults", async (page, { url }) => {
  await visit(page, url, "updated");
  await importValues(page, `chart: ${address("1.0.0")}\nformation: parallel\n`, { isNew: false });
  await press(page, "Use shop 2.0.0");
  await confirm(page);
  await expectText(readiness(page), /^The effect on it is unknown$/);
  await expectText(page.locator(".chart-update"), CHANGED_DEFAULT);
  await linked(page);
  await page.reload();
  await expectText(readiness(page), /^The effect on it is unknown$/);
  await press(page, "Review");
  await expectText(page.locator(".other-chart"), CHANGED_DEFAULT);
  await expectNoBarriers(page);
  await screenshot(page, "other-version");
  await page.getByRole("radio", { name: "Other values" }).check();
  await expectText(page.locator(".other-chart"), /replaces shop 1.0.0 with shop 2.0.0/);
  await expectCount(page.getByText(/Nothing changes|The manifests are the same/), 0);
}, options);

for (const [chart, verdict] of [["shop 1.0.0", /unknown$/], ["another version of shop", /unknown$/], ["shop 2.0.0", /^No change$/]]) {
  test(`values that name no chart run with ${chart}, if the user says so`, async (page, { url }) => {
    await visit(page, url, "updated");
    await importValues(page, "formation: parallel\n", { isNew: false });
    await confirm(page, chart);
    await expectText(readiness(page), verdict);
    await show(page, "Changes");
    await page.getByRole("radio", { name: "Other values" }).check();
    await expectText(page.locator(".changes"), chart === "shop 2.0.0" ? /Nothing changes/ : new RegExp(`replaces ${chart} with`));
  }, options);
}

test("with both packages, the verdict compares both charts", async (page) => {
  await importChart(page, pack(SHOP));
  await importValues(page, "formation: parallel\n", { isNew: false });
  await confirm(page);
  await expectText(readiness(page), /^No change$/);
  await importChart(page, pack(SHOP_2));
  await expectText(readiness(page), /^This change is dangerous$/);
  await expectText(page.locator(".chart-update"), CHANGED_DEFAULT);
}, { ...options, isReady: true });

test("an image that can't be parsed isn't ready, and has its warning at the field", async (page, { url }) => {
  await visit(page, url);
  for (const tag of ["", "1 beta", "ghcr.io/acme/shop:1"]) {
    await at(page, "image/tag").fill(tag);
    await expectText(field(page, "image/tag"), /its image is invalid/);
    await expectText(readiness(page), /^Not ready to apply$/);
    await at(page, "image/tag").fill("2");
    await expectText(readiness(page), /^Ready to apply$/);
  }
}, options);

test("a tag that the chart leaves empty is the visitor's to set", async (page, { url }) => {
  await visit(page, url, "untagged");
  await expectText(field(page, "image/tag"), /its tag is empty/);
  await expectCount(page.getByText("tell the chart’s author"), 0);
  await screenshot(page, "empty-tag");
  await at(page, "image/tag").fill("2");
  await expectText(readiness(page), /^Ready to apply$/);
}, options);

for (const [custom, path, question] of [
  ["ingress: { enabled: true }", "ingress/host", /shop.test is the chart’s sample/],
  ['ingress: { enabled: true, host: "" }', "ingress/host", /has a rule without a host/],
  ["nodePort: 80", "nodePort", /refuses the node port 80/],
]) {
  test(`the page asks once about ${custom}`, async (page, { url }) => {
    await visit(page, url);
    await importValues(page, `custom: { ${custom} }\n`);
    await expectText(page.locator(".to-do"), question);
    await press(page, "Download");
    await expectFocus(at(page, path));
    await expectText(field(page, path), question);
    await expectNoBarriers(page);
    await screenshot(page, `doubt-${path.replace("/", "-")}`);
    await field(page, path).getByRole("button", { name: "Yes, keep it" }).click();
    await expectText(readiness(page), /^Ready to apply$/);
    await linked(page);
    await page.reload();
    await expectText(readiness(page), /^Ready to apply$/);
  }, options);
}

test("the steps wait for the application, and show its address", async (page, { url }) => {
  await visit(page, url);
  await importValues(page, "custom: { ingress: { enabled: true, host: shop.acme.test }, nodePort: 30080 }\n");
  await expectText(readiness(page), /^Ready to apply$/);
  await show(page, "Install");
  await page.getByText("http://shop.acme.test").scrollIntoViewIfNeeded();
  await page.getByText("kubectl get --namespace default service/shop-web").waitFor();
  await expectNoBarriers(page);
  await screenshot(page, "address");
  for (const tool of ["kubectl", "Helm", "Flux"]) {
    await page.getByRole("radio", { name: tool }).check();
    await expectText(page.locator(".checklist"), /statefulset\/shop[^]*kubectl rollout status --namespace default deployment\/shop-web/);
  }
}, options);

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, a thrown sentence stands beside its field`, async (page, { url }) => {
    await visit(page, url, "password");
    await expectText(field(page, "admin/password"), /error\s+set a password/);
    await expectCount(page.getByText("throw("), 0);
    await expectNoBarriers(page);
    await screenshot(page, `thrown-${name}`);
    await at(page, "admin/password").pressSequentially("s3cr3t", { delay: 100 });
    await showHalf(page, "Settings");
    await expectText(readiness(page), /^Ready to apply$/);
    await expectValue(at(page, "admin/password"), "s3cr3t");
  }, { ...options, ...device });
}

test("a key that only a template names gets a field", async (page, { url }) => {
  await visit(page, url, "unlisted");
  await expectText(field(page, "admin/licence"), /buy it first/);
  await press(page, "Download");
  await expectFocus(at(page, "admin/licence"));
  await page.keyboard.type("abc");
  await expectText(readiness(page), /^Ready to apply$/);
}, options);

it("the export tells the author how to mark a value that a template asks for", { skip: skipWithoutProgram }, () => {
  const run = (chart) => spawnSync(RQCHART, ["export", "page", "--chart", pack(chart), "-d", temporaryFolder()], { encoding: "utf8" }).stderr;
  assert.match(run(NEEDS_PASSWORD), /custom.schema.json: list it under "required"/);
  assert.doesNotMatch(run(SHOP), /required/);
});

test("the search finds keys inside mappings, and commented keys", async (page, { url }) => {
  await visit(page, url);
  await importValues(page, "custom: { admin: { nickname: a } }\n");
  await show(page, "All settings");
  for (const [word, path] of [["log_level", "env"], ["admin.password", "admin/password"], ["nickname", "admin/nickname"]]) {
    await searchField(page).fill(word);
    await expectText(page.locator(".found"), /^1 setting$/);
    await field(page, path).waitFor();
  }
}, options);

for (const text of ["# Ours.\nreplicas: 2\nimage:\n  tag: \"2.0\"\ncolour: red\n", "# Ours.\nreplicaCount: 2\nimage:\n  tag: \"2.0\"\ncolour: red\n"]) {
  test(`the page offers to move ${JSON.stringify(text)} below custom, and notes the unknown key`, async (page, { url }) => {
    await visit(page, url);
    await importValues(page, text);
    await page.getByText("Its values belong below").waitFor();
    await expectText(readiness(page), /^Not ready to apply$/);
    await expectNoBarriers(page);
    await screenshot(page, "misplaced");
    await press(page, "Move them below custom");
    await expectValues(page, `custom:\n${text.replace(/^(?=.)/gm, "  ")}`);
    await show(page, "Quick start");
    await findings(page).getByRole("button", { name: /custom.colour The chart doesn’t have this key/ }).click();
    await expectFocus(at(page, "colour"));
  }, options);
}

test("values for the database stay where they are", async (page, { url }) => {
  await visit(page, url);
  await importValues(page, "replicas: 5\n");
  await expectText(readiness(page), /^Not ready to apply$/);
  await press(page, "They are for the database");
  await expectText(readiness(page), /^Ready to apply$/);
  await importValues(page, "replicas: 5\ncustom: { replicas: 2 }\n");
  await expectText(readiness(page), /^Ready to apply$/);
}, options);

test("a number with a secret name is in a link only if the user ticks it", async (page, { url }) => {
  const render = (link) => spawnSync(RQCHART, ["template", "--chart", pack(SHOP), "--from-link", link], { encoding: "utf8" });
  await visit(page, url);
  await importValues(page, "custom: { door: { adminPin: 4711, width: 90 } }\n");
  await linked(page);
  assert.match(render(page.url()).stderr, /missing: custom.door.adminPin\n/);
  await press(page, "Share");
  await page.getByRole("checkbox", { name: "custom.door.adminPin" }).check();
  await eventually(async () => assert.match(render(await page.getByRole("textbox", { name: "Link" }).inputValue()).stdout, /adminPin\W+:4711,\W+width\W+:90/));
}, options);

test("typing replaces a sample, and production has no warning", async (page) => {
  await page.getByRole("radio", { name: "Production" }).check();
  await page.getByRole("radio", { name: "To S3" }).check();
  await press(page, "Replace the sample: Bucket");
  await expectFocus(page.getByLabel("Bucket", { exact: true }));
  await page.keyboard.type("acme");
  await expectValue(page.getByLabel("Bucket", { exact: true }), "acme");
  await expectText(findings(page), /^Ready to apply once .* No problems found$/);
  await show(page, "Install");
  await page.getByText("Your Kubernetes cluster needs 3 nodes").waitFor();
  await screenshot(page, "production");
}, { isNew: true });
