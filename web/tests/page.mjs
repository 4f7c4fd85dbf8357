// What all browser tests share: a browser, the built page, and the steps that users repeat.
//
// No test may depend on the machine's speed. Locators wait by themselves; everything else waits with `eventually`. Never sleep.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { after, before, it } from "node:test";
import { fileURLToPath } from "node:url";
import { serve } from "./serve.mjs";
import { borrowTab } from "./tab-pool.mjs";

const pathOf = (path) => fileURLToPath(new URL(path, import.meta.url));
// Chromium without windows needs two thirds of the time. Debian has it as a package of its own.
const BROWSERS = [process.env.CHROMIUM, "/usr/bin/chromium-headless-shell", "/usr/bin/chromium"];
const CHROMIUM = BROWSERS.find((path) => path !== undefined && existsSync(path));
export const DIST = pathOf("../dist");
export const OUTPUT = pathOf("output");
export const EXAMPLES = pathOf("../../chart/examples");

const buildFolder = process.env.CARGO_TARGET_DIR ?? pathOf("../../target");
/** The command-line program. Its output is compared with the page's. */
export const RQCHART = [process.env.RQCHART, `${buildFolder}/debug/rqchart`, `${buildFolder}/release/rqchart`].find(
  (path) => path !== undefined && existsSync(path),
);

/** Why browser tests can't run here, or false. */
export const skip = CHROMIUM === undefined
  ? "skipped: there is no Chromium; set $CHROMIUM"
  : existsSync(`${DIST}/index.html`)
    ? false
    : "skipped: web/dist is not built (cargo xtask web)";
/** The same for tests that also need the command-line program. */
export const skipWithoutProgram = skip || (RQCHART === undefined ? "skipped: the program is not built" : false);

/** How long anything may take, in milliseconds. Only a failure waits this long, so it leaves much time for a busy machine. */
const LIMIT = Number(process.env.BROWSER_LIMIT ?? 120_000);

export const DEVICES = {
  desktop: {},
  phone: { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true },
};

let browser;
let server;

/** Starts the browser and a server. `host` returns the server. */
export async function begin({ host = () => serve(DIST) } = {}) {
  if (skip) return;
  server = await host();
  const { chromium } = await import("playwright-core");
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox"] });
}

export async function end() {
  await browser?.close();
  server?.close();
}

/** Starts a browser for all tests of a file. */
export function useBrowser(options) {
  before(() => begin(options));
  after(end);
}

/** Collects everything in a tab that must not happen: errors, warnings, dialogs, and requests to other servers. */
function watch(tab, problems) {
  tab.on("console", (message) => {
    const isOwn = message.text().includes("blocked by Playwright"); // a test has blocked service workers
    if (["error", "warning"].includes(message.type()) && !isOwn) problems.push(message.text());
  });
  tab.on("pageerror", (error) => problems.push(error.message));
  tab.on("request", (request) => {
    if (!request.url().startsWith(server.url) && !/^(blob|data):/.test(request.url())) problems.push(`request to ${request.url()}`);
  });
  tab.on("dialog", (dialog) => {
    problems.push(`dialog ${dialog.message()}`);
    void dialog.dismiss();
  });
}

/**
 * Opens the page as a new user sees it. `hash` is the part of the address from the # on, `before` a script that runs before the page's
 * own, `isReady: false` doesn't wait for the page. `isNew: true` stays in the quick start; otherwise the values are empty, and all
 * settings are open. All other options are Playwright's for a context. With `serviceWorkers: "allow"` the context is new.
 */
export async function open({ hash = "", before: script, isReady = true, isNew = false, ...options } = {}) {
  const empty = { "rqchart.document": JSON.stringify({ release: { name: "rqlite", namespace: "default" }, text: "" }) };
  const usual = { viewport: { width: 1280, height: 800 }, serviceWorkers: "block" };
  const { context, page, giveBack } = await borrowTab(browser, server.url, isNew || !isReady ? {} : empty, { ...usual, ...options });
  context.setDefaultTimeout(LIMIT);
  const problems = [];
  context.on("page", (tab) => watch(tab, problems));
  watch(page, problems);
  if (script !== undefined) await page.addInitScript(script);
  if (isReady) {
    // `ready` would click its way there.
    const view = isNew ? "" : options.viewport === undefined ? "?view=form,diagram" : "?view=form";
    await page.goto(server.url + (hash || view));
    await (isNew ? loaded(page) : ready(page));
  }
  return { page, context, url: server.url, problems, close: giveBack };
}

