// The form of a chart without a schema. EDIT_SEEDS=3,4 makes other edits.
import assert from "node:assert/strict";
import { at, BOOKKEEPING, importChart, pack, SHOP } from "./charts.mjs";
import {
  checked, DEVICES, eventually, expectCount, expectFocus, expectNoBarriers, expectText, expectValue, expectValues, fieldOf, findings, importValues, linked,
  searchField, show, showHalf, skipWithoutProgram, stored, test, useBrowser,
} from "./page.mjs";
import { picker } from "./picker.mjs";

useBrowser();
const LAPTOP = { skip: skipWithoutProgram, isNew: true, viewport: { width: 1280, height: 720 } };
const readiness = (page) => findings(page).locator(".readiness");

async function pasteOver(field, text) {
  await field.press("Control+a");
  await field.evaluate((_, value) => navigator.clipboard.writeText(value), text);
  await field.press(text === "" ? "Backspace" : "Control+v");
}

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, a visitor sets the tag and a host name, and sees their lines`, async (page) => {
    await importChart(page, pack(BOOKKEEPING));
    assert.deepEqual(await page.locator("h2.part").allTextContents(), ["bookkeepings", "Database"]);
    assert.ok((await page.locator("header").boundingBox()).height < 70);
    await expectNoBarriers(page);
    await page.getByRole("switch", { name: "Ingress › Enabled" }).check();
    for (const [path, text] of [["image/tag", "1.10"], ["ingress/hosts/0", "books.company.test"]]) {
      await at(page, path).fill(text);
      await showHalf(page, "Result");
      await page.locator(".line.touched", { hasText: text }).waitFor();
      await showHalf(page, "Settings");
    }
    for (const title of ["Admin password", "Env 1: Value"]) await page.getByRole("button", { name: `Generate: bookkeepings › ${title}` }).click();
    await page.getByText("The application is exposed by the Ingress bookkeepings-web.").waitFor();
    await expectText(readiness(page), /^Ready to apply$/);
    await page.getByRole("button", { name: /^Show all \d+ values/ }).click();
    await page.locator("summary", { hasText: "Pod labels" }).click();
    await expectNoBarriers(page);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  }, { ...LAPTOP, ...device });
}

test("the objects take two rows at most, and the search covers no line", async (page) => {
  await importChart(page, pack(SHOP));
  await page.getByRole("tab", { name: /^Deployment/, selected: true }).waitFor();
  await page.getByRole("radio", { name: "Production" }).check();
  await page.getByRole("radio", { name: "To S3" }).check();
  await page.getByRole("tab", { name: /^CronJob/, selected: true }).waitFor();
  assert.equal(await page.locator(".files button").evaluateAll((all) => new Set(all.map((tab) => tab.offsetTop)).size), 2);
  const search = await page.locator(".search-box").boundingBox();
  assert.ok(search.y + search.height <= (await page.locator(".code").boundingBox()).y);
  const colorOf = (selector) => page.locator(selector).first().evaluate((element) => getComputedStyle(element).backgroundColor);
  assert.notEqual(await colorOf(".line.touched"), await colorOf(".to-do"));
}, LAPTOP);

test("a default is amended, pasted lines stay lines, and typing goes on after them", async (page) => {
  await importChart(page, pack(SHOP));
  await at(page, "migration").press("End");
  await page.keyboard.press("Shift+Enter");
  await page.keyboard.type("STRICT");
  await expectValue(at(page, "migration"), "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)\nSTRICT");
  await page.getByRole("button", { name: "Reset shop › Migration" }).click();
  await at(page, "user").focus();
  await pasteOver(page.locator('input[id$="migration"]'), "-- Orders\r\nDROP TABLE a");
  await page.keyboard.type(";");
  await expectValues(page, "formation: parallel\ncustom:\n  migration: |-\n    -- Orders\n    DROP TABLE a;\n");
}, LAPTOP);

test("secrets are masked, and a value without a field opens as YAML with its default", async (page) => {
  await importChart(page, pack(BOOKKEEPING));
  await show(page, "All settings");
  await searchField(page).fill("custom.");
  for (const [path, type] of [["adminPassword", "password"], ["env/0/value", "password"], ["existingSecret", "text"]]) {
    assert.equal(await at(page, path).getAttribute("type"), type);
  }
  await page.locator('[data-path="/custom/adminPassword"] summary').getByText("custom.adminPassword").click();
  await expectText(page.locator(".facts"), /Default\(hidden\)/);
  await page.locator('[data-path="/custom/mixed"]').getByRole("button", { name: "Open in values.yaml" }).first().click();
  await page.locator(".cm-activeLine", { hasText: "mixed:" }).waitFor();
  await expectValues(page, "formation: parallel\ncustom:\n  mixed:\n    - a\n    - b: c\n");
}, LAPTOP);

test("a refused object leads to its field, and Download's message ends with the mistake", async (page) => {
  await importChart(page, pack(BOOKKEEPING));
  await importValues(page, "custom: { adminPassword: mine, env: [], ingress: { enabled: true, hosts: [a.test, No_Host] } }\n");
  await show(page, "All settings");
  // The timer of the message must not remove it.
  await page.evaluate(() => Object.assign(globalThis, { setInterval: () => 0 }) && null);
  await page.getByRole("button", { name: "Download", exact: true }).click();
  await expectFocus(at(page, "ingress/hosts/1"));
  await expectText(page.locator(".notice"), /^Not ready to apply. Correct: custom.ingress.hosts\[1\]/);
  await at(page, "ingress/hosts/1").fill("b.test");
  await expectText(readiness(page), /^Ready to apply$/);
  await expectCount(page.locator(".notice"), 0);
  await fieldOf(page, "/custom/ingress/backend").fill("db");
  await page.getByRole("button", { name: /^Require a password/ }).click();
  const question = page.getByRole("group", { name: "Does the database need a password?" });
  await expectFocus(question.getByRole("radio", { name: "No" }));
  await page.getByText("But another object exposes the database").waitFor();
  await question.getByRole("radio", { name: "Yes" }).check();
  await page.getByText("But the database is exposed by the Ingress bookkeepings-web.").waitFor();
}, LAPTOP);

const LINES = ["", "no", "007", "1.10", "null", " a ", "# x", "a: b", "'\"\\", "{{ x }}", "é😀", "*a", "- x", "<b>"];
const TEXTS = [...LINES, "-- c\nSELECT 1;", "-----BEGIN X-----\nAA==\n-----END X-----\n", "  a\n\tb \n\n", "\nreplicaCount: 1"];
const MINE = "# Mine\nreplicas:   5 # five\ncustom:\n    # Kept\n    nameOverride: 'x'\n\nlabels: {a: \"b\"}\n";

/** Returns an edit that replaces the text of a field. `choices` are texts, or pairs of a text and its value. */
const typing = (path, choices) => async (page, pick, expected) => {
  const choice = pick(choices);
  const [text, value] = Array.isArray(choice) ? choice : [choice, choice];
  const field = at(page, path);
  if (!(await field.isEditable())) await field.locator("..").getByRole("button", { name: "Show" }).click();
  await pasteOver(field, text);
  await field.blur();
  const keys = path.split("/");
  keys.slice(0, -1).reduce((parent, key) => parent[key], expected)[keys.at(-1)] = value;
};

const EDITS = [
  typing("greeting", TEXTS),
  typing("adminPassword", TEXTS.slice(LINES.length)),
  typing("env/0/value", TEXTS),
  typing("podLabels/zone", TEXTS),
  typing("ingress/hosts/0", LINES),
  typing("replicas", [["0", 0], ["12", 12], ["", undefined]]),
  typing("image/tag", ["1.10", "2.0", "v3", "20270102030405060708", ["1.5", 1.5]]),
  typing("nodePort", [["30080", 30_080], ["false", false], "0755", ["", undefined]]),
  async (page, _pick, expected) => {
    await at(page, "debug").click();
    expected.debug = !expected.debug;
  },
  async (page, pick, expected) => {
    await at(page, "aliases").locator(".add").click();
    await typing(`aliases/${expected.aliases.length}`, TEXTS)(page, pick, expected);
  },
  async (page, pick, { podLabels }) => {
    const from = Object.keys(podLabels).find((key) => key !== "zone");
    const to = pick(["tier", "0", "on", "a.b/c"].filter((key) => key !== from));
    await at(page, "podLabels").getByLabel(`Key of bookkeepings › Pod labels: ${from}`).fill(to);
    await page.keyboard.press("Enter");
    podLabels[to] = podLabels[from];
    delete podLabels[from];
  },
];

/** Returns the values that the templates get. */
async function renderedValues(page) {
  const [, encoded] = /all: "?([^"\s]+)/.exec(await page.locator("#file-panel").textContent());
  return JSON.parse(Buffer.from(encoded, "base64"));
}

for (const seed of (process.env.EDIT_SEEDS ?? "1").split(",").map(Number)) {
  test(`with seed ${seed}, each kind of field gives exactly what was typed, and other lines stay`, async (page) => {
    await importChart(page, pack(BOOKKEEPING));
    await importValues(page, MINE);
    for (const tab of ["All settings", "All files"]) await show(page, tab);
    await searchField(page).fill("custom.");
    const pick = picker(seed);
    const expected = await renderedValues(page);
    for (const edit of [...EDITS, ...EDITS, ...EDITS]) {
      await edit(page, pick, expected);
      await checked(page);
      await eventually(async () => assert.deepEqual(await renderedValues(page), JSON.parse(JSON.stringify(expected))));
    }
    await linked(page);
    const { text } = await stored(page, "document");
    const [start, end] = MINE.split("\n\n");
    assert.ok(text.startsWith(`${start}\n`) && text.endsWith(`\n\n${end}`), text);
  }, LAPTOP);
}
