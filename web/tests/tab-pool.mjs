// Tabs that tests use again, because a new context needs new processes, which load and compile the engine again.
import { readdirSync } from "node:fs";

/** The methods whose effects outlast a visit, by their owners. After a call of one, the context is closed. */
const lastingMethods = ({ context, page }) => [
  [context, ["addInitScript", "route", "setOffline"]],
  [page, ["addInitScript", "emulateMedia", "route", "close"]],
  [page.clock, ["install", "setFixedTime"]],
];

/** The tabs that no test uses now, by the options of their contexts. */
const idle = new Map();

const ENGINE = /^engine_bg.*\.wasm$/;

/** Opens a window in the tab's process that holds the engine. V8 then keeps its machine code from one visit to the next. */
async function keepEngine({ page }) {
  const engine = readdirSync(new URL("../dist/assets", import.meta.url)).find((name) => ENGINE.test(name));
  const [keeper] = await Promise.all([page.waitForEvent("popup"), page.evaluate(() => void open(location.href))]);
  await keeper.evaluate(async (name) => {
    globalThis.engine = await WebAssembly.compileStreaming(fetch(`assets/${name}`));
  }, engine);
  return keeper;
}

async function create(browser, options) {
  const context = await browser.newContext(options);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const page = await context.newPage();
  const tab = { context, page, devtools: await context.newCDPSession(page), isReusable: options.serviceWorkers === "block" };
  for (const [owner, names] of lastingMethods(tab)) {
    for (const name of names) {
      const method = owner[name].bind(owner);
      owner[name] = (...parameters) => {
        tab.isReusable = false;
        return method(...parameters);
      };
    }
  }
  return tab;
}

/** Returns a tab without a history, whose storage has only `items`, and the function that gives it back. `url` is that of the page. */
export async function borrowTab(browser, url, items, { viewport, ...options }) {
  const key = JSON.stringify(options);
  if (!idle.has(key)) idle.set(key, []);
  const tab = idle.get(key).pop() ?? (await create(browser, { viewport, ...options }));
  const { context, page, devtools } = tab;
  // The page stores its state when it is left. This file has the same storage, and no script.
  const restUrl = `${url}icon.svg`;
  if (page.url() !== restUrl) await page.goto(restUrl);
  if (tab.isReusable) tab.keeper ??= await keepEngine(tab);
  await page.setViewportSize(viewport);
  await page.mouse.move(0, 0);
  await devtools.send("Page.resetNavigationHistory");
  await page.evaluate((entries) => {
    localStorage.clear();
    sessionStorage.clear();
    Object.assign(localStorage, entries);
  }, items);
  const giveBack = async ({ hasFailed = false } = {}) => {
    if (hasFailed || !tab.isReusable) {
      await context.close();
      return;
    }
    await Promise.all(context.pages().filter((other) => other !== page && other !== tab.keeper).map((other) => other.close()));
    for (const event of ["console", "pageerror", "request", "dialog"]) page.removeAllListeners(event);
    context.removeAllListeners("page");
    await page.goto(restUrl);
    idle.get(key).push(tab);
  };
  return { context, page, giveBack };
}