/**
 * A test that starts with the opened page. It fails if anything went wrong in the browser, except for `expectedProblems`, which must
 * have happened.
 */
export function test(name, run, options = {}) {
  const { skip: reason = skip, expectedProblems, ...opening } = options;
  it(name, { skip: reason, timeout: 5 * LIMIT }, async () => {
    const opened = await open(opening);
    try {
      await run(opened.page, opened);
      const isExpected = (text) => expectedProblems?.test(text) === true;
      assert.deepEqual(opened.problems.filter((text) => !isExpected(text)), []);
      if (expectedProblems !== undefined) assert.ok(opened.problems.some(isExpected), `nothing matches ${expectedProblems}`);
    } catch (error) {
      await screenshot(opened.page, `failed-${name.replace(/\W+/g, "-")}`).catch(() => null);
      await opened.close({ hasFailed: true });
      throw error;
    }
    await opened.close();
  });
}

/** Repeats a check until it passes. */
export async function eventually(check) {
  const start = performance.now();
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() - start > LIMIT) throw error;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}

export const expectCount = (locator, count) => eventually(async () => assert.equal(await locator.count(), count));
export const expectText = (locator, pattern) => eventually(async () => assert.match((await locator.first().textContent()) ?? "", pattern));
export const expectValue = (locator, value) => eventually(async () => assert.equal(await locator.inputValue(), value));

/** Waits until the page has drawn everything that has happened so far. */
export const drawn = (page) => page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));

/** Waits until the page is there and the engine has checked the values. */
async function loaded(page) {
  await page.locator(".settings-pane :is(.start, .form, .values)").waitFor();
  await checked(page);
}

/** Waits until the page can be used, and opens all settings if another tab is open. On a desktop, the diagram replaces the manifests. */
export async function ready(page) {
  await loaded(page);
  if ((await page.locator(".form").count()) === 0) await show(page, "All settings");
  if (!(await page.locator(".manifests").isVisible())) return;
  await page.getByRole("tab", { name: "Diagram", includeHidden: true }).evaluate((tab) => {
    // Tests count the entries of the history.
    history.pushState = history.replaceState;
    tab.click();
    delete history.pushState;
  });
}

/** Waits until the engine has checked the last change. */
export const checked = (page) => page.locator('.findings[aria-busy="false"]').waitFor();

/** Opens another tab of the same browser. */
export async function openTab(context, url) {
  const tab = await context.newPage();
  await tab.goto(url);
  await ready(tab);
  return tab;
}

/** Clicks the button with exactly this name. */
export const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/** Opens a tab of the page. */
export const show = (page, tab) => page.locator(".tabs").getByRole("tab", { name: tab, exact: true }).click();

export const expectTab = (page, tab) => page.getByRole("tab", { name: tab, exact: true, selected: true }).waitFor();
/** Opens a half of the page, where only one is visible. */
export async function showHalf(page, name) {
  const button = page.locator(".half-switch button", { hasText: name });
  if (await button.isVisible()) await button.click();
}

export const hasFocus = (locator) => locator.evaluate((element) => element === document.activeElement);
export const expectFocus = (locator) => eventually(async () => assert.ok(await hasFocus(locator), `no focus on ${locator}`));

export const findings = (page) => page.getByRole("region", { name: "Findings" });
/** Opens the list of findings and returns its region. */
export async function openFindings(page) {
  const list = findings(page).locator(":scope > details");
  await list.waitFor();
  if ((await list.getAttribute("open")) === null) await list.locator(":scope > summary").click();
  return findings(page);
}
export const searchField = (page) => page.getByRole("searchbox", { name: "Search settings" });
export const replicas = (page) => page.getByLabel("Replicas", { exact: true });
/** The text field of a setting, by its JSON pointer. Several settings can have the same title. */
export const fieldOf = (page, path) => page.locator(`[data-path="${path}"]`).getByRole("textbox");

