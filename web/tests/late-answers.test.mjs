// Answers of the engine that come after the user has gone on.
import assert from "node:assert/strict";
import {
  allAnswered, checked, eventually, expectCount, expectValues, holdAnswers, importValues, linked, openTab, press, ready, replicas, show, test, useBrowser,
  whenHeld,
} from "./page.mjs";

useBrowser();

/** Waits until the page has asked for the link of its address. Timers run in order, so a slow machine changes nothing. */
const afterAddressDelay = (page) => page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 400)));

test("the dialog Share gets its link, although the address asks for one meanwhile", async (page) => {
  const link = page.getByRole("textbox", { name: "Link" });
  await importValues(page, "podAnnotations: { team: storage }\n");
  await press(page, "Share");
  await press(page, "Tick all");
  await page.keyboard.press("Escape");
  await show(page, "Install");
  const tool = await page.getByRole("radio", { name: "Helm", exact: true }).elementHandle();
  await linked(page);
  await afterAddressDelay(page);
  await allAnswered(page);

  const release = await holdAnswers(page, { only: "share" });
  await press(page, "Share");
  await whenHeld(page, "share");
  await tool.dispatchEvent("click");
  await afterAddressDelay(page);
  await release();
  await eventually(async () => assert.match(await link.inputValue(), /tool=helm/));
  await page.waitForURL(/tool=helm/);
});

/** Sets five replicas, and undoes that while the engine works on one call for them. */
async function undoDuring(page, call) {
  await allAnswered(page);
  const release = await holdAnswers(page, { only: call });
  await replicas(page).fill("5");
  await whenHeld(page, call);
  await press(page, "Undo");
  await checked(page);
  await release();
  await allAnswered(page);
}

test("the simulation has the pods of the values that Undo has restored", async (page) => {
  const pods = page.locator(".stage").getByRole("button", { name: /^rqlite-\d, / });
  await show(page, "Simulate");
  await expectCount(pods, 3);
  await undoDuring(page, "simulator");
  // A run follows the first answer.
  await allAnswered(page);
  assert.equal(await pods.count(), 3);
});

test("a line leads to its setting after Undo", async (page) => {
  const setting = page.locator(".origins").getByRole("button", { name: "formation" });
  const select = () => page.locator(".line", { hasText: "podManagementPolicy" }).click();
  await show(page, "Manifests");
  await select();
  await setting.waitFor();
  await undoDuring(page, "origins");
  if ((await page.locator(".line.selected").count()) === 0) await select();
  await setting.waitFor();
});

/** Imports three replicas and sets five. Returns the function that lets the engine go on with a call for that edit. */
async function editUntil(page, call) {
  await importValues(page, "replicas: 3\n");
  await linked(page);
  const release = await holdAnswers(page, { only: call });
  await replicas(page).fill("5");
  await whenHeld(page, call);
  return release;
}

test("Undo takes back the edit that the form shows, before the engine has written it", async (page) => {
  const release = await editUntil(page, "edit");
  await press(page, "Undo");
  await release();
  await checked(page);
  await expectValues(page, "replicas: 3\n");
  await press(page, "Redo");
  await expectValues(page, "replicas: 5\n");
});

test("an edit doesn't change the values that have replaced its own", async (page) => {
  const release = await editUntil(page, "edit");
  await page.locator("summary", { hasText: "Examples" }).click();
  await press(page, "Use Defaults");
  await release();
  await checked(page);
  await expectValues(page, "");
});

test("a new tab gets the last edit, although its tab was reloaded at once", async (page, { context, url }) => {
  await editUntil(page, "conceal");
  await page.reload();
  await ready(page);
  await linked(page);
  await expectValues(await openTab(context, url), "replicas: 5\n");
});
