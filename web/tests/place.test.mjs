// The user's place: tabs and the scenario are in the address and in the browser's history.
import assert from "node:assert/strict";
import {
  allAnswered, checked, DEVICES, expectCount, expectTab, expectValue, expectValues, holdRequests, importValues, linked, replicas, show, showHalf, test,
  useBrowser,
} from "./page.mjs";

useBrowser();

const scenario = (page) => page.getByRole("combobox", { name: "Scenario" });
const entries = (page) => page.evaluate(() => history.length);

test("going back and forth changes tabs and scenarios, and never the values", async (page) => {
  await show(page, "Manifests");
  await replicas(page).fill("5");
  await linked(page);
  await show(page, "Simulate");
  await scenario(page).selectOption("disk-lost");
  await replicas(page).fill("7");
  await linked(page);
  const link = new URL(page.url()).hash;
  await page.goBack();
  await expectValue(scenario(page), "leader-kill");
  await page.goBack();
  await expectTab(page, "Manifests");
  await page.goBack();
  await expectCount(page.locator(".pod"), 7);
  assert.equal(new URL(page.url()).hash, link);
  // The entry had no link when it was left.
  await page.reload();
  await expectCount(page.locator(".pod"), 7);
  for (let step = 0; step < 3; step += 1) await page.goForward();
  await expectValue(scenario(page), "disk-lost");
  await expectValue(replicas(page), "7");
});

test("going forward to a link restores the changes that were made there in other tabs", async (page) => {
  await replicas(page).fill("5");
  await linked(page);
  await page.evaluate(() => (location.hash = "#v=1"));
  await expectCount(page.locator(".pod"), 3);
  await show(page, "Manifests");
  await replicas(page).fill("7");
  await linked(page);
  await page.evaluate(() => history.go(-2));
  await expectCount(page.locator(".pod"), 5);
  await page.goForward();
  await expectCount(page.locator(".pod"), 7);
});

for (const [name, device] of Object.entries(DEVICES)) {
  test(`a reload keeps the place on a ${name}`, async (page) => {
    await page.getByRole("radio", { name: "5 pods" }).check();
    await linked(page);
    await showHalf(page, "Result");
    await show(page, "Changes");
    await page.reload();
    await expectTab(page, "Changes");
    if (name === "phone") for (let step = 0; step < 2; step += 1) await page.goBack();
    await expectTab(page, "Quick start");
    await page.getByRole("radio", { name: "5 pods", checked: true }).waitFor();
  }, { ...device, isNew: true });
}

test("a slow reload keeps the change that the address gets meanwhile", async (page, { url }) => {
  await importValues(page, "# Mine\nreplicas: 5\n");
  await linked(page);
  const release = await holdRequests(page, ({ pathname }) => pathname === new URL(url).pathname);
  const earlier = page.url();
  const isWritten = page.waitForEvent("framenavigated", (frame) => frame.url() !== earlier);
  const isLoaded = page.waitForEvent("load");
  // The address follows after a pause, so the reload begins with the earlier link.
  await replicas(page).evaluate((field) => {
    field.value = "7";
    field.dispatchEvent(new Event("input", { bubbles: true }));
    field.dispatchEvent(new Event("change", { bubbles: true }));
    location.reload();
  });
  await isWritten;
  release();
  await isLoaded;
  await checked(page);
  await expectValues(page, "# Mine\nreplicas: 7\n");
});

test("a link opens if it is reloaded before the page has started", async (page, { url }) => {
  await replicas(page).fill("5");
  await linked(page);
  await page.goto(`${url}icon.svg`);
  await page.route("**/assets/index-*.js", (route) => route.fulfill({ contentType: "text/javascript", body: "" }), { times: 1 });
  await page.goto(`${url}#v=1,s=q1YqS8wpTS1WsqpWKkotyMlMTgSyzWtrAQ`);
  await page.reload();
  await expectValues(page, "replicas: 7\n");
});

test("typing adds no entries, and neither does the scenario of a link", async (page, { context }) => {
  const count = await entries(page);
  for (const text of ["5", "7"]) {
    await replicas(page).fill(text);
    await linked(page);
  }
  assert.equal(await entries(page), count);
  const other = await context.newPage();
  const steps = Buffer.from('{"name":"a","steps":[{"at":"5s","what":"freeze","which":"leader"}]}').toString("base64url");
  await other.goto(`${page.url().split(/[?#]/)[0]}#v=1,p=${steps}`);
  await other.locator(".steps li", { hasText: "freeze" }).waitFor();
  await allAnswered(other);
  assert.equal(await entries(other), 2); // the empty tab, and the link
});

test("unknown words in the address are ignored", async (page) => {
  await expectTab(page, "Simulate");
  await page.locator(".simulate .outcome").waitFor();
  await expectValue(scenario(page), "initial");
}, { hash: "?view=<b>,simulate,no-such-scenario&utm_source=chat" });
