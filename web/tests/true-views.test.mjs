// A view shows only what is the visitor's: no advice for the CLI or the author, no errors of other values, no defaults as answers.
import assert from "node:assert/strict";
import { at, BOOKKEEPING, importChart, pack, paste as pasteInto } from "./charts.mjs";
import { answer, asRunning, paste, render } from "./clusters.mjs";
import {
  checked, DEVICES, eventually, expectCount, expectNoBarriers, expectText, expectValue, expectValues, openFindings, screenshot, searchField, show, showHalf,
  skipWithoutProgram, stored, test, useBrowser,
} from "./page.mjs";

useBrowser();
const options = { skip: skipWithoutProgram };

const properties = { host: { type: "string", minLength: 1 }, ports: { type: "array", items: { type: "integer" } } };
const DEMANDING = {
  ...BOOKKEEPING,
  "custom.schema.json": JSON.stringify({ properties, required: ["host"] }),
  "values.yaml": 'custom:\n  host: ""\n  ports: [80]\n  settings: {}\n  image: { repository: books/web, tag: "1.2" }\n  ingress: { enabled: false }\n',
};
const THROWING = { ...DEMANDING, "custom.schema.json": "{}", "templates/check.yaml.tera": '{% if not custom.host %}{{ throw(message="set custom.host") }}{% endif %}' };

async function openChart(page, chart = DEMANDING) {
  await importChart(page, pack(chart));
  await show(page, "All settings");
  await searchField(page).fill("custom.");
}

test("a new entry in a list of numbers is empty", async (page) => {
  await openChart(page);
  await at(page, "ports").locator(".add").click();
  await expectValue(at(page, "ports/1"), "");
  await page.keyboard.type("8443");
  await expectValue(at(page, "ports/1"), "8443");
  await expectValues(page, /- 80\n +- 8443\n/);
}, options);

test("pasted YAML gets the findings of the CLI", async (page) => {
  await openChart(page);
  const field = page.locator('[data-path="/custom/settings"]');
  await field.getByRole("button", { name: "Paste YAML" }).click();
  await pasteInto(field.locator("textarea"), "UMASK: 0022\nZIP: 01067\n");
  await expectText(field.locator(".at-field"), /`?0022`? is 22 in YAML 1\.2/);
  await expectValue(at(page, "settings/ZIP"), "01067");
  await expectNoBarriers(page);
  await screenshot(page, "pasted-numbers");
  await expectValues(page, /settings:\n {4}UMASK: 0022\n {4}ZIP: 01067\n/);
}, options);

test("no hint names a flag or a template", async (page) => {
  await openChart(page);
  const findingsAt = (path) => page.locator(`[data-path="/custom/${path}"] .at-field`);
  await expectText(findingsAt("host"), /shorter than 1 character$/);
  await at(page, "host").fill("books.test");
  await at(page, "image/tag").fill("");
  await expectText(findingsAt("image/tag"), /the image's tag is empty.* — change it, or reset it/);
  assert.doesNotMatch(await (await openFindings(page)).textContent(), /--chart|\{\{|chart's values\.yaml/);
}, options);

for (const [kind, chart] of Object.entries({ schema: DEMANDING, template: THROWING })) {
  test(`Changes has nothing to compare with if a ${kind} requires a value`, async (page) => {
    await openChart(page, chart);
    await at(page, "host").fill("books.test");
    await show(page, "Changes");
    await page.getByText("There is nothing to compare with").waitFor();
    await expectCount(page.locator(".changes :is(.banner, .plan)"), 0);
    await screenshot(page, "nothing-to-compare");
  }, options);
}

for (const [place, device] of Object.entries(DEVICES)) {
  test(`on a ${place}, the forms lead to a syntax error after a reload`, async (page) => {
    await screenshot(page, `try-it-${place}`);
    await answer(page, "Production");
    await checked(page);
    await screenshot(page, `production-${place}`);
    await expectValues(page, /generate: true/);
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+End");
    await page.keyboard.insertText("replicas: [5");
    await eventually(async () => assert.match((await stored(page, "document")).text, /replicas: \[5/));
    await page.reload();
    for (const tab of ["All settings", "Quick start"]) {
      await show(page, tab);
      await page.getByText("your settings can’t be shown here").waitFor();
      await expectCount(page.locator("#settings-panel input"), 0);
    }
    await expectNoBarriers(page);
    await screenshot(page, `unreadable-${place}`);
    await page.getByRole("button", { name: "Show the error" }).click();
    await page.locator(".cm-focused").waitFor();
    await page.keyboard.press("Control+End");
    for (const _ of "replicas: [5") await page.keyboard.press("Backspace");
    await show(page, "Quick start");
    await page.getByRole("radio", { name: "Production", checked: true }).waitFor();
  }, { ...device, isNew: true });

  test(`on a ${place}, Review begins with the plan`, async (page) => {
    await paste(page, `${asRunning(render("prod", "", "--namespace", "data"))}# rqchart: all kinds were read\n`);
    await page.getByText("Nothing changes.").waitFor();
    await showHalf(page, "Settings");
    await answer(page, "5 pods");
    await page.getByRole("button", { name: "Review", exact: true }).click();
    const outcome = page.locator('.plan[aria-busy="false"] .outcome').first();
    await outcome.waitFor();
    const [plan, command] = [await outcome.boundingBox(), await page.locator(".running pre").boundingBox()];
    assert.ok(plan.y < command.y && plan.y > 0 && plan.y < page.viewportSize().height * 0.75, `the plan begins at ${plan.y}`);
    await expectNoBarriers(page);
    await screenshot(page, `review-${place}`);
  }, { ...device, ...options, isNew: true });
}
