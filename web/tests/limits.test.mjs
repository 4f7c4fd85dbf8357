// Difficult conditions: no network, a slow or broken engine, hostile and huge values.
import assert from "node:assert/strict";
import { describe } from "node:test";
import {
  checked, expectCount, expectValue, expectValues, findings, holdAnswers, holdRequests, importValues, linked, ready, replicas, searchField, show,
  test, TYPING_CALLS, useBrowser, workersOf,
} from "./page.mjs";

useBrowser();

/** Without a service worker the page loads every file from the network. The test opens the page itself. */
const FROM_NETWORK = { isReady: false };

describe("the network", () => {
  test("isn't needed after the first visit", async (page, { context }) => {
    await page.evaluate(() => navigator.serviceWorker.ready);
    await page.reload();
    await ready(page);
    await context.setOffline(true);
    await page.reload();
    await ready(page);
    await replicas(page).fill("5");
    await expectCount(page.locator(".pod"), 5);
    await show(page, "values.yaml");
    await page.locator(".cm-content").waitFor();
    await context.setOffline(false);
  }, { serviceWorkers: "allow" });

  test("can deliver the engine late: the form works before", async (page, { context, url }) => {
    const release = await holdRequests(context, /engine_bg/);
    await page.goto(url);
    await show(page, "All settings");
    await replicas(page).fill("5");
    const labels = page.locator('[data-path="/podLabels"]');
    await searchField(page).fill("podlabels");
    for (const key of ["team", "zone", "tier"]) {
      await labels.getByLabel("New label: Pod labels").fill(key);
      await page.keyboard.press("Enter");
    }
    await labels.getByLabel("Pod labels: tier", { exact: true }).fill("data");
    await labels.getByRole("button", { name: "Remove team" }).click();
    await labels.getByLabel("Key of Pod labels: zone").fill("area");
    await page.keyboard.press("Tab");
    await labels.getByLabel("Pod labels: area", { exact: true }).fill("a");
    await findings(page).getByText("Checking…").waitFor();
    release();
    await expectValues(page, "formation: parallel\nreplicas: 5\npodLabels:\n  area: a\n  tier: data\n");
  }, FROM_NETWORK);

  test("can deliver the engine late: the form never shows defaults instead of stored values", async (page, { context, url }) => {
    await page.goto(url);
    await ready(page);
    await importValues(page, "replicas: 5\n");
    await linked(page);
    const release = await holdRequests(context, /engine_bg/);
    await page.reload();
    await page.getByText("Loading your values…").first().waitFor();
    await page.getByText("The diagram isn’t available yet.").waitFor();
    assert.equal(await replicas(page).or(page.locator(".pod")).count(), 0);
    release();
    await ready(page);
    await expectValue(replicas(page), "5");
  }, FROM_NETWORK);

  test("can lose the form's data", async (page, { context, url }) => {
    await context.route(/about-.*json/, (route) => route.abort());
    await page.goto(url);
    await page.getByText("The form could not be loaded. Reload the page.").waitFor();
    await context.unrouteAll();
    await page.reload();
    await ready(page);
  }, { ...FROM_NETWORK, expectedProblems: /Failed to load resource|dynamically imported module/ });

  test("can lose the editor: a plain field takes its place, and all other views are there", async (page, { context, url }) => {
    await page.goto(url);
    await ready(page);
    await context.route(/\.(js|css)$/, (route) => (route.request().url().includes("engine.worker") ? route.continue() : route.abort()));
    await show(page, "values.yaml");
    await page.locator('.plain-text[aria-busy="false"]').fill("replicas: 5\n");
    await expectCount(page.locator(".pod"), 5);
    for (const [tab, content] of [["Simulate", ".simulate .outcome"], ["Manifests", ".line"], ["Changes", ".difference"], ["Install", ".command"]]) {
      await show(page, tab);
      await page.locator(content).first().waitFor();
    }
  }, { ...FROM_NETWORK, expectedProblems: /Failed to load resource|dynamically imported module/ });
});

