// A visit of an exported site, for tests/tools/registries/site.rs: node visit-site.mjs SITE FOLDER TOOL...
//
// The visitor designs a paused production cluster for each tool, in a namespace with the tool's name. FOLDER/NAMESPACE gets the downloads,
// and `steps.json` with the commands of Install. If something is missing here, this prints `skipped: REASON`.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { begin, checked, downloadBy, end, expectText, findings, open, searchField, show, skip } from "./page.mjs";
import { serve } from "./serve.mjs";

const [site, folder, ...tools] = process.argv.slice(2);

async function install(page, tool) {
  const namespace = tool.toLowerCase().replace(" ", "-");
  await page.getByLabel("Namespace", { exact: true }).fill(namespace);
  await page.getByRole("radio", { name: tool, exact: true }).check();
  await page.getByText(`kubectl create namespace ${namespace}`).first().waitFor();
  await checked(page);
  await expectText(findings(page).locator(".readiness"), /^Ready to apply/);
  const steps = page.locator('.install[aria-busy="false"] .checklist');
  const commands = await steps.locator(".command pre").filter({ visible: true }).allTextContents();
  mkdirSync(join(folder, namespace));
  writeFileSync(join(folder, namespace, "steps.json"), JSON.stringify(commands));
  for (const name of await steps.locator(".file-button button").allTextContents()) {
    const download = await downloadBy(page, name.trim());
    await download.saveAs(join(folder, namespace, download.suggestedFilename()));
  }
}

async function visit() {
  const { page, url } = await open({ isReady: false });
  await page.goto(url);
  await page.getByRole("radio", { name: "Production" }).check();
  await show(page, "All settings");
  await searchField(page).fill("greeting");
  await page.locator('[id="set/custom/greeting"]').fill("from the page");
  await searchField(page).fill("paused");
  await page.locator('[id="set/paused"]').check();
  await show(page, "Install");
  for (const tool of tools) await install(page, tool);
}

const reason = skip || (!existsSync(new URL("../node_modules/playwright-core", import.meta.url)) && "skipped: web/node_modules is missing (cargo xtask web)");
if (reason) {
  process.stdout.write(`${reason}\n`);
} else {
  await begin({ host: () => serve(site) });
  await visit().finally(end);
}
