// Seeded walks through the questions and tabs. What the user has reviewed must be what they install. WALK_SEEDS=3,4 makes other walks.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { asRunning, contentOf, fileWith, paste, render, run } from "./clusters.mjs";
import { checked, confirmRunning, downloadBy, expectText, importValues, linked, RQCHART, skipWithoutProgram, stored, test, useBrowser } from "./page.mjs";
import { picker } from "./picker.mjs";

useBrowser();

const SEEDS = (process.env.WALK_SEEDS ?? "1,2").split(",").map(Number);
const ROUNDS = 2;
const STEPS = 5;

/** Clicks without waiting for a pointer to get there, which would take most of the time. */
async function press(locator) {
  await locator.dispatchEvent("click");
  await checked(locator.page());
}
const tab = (page, name) => page.locator("[role=tab]").getByText(name, { exact: true });
const cards = (page) => page.locator(".answer input");
const switches = (page) => page.locator(".extra > .switch input");
const passwordCards = (page) => page.locator('[name="question/auth"]');
const hasPassword = (page) => passwordCards(page).last().isChecked();
const answerPassword = (page, isWanted) => press(passwordCards(page).nth(Number(isWanted)));
const exposes = (card) => card.evaluate((input) => input.closest(".answer").textContent.includes("Elsewhere"));

/** Makes the last change of a round. An exposed database needs a password, and the first click on "No" writes that answer. */
async function decidePassword(page) {
  await answerPassword(page, (await hasPassword(page)) || (await page.getByText("lets anyone who can reach it").count()) > 0);
}

const TEXTS = { "#data-amount": ["300", "20", "9000", ""], '[id="set/storage/size"]': ["30Gi", ""], "#release input": ["shop", "db"], "#data-name": ["a.db"] };

const ANSWERS = [
  async (page, pick) => press(pick(await cards(page).all())),
  async (page, pick) => press(pick(await page.locator('[name="question/backup"]').all())),
  async (page, pick) => press(pick(await switches(page).all())),
];
const CHANGES = [
  ...ANSWERS,
  async (page, pick) => {
    const [selector, texts] = pick(Object.entries(TEXTS));
    await pick(await page.locator(selector).all().then((all) => all.slice(0, 2)))?.fill(pick(texts));
  },
];

/** Steps that must change nothing: moves, and choices that are taken back. */
const MOVES = [
  (page, pick) => press(tab(page, pick(["Diagram", "Manifests", "Changes", "Install"]))),
  async (page, pick) => {
    for (const name of [pick(["All settings", "values.yaml"]), "Quick start"]) await press(tab(page, name));
  },
  async (page, pick) => press(pick(await page.locator(".answer :checked").all())),
  async (page, pick) => {
    const given = pick(await page.locator(".answer :checked").all());
    const group = page.locator(`[name="${await given.getAttribute("name")}"]`);
    const own = group.nth(await group.evaluateAll((all) => all.findIndex((one) => one.checked)));
    const [all, hadPassword] = [await group.all(), await hasPassword(page)];
    const detour = [pick(all), pick(all)];
    for (const card of [...detour, own]) await press(card);
    // The password of an answer that exposes the database stays.
    if (!hadPassword && (await Promise.all(detour.map(exposes))).includes(true)) await answerPassword(page, false);
  },
  async (page, pick) => {
    const toggle = pick(await switches(page).all());
    await press(toggle);
    await press(toggle);
  },
];

/** Returns the link with all free texts. */
async function wholeLink(page) {
  await press(page.getByRole("button", { name: "Share", exact: true }));
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "Copy the link", disabled: false }).waitFor();
  for (const box of await dialog.getByRole("checkbox").all()) await box.check();
  await dialog.getByText("The link leaves these out").waitFor({ state: "detached" });
  await dialog.getByRole("button", { name: "Copy the link", disabled: false }).waitFor();
  const link = await dialog.getByRole("textbox", { name: "Link" }).inputValue();
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });
  return link;
}

