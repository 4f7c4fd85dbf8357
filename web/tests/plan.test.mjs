// The plan in the tab Changes: what applying the values does to a running cluster.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expectCount, expectFocus, holdAnswers, importValues, replicas, RQCHART, show, skipWithoutProgram, test, TYPING_CALLS, useBrowser } from "./page.mjs";
import { temporaryFolder } from "./temporary.mjs";

useBrowser();

const plan = (page) => page.locator(".plan");
const render = (...args) => execFileSync(RQCHART, ["template", "rqlite", ...args], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });

async function compareWithDefaults(page, values) {
  await importValues(page, values);
  await show(page, "Changes");
  await page.getByRole("combobox", { name: "Values" }).selectOption("Defaults");
}

test("pasted values are compared with themselves, and a plan for earlier values says so", async (page) => {
  await importValues(page, "replicas: 5\n");
  await show(page, "Changes");
  await plan(page).getByText("Nothing changes.").waitFor();
  const release = await holdAnswers(page, { except: TYPING_CALLS });
  await replicas(page).fill("3");
  await plan(page).getByText("This is the plan for your earlier values.").waitFor();
  await release();
  await plan(page).getByText("from 5 to 3 pods").waitFor();
  await expectCount(plan(page).getByText("earlier values"), 0);
});

test("the plan is that of the command-line program, and can start from pasted manifests", async (page) => {
  const values = "replicas: 5\nstorage: { size: 20Gi }\nresources: { requests: { cpu: 1 } }\n";
  await compareWithDefaults(page, values);
  await plan(page).getByText("Needs steps", { exact: true }).waitFor();
  await plan(page).getByRole("button", { name: "Copy for a pull request" }).click();
  await page.getByText("Copied").waitFor();
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  const folder = temporaryFolder();
  const [oldFile, valuesFile] = [join(folder, "old.yaml"), join(folder, "values.yaml")];
  writeFileSync(oldFile, render());
  writeFileSync(valuesFile, values);
  const { stdout } = spawnSync(RQCHART, ["plan", oldFile, valuesFile, "--output", "markdown"], { encoding: "utf8" });
  // The commands that render the manifests name other files, and the script's ID depends on them.
  const withoutCommands = (text) => text.split("\n").filter((line) => !/rqchart template|^open_progress /u.test(line));
  assert.deepEqual(withoutCommands(markdown), withoutCommands(stdout));
  const downloaded = page.waitForEvent("download");
  await plan(page).getByRole("button", { name: "Download the steps as a script" }).click();
  const script = spawnSync(RQCHART, ["plan", oldFile, valuesFile, "--output", "script"], { encoding: "utf8" }).stdout;
  assert.deepEqual(withoutCommands(readFileSync(await (await downloaded).path(), "utf8")), withoutCommands(script));
  assert.ok(markdown.includes("rqchart template rqlite -n default -f values.yaml | kubectl apply"));
  await expectCount(plan(page).locator("tbody tr"), 3);

  await page.getByRole("radio", { name: "Running cluster" }).check();
  const pasted = page.locator(".running").getByRole("textbox");
  // Playwright's `fill` inserts a text like typing, which is slow for so many lines.
  await pasted.evaluate((field, value) => {
    field.value = value;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }, render("--values", valuesFile));
  await plan(page).getByText("Nothing changes.").waitFor();
  assert.equal(await page.locator(".effects, .difference").count(), 0);
  await page.getByRole("radio", { name: "Other values" }).check();
  await plan(page).getByText("Needs steps", { exact: true }).waitFor();
  await page.locator(".difference").first().waitFor();
  await page.getByRole("radio", { name: "Running cluster" }).check();
  await plan(page).getByText("Nothing changes.").waitFor();
  await pasted.fill("kind: <img src=x onerror=alert(1)>\n: :\n");
  await page.locator(".running").getByText("No plan:").waitFor();
  await pasted.fill("");
  await expectCount(plan(page), 0);
  await expectFocus(pasted);
}, { skip: skipWithoutProgram });

test("without a plan, the list of settings describes their effects", async (page) => {
  // The engine refuses a request that it can't read.
  await page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message) {
      postMessage.call(this, message.call === "plan" ? { ...message, request: "" } : message);
    };
  });
  await compareWithDefaults(page, "replicas: 5\n");
  await plan(page).getByText("No plan:").waitFor();
  await page.locator(".effects li", { hasText: "restarts no pod" }).waitFor();
});

test("a change that loses data is dangerous", async (page) => {
  await compareWithDefaults(page, "storage: { ephemeral: true }\n");
  await plan(page).getByText("Dangerous", { exact: true }).waitFor();
});
