// Several tabs, going back and forth between links, and what the browser stores.
import assert from "node:assert/strict";
import { describe } from "node:test";
import {
  allAnswered, eventually, expectCount, expectValue, expectValues, holdAnswers, importValues, linked, openTab, ready, stored, test,
  useBrowser,
} from "./page.mjs";

useBrowser();

const WORK = "# Mine\nreplicas: 7\n";
/** Imports values and closes the tab once they are stored. */
async function leaveWork(page) {
  await importValues(page, WORK);
  await linked(page);
  await page.close();
}

const theme = (page) => page.getByLabel("Theme");
const opened = (page) => page.getByText("Opened from the link.").waitFor();

describe("tabs", () => {
  test("have their own values, and keep them when they are reloaded", async (page, { context, url }) => {
    await importValues(page, "# first\nreplicas: 5\n");
    await linked(page);
    const other = await openTab(context, url);
    // A new tab starts with the values that were stored last.
    await expectValues(other, "# first\nreplicas: 5\n");
    await importValues(other, "# second\nreplicas: 7\n");
    await linked(other);
    for (const [tab, text] of [[page, "# first\nreplicas: 5\n"], [other, "# second\nreplicas: 7\n"]]) {
      await tab.reload();
      await ready(tab);
      await expectValues(tab, text);
    }
  });

  test("that are reloaded don't replace newer work", async (page, { context, url }) => {
    await importValues(page, "# one\n");
    await theme(page).selectOption("dark");
    await linked(page);
    const other = await openTab(context, url);
    await importValues(other, "# two\n");
    await theme(other).selectOption("light");
    await linked(other);
    await other.close();
    await page.reload();
    await ready(page);
    await linked(page);
    await expectValues(page, "# one\n");
    const third = await openTab(context, url);
    await expectValues(third, "# two\n");
    await expectValue(theme(third), "light");
  });
});

describe("a link that the user doesn't change", () => {
  test("doesn't replace the user's work, also after undo and redo", async (page, { context, url }) => {
    await leaveWork(page);
    const linkTab = await context.newPage();
    await linkTab.goto(`${url}#v=1`);
    await opened(linkTab);
    await linkTab.reload();
    await ready(linkTab);
    await linkTab.keyboard.press("Control+z");
    await linkTab.keyboard.press("Control+y");
    await linked(linkTab);
    await expectValues(await openTab(context, url), WORK);
  });

  test("leaves the user's values among the examples, also in another tab", async (page, { context, url }) => {
    await leaveWork(page);
    const other = await context.newPage();
    await other.goto(`${url}#v=1`);
    await opened(other);
    await expectValues(other, "");
    await expectValues(await openTab(context, url), WORK);
    // After a reload there is nothing to undo.
    await other.reload();
    await ready(other);
    await other.locator("summary", { hasText: "Examples" }).click();
    await other.getByRole("button", { name: "Use Previous values of rqlite in default" }).click();
    await expectValues(other, WORK);
  });

  test("is replaced by the next link, and not stored as work", async (page, { context, url }) => {
    const links = [];
    for (const replicas of [5, 9]) {
      await importValues(page, `replicas: ${replicas}\n`);
      await page.getByRole("button", { name: "Share" }).click();
      links.push(await page.getByRole("textbox", { name: "Link" }).inputValue());
      await page.keyboard.press("Escape");
    }
    assert.equal(new Set(links).size, 2);
    await leaveWork(page);
    for (const link of links) {
      const tab = await context.newPage();
      await tab.goto(link);
      await opened(tab);
      await tab.close();
    }
    await expectValues(await openTab(context, url), WORK);
  });
});

/** Writes a link into the address of an open tab. */
const followLink = (page, hash) => page.evaluate((to) => {
  location.hash = to;
}, hash);
const removeLink = (page) => followLink(page, "");

