// The visitor's work is one value: a release, its chart, its values, and what is known of its cluster.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe } from "node:test";
import { fileURLToPath } from "node:url";
import { exportPage, importChart, pack } from "./charts.mjs";
import { answer, asRunning, contentOf, linkTo, paste, render } from "./clusters.mjs";
import {
  checked, DEVICES, DIST, downloadBy, dropFile, expectCount, expectNoBarriers, expectText, expectValue, expectValues, findings, importValues, linked, screenshot,
  show, skipWithoutProgram, test, useBrowser,
} from "./page.mjs";
import { serve } from "./serve.mjs";
import { temporaryFolder } from "./temporary.mjs";

const SHOP = fileURLToPath(new URL("../../examples/shop-chart", import.meta.url));
const wiki = (version, values = "") => ({
  "Chart.yaml": `{ name: wiki, version: ${version}, extends: rqlite }`,
  "custom.schema.json": "{}",
  "values.yaml": `${values}custom:\n  podAnnotations: {}\n  tolerations: []\n`,
  "templates/app.yaml.tera": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: {{ release }}-app, namespace: {{ namespace }} }\ndata: { all: {{ custom | toJson }} }\n",
});
const [WIKI, WIKI_2] = [wiki("1.0.0"), wiki("2.0.0", "replicas: 1\n")];

const root = temporaryFolder();
useBrowser({
  host: async () => {
    cpSync(DIST, root, { recursive: true });
    if (!skipWithoutProgram) for (const [folder, chart] of Object.entries({ shop: SHOP, wiki: WIKI, updated: WIKI })) exportPage(chart, join(root, folder));
    return serve(root);
  },
});
const options = { skip: skipWithoutProgram, isNew: true };
const onSite = { skip: skipWithoutProgram, isReady: false };

const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();
const bar = (page) => page.locator(".cluster-bar");
const readiness = (page) => findings(page).locator(".readiness");
const namespaceOf = (page) => page.getByLabel("Namespace", { exact: true });
const pastedField = (page) => page.getByLabel("Paste its output here");
const objectsOf = (namespace, values = "") => asRunning(render("shop", values, "--namespace", namespace));

async function pasteObjects(page, namespace, values) {
  await page.evaluate(() => document.activeElement.blur());
  await paste(page, objectsOf(namespace, values));
  await expectText(bar(page), new RegExp(`The release shop runs already in ${namespace}`));
}

async function downloadValues(page) {
  await show(page, "Install");
  return (await contentOf(await downloadBy(page, "Download values.yaml"))).toString();
}

async function visit(page, url, folder) {
  await page.goto(`${url}${folder}/index.html`);
  await checked(page);
}

async function typeAt(page, key, text) {
  await show(page, "values.yaml");
  await page.locator(".cm-content").click();
  await page.keyboard.press(key);
  await page.keyboard.insertText(text);
  await checked(page);
}

async function openLink(page, link) {
  await linked(page);
  await page.evaluate((hash) => (location.hash = hash), link);
  await page.getByText("Opened from the link.").waitFor();
  await press(page, "Close");
}