/** Returns what the browser has stored for this tab. */
export const stored = (page, key) => page.evaluate((name) => JSON.parse(sessionStorage.getItem(`rqchart.${name}`) ?? "null"), key);

/** Waits until the address has the link of the present values, and the browser has stored both, also for new tabs. */
export const linked = (page) =>
  page.waitForFunction(() => {
    // Until the engine has made an edit, the link fits the values from before it.
    if (document.querySelector('.findings[aria-busy="true"]') !== null) return false;
    // The page stores the present values after a pause, or when it is left. Without this, the stored ones may be earlier ones.
    dispatchEvent(new Event("pagehide"));
    // The page of a hosted chart has keys of its own.
    const own = Object.keys(sessionStorage).find((name) => name.startsWith(`rqchart ${location.pathname.replace(/[^/]*$/, "")} `) && name.endsWith(" document"));
    const key = own ?? "rqchart.document";
    if (sessionStorage.getItem(key.replace(/document$/, "copying")) !== null) return false;
    const { link, text } = JSON.parse(sessionStorage.getItem(key) ?? "{}");
    return link !== undefined && (text === "" || location.hash.startsWith(`#${link}`));
  });

/** Returns the text in the editor. */
async function editorText(page) {
  const lines = await page.locator(".cm-content").evaluate((content) => {
    // The editor draws only the visible part of a long text.
    if (content.querySelector(".cm-gap") !== null) return null;
    return [...content.querySelectorAll(".cm-line")].map((line) => (line.querySelector(".cm-placeholder") === null ? line.textContent : ""));
  });
  return lines?.join("\n") ?? (await stored(page, "document")).text;
}

/** Opens values.yaml and waits until it is, or matches, what is expected. */
export async function expectValues(page, expected) {
  // On a wide screen it is always open.
  if ((await page.locator(".text-pane").count()) === 0) await show(page, "values.yaml");
  await page.locator(".cm-content").waitFor();
  await eventually(async () => {
    const text = await editorText(page);
    if (typeof expected === "string") assert.equal(text, expected);
    else assert.match(text, expected);
  });
}

/** Imports values through the dialog, and says that they are for a new cluster, unless `isNew` is false. */
export async function importValues(page, text, { isNew = true } = {}) {
  // Most tests begin with this, so all steps run in the page. Playwright's `fill` would take minutes for 2,000 lines.
  await page.locator('header [aria-label="Import"]').evaluate(async (opener, [value, answers]) => {
    const buttons = document.getElementsByTagName("button");
    const click = (name) => [...buttons].find((button) => button.textContent === name)?.click();
    opener.focus();
    opener.click();
    while (document.querySelector("dialog[open]") === null) await new Promise(requestAnimationFrame);
    const field = document.querySelector("dialog textarea");
    field.value = value;
    field.dispatchEvent(new Event("input", { bubbles: true }));
    await new Promise(requestAnimationFrame);
    click("Use these values");
    while (document.querySelector("dialog") !== null) await new Promise(requestAnimationFrame);
    if (answers) click("No, it is new");
  }, [text, isNew]);
  await checked(page);
}

/** Says that the imported values run as a release. */
export async function confirmRunning(page, name, namespace) {
  await page.getByRole("button", { name: "Yes, it runs" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Release name").fill(name);
  await dialog.getByLabel("Namespace", { exact: true }).fill(namespace);
  await dialog.getByRole("button", { name: "Continue" }).click();
  await checked(page);
}

/** Drops a file on an element. */
export async function dropFile(element, text) {
  await element.evaluate((node, content) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([content], "values.yaml"));
    node.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, composed: true, cancelable: true }));
  }, text);
}

/** Opens the downloads that few users need. */
export async function showOtherFiles(page) {
  await show(page, "Install");
  await page.locator("summary", { hasText: "Other files" }).click();
}

/** Clicks a button and returns the file that it downloads. */
export async function downloadBy(page, button) {
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, button)]);
  return download;
}

/** Holds back the requests for some files. `target` is a page or a context. Returns a function that lets them through. */
export async function holdRequests(target, pattern) {
  let release;
  const isReleased = new Promise((resolve) => {
    release = resolve;
  });
  await target.route(pattern, async (route) => {
    await isReleased;
    await route.continue();
  });
  return release;
}