describe("going back", () => {
  const MINE = "# c1\nreplicas: 5 # why\nauth: { probePassword: s3cret }\n";
  /** A link with `replicas: 7`. */
  const SEVEN = "#v=1,s=q1YqS8wpTS1WsqpWKkotyMlMTgSyzWtrAQ";

  test("restores the values with comments and secrets, and going forward restores the changes made there", async (page) => {
    await importValues(page, MINE);
    await expectValues(page, MINE);
    await linked(page);
    await followLink(page, "#v=1");
    await opened(page);
    await expectValues(page, "");
    await page.locator(".cm-content").click();
    await page.keyboard.insertText("# Theirs\nreplicas: 7\n");
    await expectValues(page, "# Theirs\nreplicas: 7\n");
    await linked(page);
    await page.goBack();
    await expectValues(page, MINE);
    await page.goForward();
    await expectValues(page, "# Theirs\nreplicas: 7\n");
    await page.goBack();
    await expectValues(page, MINE);
    // These are the user's own values again, so a reload keeps them.
    await linked(page);
    await page.reload();
    await ready(page);
    await expectValues(page, MINE);
  });

  const waysToLeave = {
    "removed from the address": removeLink,
    "replaced by the page's address": async (page, url) => {
      await page.goto(url);
      await ready(page);
    },
  };
  for (const [way, leave] of Object.entries(waysToLeave)) {
    test(`from a link that is ${way} restores the user's values, and undo those of the link`, async (page, { url }) => {
      await importValues(page, MINE);
      await expectValues(page, MINE);
      await linked(page);
      const own = page.url();
      await followLink(page, SEVEN);
      await opened(page);
      await expectValues(page, "replicas: 7\n");
      await linked(page);
      await leave(page, url);
      await page.getByText("Your own values are back.").waitFor();
      await expectValues(page, MINE);
      await page.waitForURL(({ hash }) => hash === new URL(own).hash);
      await page.getByRole("button", { name: "Undo", exact: true }).click();
      await expectValues(page, "replicas: 7\n");
    });
  }

  test("to the page as it was before the first link works, too", async (page) => {
    // The page learns the link of its first values late. By then the address has another link, which must stay.
    const release = await holdAnswers(page);
    await page.evaluate((hash) => {
      location.hash = hash;
      const { replaceState } = history;
      globalThis.written = [];
      history.replaceState = (...to) => {
        globalThis.written.push(new URL(to[2]).hash);
        replaceState.apply(history, to);
      };
    }, SEVEN);
    await release();
    await page.locator(".strip", { hasText: "7 pods" }).waitFor();
    await page.waitForFunction(() => globalThis.written.length > 0);
    assert.deepEqual(new Set(await page.evaluate(() => globalThis.written)), new Set([SEVEN]));
    await page.goBack();
    await page.locator(".strip", { hasText: "3 pods" }).waitFor();
    await page.waitForURL((url) => url.hash === "");
    await page.goForward();
    await expectValues(page, "replicas: 7\n");
  }, { isNew: true });

  test("to a link keeps it in the address until the page learns of it", async (page) => {
    // This changes the address without an event.
    await page.evaluate((hash) => history.pushState(null, "", hash), SEVEN);
    await importValues(page, MINE);
    await page.getByRole("button", { name: "Share" }).click();
    await expectCount(page.getByRole("dialog"), 1);
    await allAnswered(page);
    assert.equal(await page.evaluate(() => location.hash), SEVEN);
  });

  test("to an address without a link keeps the user's changes of a linked cluster, and leaves a broken link", async (page) => {
    await followLink(page, SEVEN);
    await expectCount(page.locator(".field.changed"), 1);
    await importValues(page, MINE);
    await expectValues(page, MINE);
    await linked(page);
    const own = page.url();
    await removeLink(page);
    await page.waitForURL(own);
    await expectValues(page, MINE);
    const error = page.getByText("The link can’t be opened:");
    await followLink(page, "#v=1,s=broken");
    await error.waitFor();
    await removeLink(page);
    await error.waitFor({ state: "detached" });
    await page.waitForURL(own);
    await expectValues(page, MINE);
  });

  test("to the user's values doesn't replace newer work of another tab", async (page, { context, url }) => {
    await importValues(page, MINE);
    await linked(page);
    await followLink(page, SEVEN);
    await opened(page);
    await linked(page);
    await leaveWork(await openTab(context, url));
    await removeLink(page);
    await page.getByText("Your own values are back.").waitFor();
    await linked(page);
    await expectValues(await openTab(context, url), WORK);
    await expectValues(page, MINE);
  });

  test("works after the page was left and loaded again", async (page, { url }) => {
    await importValues(page, MINE);
    await linked(page);
    const own = page.url();
    await page.goto("about:blank");
    await page.goto(`${url}?view=values#v=1`);
    await opened(page);
    await expectValues(page, "");
    await page.goBack();
    await page.waitForURL("about:blank");
    await page.goBack();
    await page.waitForURL(own);
    await expectValues(page, MINE);
  });
});

test("stored data is deleted at the second click, and the page is as at the first visit", async (page, { context, url }) => {
  for (const password of ["s3cret1", "s3cret2"]) {
    await importValues(page, `replicas: 5\nauth: { probePassword: ${password} }\n`);
    await linked(page);
    await followLink(page, "#v=1");
    await eventually(async () => assert.equal((await stored(page, "document")).text, ""));
  }
  const storage = () => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));
  assert.match(await storage(), /s3cret/);
  await page.evaluate(() => localStorage.setItem("another", "stays"));
  await page.locator("summary", { hasText: "Examples" }).click();
  await page.getByRole("button", { name: "Delete stored data" }).click();
  const confirm = page.getByRole("button", { name: "Delete now" });
  await confirm.waitFor();
  assert.match(await storage(), /s3cret/);
  // What is typed in the last moment isn't stored either.
  await page.getByLabel("Release name").evaluate((field) => {
    field.value = "mine";
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
  await Promise.all([page.waitForEvent("load"), confirm.click()]);
  await ready(page);
  assert.equal(new URL(page.url()).hash, "");
  await expectValue(page.getByLabel("Release name"), "rqlite");
  await expectValues(page, "formation: parallel\n");
  assert.doesNotMatch(await storage(), /s3cret|mine/);
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), ["another"]);
  await expectValues(await openTab(context, url), "formation: parallel\n");
});