/** Returns what the page shows, and checks that the values, the link and the command all give the shown manifests. */
async function review(page, isNew = true) {
  await press(tab(page, "Manifests"));
  await press(tab(page, "All files"));
  const manifests = await page.locator("#file-panel").textContent();
  await press(tab(page, "Install"));
  await press(page.getByRole("radio", { name: "rqchart", exact: true }));
  const apply = await page.locator('.install[aria-busy="false"] [aria-label="Apply with rqchart"]').textContent();
  await press(page.getByRole("radio", { name: "kubectl", exact: true }));
  const commands = await page.locator(".install pre").allTextContents();
  await linked(page);
  const { text } = await stored(page, "document");
  const flags = apply.trim().split(" ").slice(2).map((word) => (word === "values.yaml" ? fileWith(text) : word));
  const rendered = String(run("template", ...flags));
  assert.equal(manifests, rendered.replaceAll(/^# Source: .*\n/gm, ""));
  assert.equal(String(run("template", "--from-link", await wholeLink(page))), rendered);
  assert.equal(commands.some((command) => command.startsWith(`kubectl apply -f ${flags[0]}.yaml &&\n`)), isNew);
  // A setting that comes back may have another line.
  return { lines: text.split("\n").toSorted(), rendered, commands };
}

/** Returns a function that takes some of the given steps. */
function walker(page, seed) {
  const pick = picker(seed);
  return async (steps) => {
    for (let count = 0; count < STEPS; count += 1) await pick(steps)(page, pick);
  };
}

for (const seed of SEEDS) {
  test(`values, manifests, link and commands agree on walk ${seed}, and moves change none of them`, async (page) => {
    const walk = walker(page, seed);
    await page.getByLabel("Release name").fill("walk");
    let reviewed;
    for (let round = 0; round < ROUNDS; round += 1) {
      await walk(CHANGES);
      await decidePassword(page);
      reviewed = await review(page);
      await walk(MOVES);
      assert.deepEqual(await review(page), reviewed);
    }
    // The main button downloads no samples.
    await page.locator("summary", { hasText: "Other files" }).click();
    assert.equal(String(await contentOf(await downloadBy(page, "Manifests, one file"))), reviewed.rendered);
  }, { isNew: true, skip: skipWithoutProgram });
}

const RUNNING = "auth: { existingSecret: people }\nbackup: { scheduled: { schedule: 0 3 * * * } }\n";
const VERDICTS = { safe: /Safe change/, "needs-steps": /needs steps/, dangerous: /is dangerous/ };

for (const seed of SEEDS) {
  const isPasted = seed % 2 === 0;
  test(`walk ${seed} from ${isPasted ? "a pasted cluster" : "imported values that run"} has the CLI's verdict, and changes no immutable field`, async (page) => {
    const manifests = render("prod", RUNNING, "--namespace", "data");
    const old = isPasted ? asRunning(manifests) : manifests;
    if (isPasted) {
      await paste(page, old);
    } else {
      await importValues(page, RUNNING, { isNew: false });
      await confirmRunning(page, "prod", "data");
    }
    await expectText(page.locator(".cluster-bar"), /prod runs already in data. No change/);
    const walk = walker(page, seed);
    // No answer takes this back, so there is always a change to review.
    await page.getByLabel("Version of rqlite", { exact: true }).fill("10.2.8");
    await page.locator("#data-amount").fill(isPasted ? "9000" : "300");
    await walk(ANSWERS);
    await decidePassword(page);
    const reviewed = await review(page, false);
    const plan = JSON.parse(spawnSync(RQCHART, ["plan", fileWith(old), fileWith(reviewed.rendered), "--output", "json"]).stdout);
    await expectText(page.locator(".cluster-bar"), VERDICTS[plan.verdict]);
    assert.deepEqual(plan.objects.flatMap(({ fields = [] }) => fields).filter(({ refused }) => refused), []);
    await walk(MOVES);
    assert.deepEqual(await review(page, false), reviewed);
  }, { isNew: true, skip: skipWithoutProgram });
}