/** The engine's workers, in the order in which they started: one for typing, and one for slow calls once it is needed. */
export const workersOf = (page) => page.workers().filter((worker) => worker.url().includes("/engine.worker"));
export const slowWorker = (page) => workersOf(page)[1];

/** The calls of the worker for typing. */
export const TYPING_CALLS = ["preview", "edit", "sizes", "locate", "share", "offer", "conceal", "open", "commands", "convert", "load", "parse", "decode"];

/**
 * Holds back the answers to all calls but those in `except`, or `only` to one call. Returns a function that lets them through.
 * It holds the calls in the page, because the page replaces a worker that takes three seconds for a superseded call.
 */
export async function holdAnswers(page, { except = [], only } = {}) {
  await page.evaluate(([passing, wanted]) => {
    const { postMessage } = Worker.prototype;
    const held = [];
    Worker.prototype.postMessage = function (message) {
      const isHeld = wanted === undefined ? !passing.includes(message.call) : message.call === wanted;
      if ("module" in message || !isHeld) postMessage.call(this, message);
      else held.push([this, message]);
    };
    globalThis.isHeld = (call) => held.some(([, message]) => message.call === call);
    globalThis.releaseCalls = () => {
      Worker.prototype.postMessage = postMessage;
      for (const [worker, message] of held) worker.postMessage(message);
    };
  }, [except, only]);
  return () => page.evaluate(() => globalThis.releaseCalls());
}

/** Waits until `holdAnswers` holds a call. */
export const whenHeld = (page, call) => page.waitForFunction((name) => globalThis.isHeld(name), call);

/** Waits until the engine has answered all earlier calls and the page has drawn the result. For checks that nothing happens. */
export async function allAnswered(page) {
  const callLast = () => new Promise((resolve) => {
    const { postMessage } = self;
    const data = { id: "last", call: "share", request: '{"release":{"name":"a","namespace":"a"},"text":""}' };
    const call = () => self.dispatchEvent(new MessageEvent("message", { data }));
    // A worker that is still loading its wasm file doesn't hear the first calls.
    const timer = setInterval(call, 20);
    self.postMessage = (message) => {
      if (message.id !== "last") {
        postMessage.call(self, message);
        return;
      }
      clearInterval(timer);
      self.postMessage = postMessage;
      resolve();
    };
    call();
  });
  await Promise.all(workersOf(page).map((worker) => worker.evaluate(callLast)));
  await drawn(page);
}

export async function screenshot(page, name) {
  await mkdir(OUTPUT, { recursive: true });
  await page.screenshot({ path: `${OUTPUT}/${name}.png` });
}

/** Checks the visible page with axe for barriers that the WCAG name. */
export async function expectNoBarriers(page) {
  const { AxeBuilder } = await import("@axe-core/playwright");
  const runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
  // axe only checks these if it is asked to.
  const rules = { "target-size": { enabled: true }, "label-content-name-mismatch": { enabled: true } };
  const resultTypes = ["violations", "incomplete"]; // the details of passed checks take long
  // The other mode opens a tab for each check, which only pages with frames need.
  const { violations, incomplete } = await new AxeBuilder({ page }).setLegacyMode().options({ runOnly, rules, resultTypes }).analyze();
  // axe isn't sure about small targets beside others. Here they count as barriers, unless something covers them until the user scrolls.
  const isCovered = ({ any, all }) => [...any, ...all].some(({ data }) => /obscured/i.test(data?.messageKey ?? ""));
  const barriers = [...violations, ...incomplete.filter(({ id }) => id === "target-size")]
    .map(({ id, nodes }) => ({ id, nodes: nodes.filter((node) => id !== "target-size" || !isCovered(node)) }))
    .filter(({ nodes }) => nodes.length > 0);
  const problems = barriers.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html.slice(0, 160)).join(" | ")}`);
  assert.deepEqual(problems, []);
}

/** Checks that wide content scrolls inside its part of the result, not together with all of it, and that commands wrap. */
export async function expectFits(page, view) {
  const excess = await page.locator("#result-panel").evaluate((panel) => panel.scrollWidth - panel.clientWidth);
  assert.ok(excess <= 0, `${view} is ${excess} pixels wider than its panel`);
  const cut = await page.locator(".command pre").evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.textContent));
  assert.deepEqual(cut, []);
}