describe("the objects of one release", () => {
  const RELEASED = "# The release shop runs already in the namespace prod. A plain kubectl apply can lose its data.\n# Change it with: rqchart apply shop --namespace prod --values values.yaml\n";

  for (const [file, text] of Object.entries({ "a released download": RELEASED, "such a file from Windows, below a comment": `# Ours\n${RELEASED}`.replaceAll("\n", "\r\n") })) {
    test(`are dropped for ${file} of another`, async (page) => {
      await pasteObjects(page, "staging");
      await dropFile(page.locator("body"), `${text}replicas: 5\n`);
      await expectText(bar(page), /runs already in prod\. The effect on it is unknown/);
      await expectValue(pastedField(page), "");
      await press(page, "Undo");
      await expectText(bar(page), /runs already in staging\. No change/);
    }, options);
  }

  test("stay for a download of the same release", async (page) => {
    await pasteObjects(page, "prod");
    await dropFile(page.locator("body"), `${RELEASED}replicas: 5\n`);
    await expectText(bar(page), /runs already in prod\. Safe change/);
  }, options);

  test("are refused beside those of another", async (page) => {
    await paste(page, objectsOf("staging") + objectsOf("prod"));
    await expectText(page.getByRole("alert"), /several releases: shop in staging, shop in prod\./);
    await expectCount(bar(page), 0);
  }, options);

  test("replace the values of another, and undo restores both", async (page) => {
    await pasteObjects(page, "prod", "storage: { size: 30Gi }");
    await answer(page, "5 pods");
    await checked(page);
    await pasteObjects(page, "staging");
    await page.getByText("Your values were for shop in prod").waitFor();
    await expectText(bar(page), /No change/);
    await press(page, "Undo");
    await expectText(bar(page), /runs already in prod\. Safe change/);
    await expectValue(pastedField(page), objectsOf("prod", "storage: { size: 30Gi }"));
  }, options);

  for (const [place, device] of Object.entries(DEVICES)) {
    test(`meet another name only for a move, on a ${place}`, async (page) => {
      await pasteObjects(page, "staging");
      if (place === "phone") await page.locator("header .fold").click();
      await namespaceOf(page).fill("prod");
      await expectText(bar(page), /Does the release shop in prod run already\?/);
      await expectCount(page.locator(".checklist"), 0);
      await expectNoBarriers(page);
      await screenshot(page, `renamed-${place}`);
      await namespaceOf(page).fill("staging");
      await expectText(bar(page), /No change/);
      await namespaceOf(page).fill("prod");
      await press(page, "No, move the rows of shop in staging to it");
      await expectText(page.locator(".plan-steps"), /rqchart restore shop -n prod/);
    }, { ...options, ...device });
  }
});

describe("a link", () => {
  test("keeps each earlier work with its release, also for another tab", async (page, { context, url }) => {
    await page.getByLabel("Release name").fill("billing");
    await namespaceOf(page).fill("finance");
    await page.locator(".kube input").fill("1.33");
    await answer(page, "5 pods");
    await openLink(page, linkTo({ name: "shop" }, {}));
    await answer(page, "1 pod");
    await openLink(page, linkTo({ name: "wiki" }, { replicas: 7 }));
    await linked(page);
    const other = await context.newPage();
    await other.goto(`${url}?view=form`);
    for (const tab of [other, page]) {
      await show(tab, "All settings");
      await tab.locator("summary", { hasText: "Examples" }).click();
      await tab.getByRole("button", { name: "Use Previous values of billing in finance" }).scrollIntoViewIfNeeded();
    }
    await page.getByRole("button", { name: "Use Previous values of shop in default" }).waitFor();
    await expectNoBarriers(page);
    await screenshot(page, "previous-values");
    await press(page, "Use Previous values of billing in finance");
    await expectValue(page.getByLabel("Release name"), "billing");
    await expectValue(namespaceOf(page), "finance");
    await expectValue(page.locator(".kube input"), "1.33");
    await expectValues(page, /^replicas: 5$/m);
  }, options);
});

test("a comment at the top doesn't end a move", async (page) => {
  await paste(page, "USER-SUPPLIED VALUES:\nreplicaCount: 3\nconfig: { users: [{ username: ada, password: correct-horse, perms: [all] }] }\n");
  await press(page, "Continue");
  await typeAt(page, "Control+Home", "# Ours\n");
  await show(page, "Install");
  await page.getByRole("button", { name: "Download secrets.yaml" }).waitFor();
  await press(page, "Start without the old rows");
  await page.getByText("These steps install a new cluster").waitFor();
}, options);

