// Takes the screenshots in docs/ of the built page. Usage: npm --prefix web run pictures
import { fileURLToPath } from "node:url";
import { importChart, pack, SHOP } from "./tests/charts.mjs";
import { begin, confirmRunning, DEVICES, end, importValues, open, show, skip } from "./tests/page.mjs";

const SCENARIO = `name: mine
steps:
  - { at: 0s, what: loseDisk, which: [rqlite-0] }
  - { at: 10s, what: powerCut, which: [rqlite-1] }
  - { at: 25s, what: restore, which: [rqlite-1] }
`;
const PHONE = { ...DEVICES.phone, deviceScaleFactor: 2 };

const PICTURES = {
  page: async (page) => {
    await page.getByLabel("Size of the database").fill("300");
    await page.getByRole("radio", { name: "Production" }).check();
    await page.getByRole("radio", { name: "To S3" }).check();
    await page.getByLabel("Bucket", { exact: true }).fill("company-backups");
    await page.locator("#settings-panel").evaluate((panel) => panel.scrollTo(0, 0));
  },
  chart: async (page) => {
    await importChart(page, pack(SHOP));
    await page.getByRole("button", { name: "Close" }).click();
    await page.getByLabel("shop › Image", { exact: true }).fill("registry.company.test/shop:1.4.0");
  },
  install: async (page) => {
    await PICTURES.page(page);
    await show(page, "Install");
    await page.getByText("Test the backup").waitFor();
  },
  change: async (page) => {
    await importValues(page, "replicas: 3\nauth: { existingSecret: rqlite-users }\n", { isNew: false });
    await confirmRunning(page, "shop", "db");
    await page.getByRole("radio", { name: "1 pod" }).check();
    await page.getByRole("button", { name: "Next: review the change" }).click();
    await page.locator(".cluster-bar").getByText("This change is dangerous").waitFor();
    await page.locator("#settings-panel").evaluate((panel) => panel.scrollTo(0, 0));
  },
  simulate: async (page) => {
    await show(page, "Simulate");
    await page.getByRole("combobox", { name: "Scenario" }).selectOption({ label: "Your scenario" });
    await page.getByText("Scenario as YAML").click();
    await page.getByRole("textbox", { name: "Scenario as YAML" }).fill(SCENARIO);
    await page.getByText("Scenario as YAML").click();
    await page.locator(".steps li").nth(2).waitFor();
    await page.locator(".tracks input").fill("18000");
    await page.getByText("of 24 scenarios end badly").waitFor();
    await page.locator(".scorecard").scrollIntoViewIfNeeded();
  },
  manifests: async (page) => {
    await importValues(page, "replicas: 5\nmetrics:\n  exporter: { enabled: true, scrapers: [{ namespaceSelector: {} }] }\n");
    await page.getByRole("button", { name: "Close" }).click();
    await show(page, "values.yaml");
    await show(page, "Manifests");
    await page.getByText("Select a line").waitFor();
    await page.locator(".line", { hasText: "  replicas: 5" }).click();
    await page.locator(".origins").getByRole("button", { name: "replicas" }).waitFor();
  },
  phone: async (page) => {
    await page.getByRole("button", { name: "Result" }).click();
  },
};
const HOW = { page: { isNew: true }, chart: { isNew: true }, install: { isNew: true }, change: { isNew: true }, manifests: { colorScheme: "dark" }, phone: { ...PHONE, isNew: true } };

if (skip) throw new Error(skip);
await begin();
for (const [name, take] of Object.entries(PICTURES)) {
  const { page, context } = await open(HOW[name]);
  await take(page);
  // On a phone the findings are hidden while the result is open.
  await page.locator('.findings[aria-busy="false"]').waitFor({ state: "attached" });
  await page.locator(".readiness:not(:empty)").waitFor({ state: "attached" });
  await page.waitForTimeout(2500);
  await page.screenshot({ path: fileURLToPath(new URL(`../docs/${name}.png`, import.meta.url)) });
  await context.close();
}
await end();
