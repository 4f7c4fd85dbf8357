// The first view: the first decisions, the lines of each answer, and one answer to "can I apply this?".
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import {
  checked, confirmRunning, DEVICES, downloadBy, eventually, expectCount, expectFocus, expectTab, expectText, expectValues, findings, holdAnswers,
  importValues, searchField, show, showHalf, test, useBrowser,
} from "./page.mjs";

useBrowser();
const LAPTOP = { isNew: true, viewport: { width: 1280, height: 720 } };
const choose = (page, name) => page.getByRole("radio", { name }).check();
const readiness = (page) => findings(page).locator(".readiness");

/** Counts the elements that are wholly in the visible part of another one. */
const countInView = (page, selector, parent) =>
  page.locator(selector).evaluateAll((all, outer) => {
    const { top, bottom } = document.querySelector(outer).getBoundingClientRect();
    return all.map((one) => one.getBoundingClientRect()).filter((box) => box.top >= top && box.bottom <= bottom).length;
  }, parent);

test("the first view has the manifests and four questions", async (page) => {
  await expectTab(page, "Manifests");
  await expectText(page.locator(".strip"), /3 pods10Gi disksNo passwordNo backups$/);
  assert.ok((await countInView(page, ".line", ".code")) >= 20);
  assert.ok((await countInView(page, ".answers", "#settings-panel")) >= 4);
  await expectText(readiness(page), /^Ready to apply$/);
}, LAPTOP);

test("each answer brings changed lines into view, and marks all new objects", async (page) => {
  const steps = [["radio", "Yes", "StatefulSet"], ["radio", "To S3", "CronJob"], ["radio", "by host name", "Ingress"], ["switch", "Monitoring", "PrometheusRule"]];
  for (const [role, name, kind] of steps) {
    await page.getByRole(role, { name }).check();
    await page.getByRole("tab", { name: new RegExp(`^${kind} `), selected: true }).waitFor();
    await eventually(async () => assert.ok((await countInView(page, ".line.touched", ".code")) > 0, name));
  }
  await expectCount(page.getByRole("tab", { name: /^(ConfigMap rqlite-(dashboard|metrics)|PodMonitor|PrometheusRule) .*changed by the last edit/ }), 4);
}, LAPTOP);

test("an answer with several edits is one change, however slow the engine is", async (page) => {
  await page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    // That is longer than the pause that ends an undo step.
    Worker.prototype.postMessage = function (message) {
      setTimeout(() => postMessage.call(this, message), message.call === "edit" ? 1200 : 0);
    };
  });
  await page.getByRole("switch", { name: "Monitoring" }).check();
  await page.getByRole("tab", { name: /^PrometheusRule /, selected: true }).waitFor();
  await expectCount(page.getByRole("tab", { name: /^(ConfigMap rqlite-(dashboard|metrics)|PodMonitor|PrometheusRule) .*changed by the last edit/ }), 4);
  await page.getByRole("button", { name: "Undo" }).click();
  await expectValues(page, "formation: parallel\n");
}, LAPTOP);

test("an edit doesn't lead away from an object that was opened after it", async (page) => {
  await page.clock.install();
  const release = await holdAnswers(page);
  await page.getByRole("switch", { name: "Monitoring" }).check();
  const tab = page.getByRole("tab", { name: /^PodDisruptionBudget / });
  await tab.click();
  await release();
  await checked(page);
  await page.clock.runFor(1000);
  assert.equal(await tab.getAttribute("aria-selected"), "true");
}, LAPTOP);

test("on a phone, the tab of the open object is in view", async (page) => {
  await showHalf(page, "Result");
  await eventually(async () => {
    const { x, width } = await page.getByRole("tab", { name: /^StatefulSet /, selected: true }).boundingBox();
    assert.ok(x >= 0 && x + width <= DEVICES.phone.viewport.width, `it begins at ${x}`);
  });
}, { isNew: true, ...DEVICES.phone });