test("typing the comment of a download changes nothing", async (page) => {
  await typeAt(page, "Control+Home", "# The release shop runs already in the namespace prod.\n");
  await expectCount(bar(page), 0);
  assert.match(await downloadValues(page), /^# For the release rqlite in the namespace default, with the built-in chart \S+\.\nformation: parallel\n$/);
}, options);

test("a download records its release and the version of its chart", async (page, { url }) => {
  await visit(page, url, "updated");
  await namespaceOf(page).fill("docs");
  const values = await downloadValues(page);
  assert.match(values, /^# For the release wiki in the namespace docs, with the chart wiki 1\.0\.0\.\n/);
  exportPage(WIKI_2, join(root, "updated"));
  await page.goto(`${url}icon.svg`);
  await page.evaluate(() => [localStorage, sessionStorage].map((storage) => storage.clear()));
  await visit(page, url, "updated");
  await dropFile(page.locator("body"), values);
  await expectText(page.locator(".chart-update"), /The default of replicas has changed from 3 to 1/);
  await expectValue(namespaceOf(page), "docs");
  await press(page, "Yes, it runs");
  await press(page, "Continue");
  await expectText(readiness(page), /^The effect on it is unknown$/);

  // With the old package, the site offers its own version.
  await importChart(page, pack(WIKI));
  await expectText(readiness(page), /^No change$/);
  await page.getByText("Your values use wiki 1.0.0, and this site has 2.0.0.").waitFor();
  await expectNoBarriers(page);
  await screenshot(page, "site-version");
  await press(page, "Use wiki 2.0.0");
  await expectText(readiness(page), /^This change is dangerous$/);
}, onSite);

describe("a key that could be the application's", () => {
  const question = (page) => page.locator(".banner", { hasText: "Its values belong below" });

  test("gets a question after an import", async (page, { url }) => {
    await visit(page, url, "shop");
    await importValues(page, "replicas: 5\nresources: { limits: { memory: 1Gi } }\n");
    await expectText(question(page), /Are replicas, resources meant for shop/);
    await expectText(readiness(page), /^Not ready to apply$/);
    await linked(page);
    await page.reload();
    await press(page, "They are for the database");
    await expectCount(question(page), 0);
  }, onSite);

  test("gets one question for each paste into the editor", async (page, { url }) => {
    await visit(page, url, "wiki");
    await typeAt(page, "Control+End", "podAnnotations: { a: b } # ours\ntolerations: []\n");
    await expectText(question(page), /Are podAnnotations, tolerations meant for wiki/);
    await press(page, "Move them below custom");
    await expectValues(page, "formation: parallel\ncustom:\n  podAnnotations: { a: b } # ours\n  tolerations: []\n");
    await typeAt(page, "Control+End", "tolerations: []\n");
    await expectText(question(page), /Is tolerations meant for wiki/);
    await press(page, "They are for the database");
    await typeAt(page, "Control+End", "replicas: 5\n");
    await expectCount(question(page), 0);
  }, onSite);

  test("gets none from the form, a link or a download", async (page, { url, context }) => {
    const expectFivePods = async (tab) => {
      await expectValues(tab, /^replicas: 5$/m);
      await checked(tab);
      await expectCount(question(tab), 0);
    };
    await visit(page, url, "shop");
    await answer(page, "5 pods");
    await expectFivePods(page);
    await linked(page);
    const [link, values] = [page.url(), await downloadValues(page)];
    await dropFile(page.locator("body"), values);
    await page.getByText("values.yaml was imported").waitFor();
    await expectFivePods(page);
    await linked(page);
    await page.evaluate(() => localStorage.clear());
    const other = await context.newPage();
    await other.goto(link);
    await expectFivePods(other);
  }, onSite);

  test("isn't converted unasked, and never replaces the database's image", async (page, { url }) => {
    await visit(page, url, "shop");
    await importValues(page, "replicaCount: 5\nimage: { repository: ghcr.io/acme/shop }\n");
    await question(page).waitFor();
    await press(page, "Convert them");
    await press(page, "Continue");
    await expectValues(page, /^replicas: 5$/m);
    assert.doesNotMatch(await downloadValues(page), /^[^#]*ghcr\.io/m);
  }, onSite);
});