describe("the engine", () => {
  test("answers typing while a simulation is still running", async (page) => {
    await show(page, "Simulate");
    await page.locator(".simulate .outcome").waitFor();
    await holdAnswers(page, { except: TYPING_CALLS });
    await page.getByRole("combobox", { name: "Scenario" }).selectOption("rolling-restart");
    await replicas(page).fill("5");
    await show(page, "Diagram");
    await expectCount(page.locator(".pod"), 5);
  });

  test("restarts after a crash, and the values stay", async (page) => {
    await replicas(page).fill("5");
    await checked(page);
    // No known input makes the engine panic, so the worker reports a panic without one.
    await workersOf(page)[0].evaluate(() => self.postMessage({ id: null, crash: "panicked at src/lib.rs" }));
    await page.getByText("The engine crashed and was restarted.").waitFor();
    await page.getByRole("link", { name: "Report this problem" }).waitFor();
    await replicas(page).fill("7");
    await expectCount(page.locator(".pod"), 7);
    await expectValues(page, "replicas: 7\n");
  });

  test("needs WebAssembly, and the page says so", async (page, { url }) => {
    await page.addInitScript(() => {
      delete globalThis.WebAssembly;
    });
    await page.goto(url);
    await page.getByText("This page needs WebAssembly").first().waitFor();
  }, { isReady: false });
});

describe("values", () => {
  test("with HTML are shown as text everywhere", async (page) => {
    const html = JSON.stringify(`<img src=x onerror="window.hit=1"><script>window.hit=1</script>`);
    const expectOnlyText = async (view) => {
      assert.equal(await page.locator("img, main script").count(), 0, view);
      assert.equal(await page.evaluate(() => window.hit), undefined, view);
    };
    const showAll = async (content) => {
      for (const [tab, selector] of Object.entries(content)) {
        await show(page, tab);
        await page.locator(selector).first().waitFor();
        await expectOnlyText(tab);
      }
    };
    const common = { Diagram: ".pod", Install: ".install .file-button" };
    await importValues(
      page,
      `${html}: ${html}\nstorage: { size: ${html}, storageClassName: ${html} }\npodAnnotations: { a: ${html} }\nimage: { tag: ${html} }\n`,
    );
    await showAll({ ...common, Simulate: ".simulate", Manifests: ".line", Changes: ".changes .banner" });
    await importValues(page, `podAnnotations: { a: ${html} }\n`);
    await show(page, "Changes");
    await page.getByRole("combobox", { name: "Values" }).selectOption("Defaults");
    const withHtml = ".line:has-text('onerror')";
    await showAll({ ...common, Simulate: ".simulate .outcome", Manifests: withHtml, Changes: `.changes:has(.plan .outcome) ${withHtml}` });
    await expectValues(page, /onerror/);
    await expectOnlyText("values.yaml");
  });

  test("can have 2,000 lines", async (page) => {
    const entries = Array.from({ length: 1990 }, (_, index) => `  key-${index}: value # of many`);
    await importValues(page, `replicas: 3\npodAnnotations:\n${entries.join("\n")}\n`);
    await show(page, "values.yaml");
    await page.locator(".cm-content").click();
    await page.keyboard.type("# typed");
    await expectValues(page, /# typed/);
  });

  test("that the browser can't store are reported, and ten pasted megabytes can be undone", async (page) => {
    const warning = page.getByText("This browser can’t store your values");
    await show(page, "values.yaml");
    await page.locator(".cm-content").click();
    // A paste into the empty editor would be an import.
    await page.keyboard.type("#");
    await page.evaluate(() => navigator.clipboard.writeText(`# ${"x".repeat(10_000_000)}\n`));
    await page.keyboard.press("Control+v");
    await warning.waitFor();
    await page.keyboard.press("Control+z");
    await warning.waitFor({ state: "detached" });
    await expectValues(page, "#");
  });
});
