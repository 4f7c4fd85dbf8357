// What the browser keeps of a draft after its tab is closed, and the drafts that released pages have stored.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe } from "node:test";
import { contentOf, linkTo } from "./clusters.mjs";
import {
  checked, downloadBy, eventually, expectCount, expectNoBarriers, expectText, expectValue, expectValues, importValues, linked, openTab, ready, replicas, screenshot, show,
  showOtherFiles, test, useBrowser,
} from "./page.mjs";

useBrowser();

const USERS = "# Ours\nauth:\n  probePassword: s3cret-1\n  memberPassword: s3cret-2\n  users:\n    - { username: app, password: s3cret-3, permissions: [all] }\n";
const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();
const kept = (page) => page.evaluate(() => JSON.stringify({ ...localStorage }));
const expectKept = (page, pattern) => eventually(async () => assert.match(await kept(page), pattern));
const expectGone = (page, pattern) => eventually(async () => assert.doesNotMatch(await kept(page), pattern));

describe("a new draft", () => {
  test("keeps its passwords only in its tab", async (page, { context, url }) => {
    await importValues(page, USERS, { isNew: false });
    await linked(page);
    await page.reload();
    await expectValues(page, USERS);
    await expectKept(page, /# Ours/);
    assert.doesNotMatch(await kept(page), /s3cret/);

    const other = await openTab(context, url);
    await expectValues(other, /^# Ours\nauth:\n {2}users:\n.*username: app/);
    await expectText(other.locator(".to-do"), /Enter what has stayed in another tab: auth\./);
    await showOtherFiles(other);
    await press(other, "values.yaml");
    await other.getByRole("dialog").getByLabel("auth.probePassword").waitFor();
    await expectNoBarriers(other);
    await screenshot(other, "passwords-in-other-tab");
  });

  test("keeps them out of the previous values, too", async (page) => {
    await importValues(page, USERS);
    await linked(page);
    await page.evaluate((hash) => (location.hash = hash), linkTo({}, { replicas: 7 }));
    await expectKept(page, /rqchart\.previous/);
    assert.doesNotMatch(await kept(page), /s3cret/);
    await page.locator("summary", { hasText: "Examples" }).click();
    await press(page, "Use Previous values of rqlite in default");
    await expectValues(page, USERS);
  });

  test("keeps text that doesn't parse only in its tab", async (page, { context, url }) => {
    await importValues(page, "replicas: 5\n");
    await expectKept(page, /replicas: 5/);
    await show(page, "values.yaml");
    await page.locator(".cm-content").press("Control+End");
    await page.keyboard.insertText("auth: { probePassword: s3cret\n");
    await expectKept(page, /isIncomplete\W+true/);
    assert.doesNotMatch(await kept(page), /s3cret/);

    const other = await openTab(context, url);
    await expectValues(other, "replicas: 5\n");
    await press(other, "Download");
    await expectText(other.locator(".banner.notice"), /have stayed in their tab/);
    await screenshot(other, "syntax-error-in-other-tab");
    await press(other, "Yes, keep it");
    assert.match((await contentOf(await downloadBy(other, "Download"))).toString(), /\n {2}replicas: 5\n/);
  });
});

describe("a draft of a released page", () => {
  const release = { name: "shop", namespace: "prod", kubeVersion: "1.33" };
  const data = { amount: "300", unit: "MB", source: "none", file: "", dump: "", store: "" };

  async function openStored(page, url, items) {
    await page.goto(`${url}icon.svg`);
    await page.evaluate((all) => {
      sessionStorage.clear();
      for (const [key, value] of Object.entries(all)) localStorage.setItem(`rqchart.${key}`, JSON.stringify(value));
    }, items);
    await page.goto(url);
    await ready(page);
  }

  test("opens whole, and keeps its passwords until it is downloaded", async (page, { context, url }) => {
    await openStored(page, url, { document: { release, text: USERS }, imported: { name: "values.yaml", text: USERS } });
    await replicas(page).fill("5");
    await expectKept(page, /replicas: 5/);
    await expectValues(await openTab(context, url), `${USERS}replicas: 5\n`);
    await downloadBy(page, "Download");
    await expectGone(page, /s3cret/);
    await press(page, "Undo");
    await expectGone(page, /replicas: 5/);
    assert.doesNotMatch(await kept(page), /s3cret/);
  }, { isReady: false });

  test("keeps them among the previous values until it is discarded", async (page, { url }) => {
    await openStored(page, url, { document: { release, text: "replicas: 5\n" }, earlier: { release: { ...release, name: "billing" }, text: USERS } });
    await page.locator("summary", { hasText: "Examples" }).click();
    assert.match(await kept(page), /s3cret-3/);
    await press(page, "Discard: Previous values of billing in prod");
    await expectGone(page, /s3cret/);

    // The open draft had no passwords, so it gets none.
    await show(page, "values.yaml");
    await page.locator(".cm-content").press("Control+End");
    await page.keyboard.insertText(USERS);
    await expectKept(page, /# Ours/);
    assert.doesNotMatch(await kept(page), /s3cret/);
  }, { isReady: false });

  const text = "# Converted\nreplicas: 5\n";
  const imported = { data, import: { id: "1", values: {} } };
  const running = { running: ["prod/shop"], "running.values": { id: "prod/shop", values: {}, isExact: true } };
  for (const [knowledge, items, place, expected] of [
    ["that its values run", { ...running, context: imported, "import.answer": { id: "1", runs: true } }, ".cluster-bar", /Safe change from your import/],
    ["only that its release runs", { running: "prod/shop", data }, ".cluster-bar", /The effect on it is unknown/],
    ["of an open question", { context: imported }, ".cluster-bar", /Do the imported values belong/],
    ["of a move", { data, move: { heading: "# Converted", values: {}, secretNames: [] } }, ".install", /beside your old cluster/],
  ]) {
    test(`still knows ${knowledge}`, async (page, { url }) => {
      await openStored(page, url, { document: { release, text }, ...items });
      await page.reload();
      await checked(page);
      await show(page, "Install");
      await expectText(page.locator(place), expected);
      await expectValue(page.locator(".kube input"), "1.33");
      await show(page, "Quick start");
      await expectValue(page.locator("#data-amount"), "300");
      await expectValues(page, text);
      await expectCount(page.getByRole("alert"), 0);
    }, { isReady: false });
  }
});

// Never change this file. That commit's page has stored it for the running release shop, after a link had replaced other values.
describe("the work of the page of c5669ca", () => {
  const { thisTab, newTabs, download } = JSON.parse(readFileSync(new URL("released/c5669ca.json", import.meta.url), "utf8"));
  const text = `${USERS}replicas: 5\n`;

  async function openWork(page, url, storages) {
    await page.goto(`${url}icon.svg`);
    await page.evaluate(([session, local]) => {
      Object.assign(sessionStorage, session);
      Object.assign(localStorage, local);
    }, storages);
    await page.goto(url);
    await ready(page);
  }

  test("opens whole in its tab", async (page, { url }) => {
    await openWork(page, url, [thisTab, newTabs]);
    await expectText(page.locator(".cluster-bar"), /shop runs already in prod. Safe change from your import \(it adds pods\)/);
    await show(page, "Quick start");
    await expectValue(page.locator("#data-amount"), "30");
    await expectValues(page, text);
  }, { isReady: false });

  test("opens in a new tab, with its previous values and without its passwords", async (page, { url }) => {
    await openWork(page, url, [{}, newTabs]);
    await expectText(page.locator(".to-do"), /Enter what has stayed in another tab: auth\./);
    await expectValues(page, "# Ours\nauth:\n  users:\n    - { username: app, permissions: [all] }\nreplicas: 5\n");
    await show(page, "All settings");
    await page.locator("summary", { hasText: "Examples" }).click();
    await press(page, "Use Previous values of rqlite in default");
    await expectValues(page, "# Billing\nreplicas: 7\n");
  }, { isReady: false });

  test("has a download that names its release", async (page) => {
    await importValues(page, download, { isNew: false });
    await expectText(page.locator(".cluster-bar"), /shop runs already in prod/);
    await expectValues(page, text);
  });
});