test("Manifests opens at the last edit, so its tabs don't move under a finger", async (page) => {
  await showHalf(page, "Result");
  await show(page, "Diagram");
  await showHalf(page, "Settings");
  await page.getByRole("switch", { name: "Monitoring" }).check();
  await checked(page);
  await showHalf(page, "Result");
  const firstFrame = await page.getByRole("tab", { name: "Manifests" }).evaluate((tab) => new Promise((resolve) => {
    tab.click();
    // The second callback still sees what the first frame has drawn.
    const read = () => {
      const selected = document.querySelector(".files [aria-selected=true]");
      resolve({ title: selected.textContent, right: selected.getBoundingClientRect().right });
    };
    requestAnimationFrame(() => requestAnimationFrame(read));
  }));
  assert.match(firstFrame.title, /^PrometheusRule /);
  assert.ok(firstFrame.right <= DEVICES.phone.viewport.width, `its tab ends at ${firstFrame.right}`);
}, { isNew: true, ...DEVICES.phone });

test("only Production promises to survive a node, and Try it takes it back", async (page) => {
  const promise = page.getByText("Keeps working if one pod or node fails.");
  await expectCount(promise, 0);
  await choose(page, "Production");
  await promise.waitFor();
  await expectText(page.locator(".strip"), /Password.*TLS between pods.*Backups/);
  await choose(page, "Try it");
  await expectValues(page, "formation: parallel\n");
  await importValues(page, "replicas: 3\n", { isNew: false });
  await show(page, "Quick start");
  await expectCount(page.getByRole("radio", { name: "Production" }), 0);
}, LAPTOP);

test("Download leads to a sample, and then names the Secrets", async (page) => {
  await choose(page, "Production");
  await choose(page, "To S3");
  await expectText(readiness(page), /^Not ready to apply$/);
  await page.getByRole("button", { name: "Download", exact: true }).click();
  await expectFocus(page.getByLabel("Bucket", { exact: true }));
  await page.getByLabel("Bucket", { exact: true }).fill("ours");
  await expectText(readiness(page), /^Ready to apply once (?=.*3 Secrets)(?=.*1 Bucket).* exist$/);
  assert.doesNotMatch(readFileSync(await (await downloadBy(page, "Download")).path(), "utf8"), /my-bucket/);
  await page.getByText(/rqlite.yaml was downloaded. Ready to apply once .*3 Secrets/).waitFor();
}, LAPTOP);

test("the bar and the findings give the same answer, and the bar says what happens", async (page) => {
  await importValues(page, "storage: { size: 20Gi }\n", { isNew: false });
  await confirmRunning(page, "shop", "db");
  await show(page, "Quick start");
  await page.getByLabel("Disk for each pod", { exact: true }).fill("5Gi");
  await expectText(page.locator(".cluster-bar"), /This change needs steps \(it replaces every disk/);
  await expectText(readiness(page), /^This change needs steps$/);
  await choose(page, "To S3");
  for (const place of [page.locator(".cluster-bar strong"), readiness(page)]) await expectText(place, /^Not ready to apply\. This change needs steps$/);
}, LAPTOP);

test("values that are pasted over the whole editor are an import", async (page) => {
  await expectValues(page, "formation: parallel\n");
  await page.evaluate(() => navigator.clipboard.writeText("replicas: 5\n"));
  await page.locator(".cm-content").press("Control+End");
  await page.keyboard.press("Control+v");
  await expectValues(page, "formation: parallel\nreplicas: 5\n");
  await checked(page);
  await expectCount(page.locator(".cluster-bar"), 0);
  await page.locator(".cm-content").press("Control+a");
  await page.keyboard.press("Control+v");
  await page.getByRole("button", { name: "Yes, it runs" }).waitFor();
  await expectValues(page, "replicas: 5\n");
}, LAPTOP);

test("the search finds the name that Kubernetes has for a setting", async (page) => {
  await searchField(page).fill("imagePullSecrets");
  await page.locator('[data-path="/image/pullSecrets"]').waitFor();
});

test("the scorecard's heading counts its red rows", async (page) => {
  await choose(page, "1 pod");
  await checked(page);
  await show(page, "Simulate");
  await page.getByRole("button", { name: /^Show all \d+ scenarios/ }).click();
  await expectText(page.locator(".scorecard h2"), new RegExp(`^${await page.locator(".scorecard th + td.error").count()} of`));
}, LAPTOP);
