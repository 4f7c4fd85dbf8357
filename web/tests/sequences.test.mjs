// Random sequences of what visitors do. After each step, the page must agree with the CLI for what it says that it knows.
// `RQCHART_SEQUENCES=50` runs more of them.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { asRunning, contentOf, fileWith, linkTo, paste, render } from "./clusters.mjs";
import { checked, downloadBy, drawn, dropFile, eventually, expectValue, linked, RQCHART, show, skipWithoutProgram, test, useBrowser } from "./page.mjs";
import { picker } from "./picker.mjs";

useBrowser();

const SEEDS = Number(process.env.RQCHART_SEQUENCES ?? 3);
const STEPS = 25;

/** The size of the disks tells whose values a text has. */
const RELEASES = [
  { name: "shop", namespace: "staging", replicas: 3, size: "7Gi" },
  { name: "shop", namespace: "prod", replicas: 5, size: "8Gi" },
  { name: "billing", namespace: "prod", replicas: 1, size: "9Gi" },
];
const valuesOf = ({ replicas, size }) => ({ replicas, storage: { size } });
const textOf = ({ replicas, size }) => `replicas: ${replicas}\nstorage:\n  size: ${size}\n`;
const objectsOf = (release) => (release.objects ??= asRunning(render(release.name, textOf(release), "--namespace", release.namespace)));
const idOf = ({ name, namespace }) => `${namespace}/${name}`;

const button = (page, name) => page.getByRole("button", { name, exact: true });
const nameField = (page) => page.locator("#release").getByLabel("Release name");
const namespaceField = (page) => page.locator("#release").getByLabel("Namespace", { exact: true });
const shownRelease = async (page) => ({ name: await nameField(page).inputValue(), namespace: await namespaceField(page).inputValue() });

async function expectRelease(page, { name, namespace }) {
  await expectValue(nameField(page), name);
  await expectValue(namespaceField(page), namespace);
}

/** Does something that ends with a notice. */
async function withNotice(page, act) {
  await page.evaluate(() => document.querySelector(".banner.notice button")?.click());
  await page.locator(".banner.notice").waitFor({ state: "detached" });
  await act();
  await page.locator(".banner.notice").waitFor();
}

const importFile = (page, text) => withNotice(page, () => dropFile(page.locator("body"), text));

/** The steps, which get the page, a random choice, and the files that the page has given so far. */
const ACTIONS = {
  async paste(page, pick) {
    const release = pick(RELEASES);
    await page.evaluate(() => document.activeElement.blur());
    await withNotice(page, () => paste(page, objectsOf(release)));
    await expectRelease(page, release);
  },
  async "import a download"(page, pick, downloads) {
    const { release, values } = pick(downloads);
    await importFile(page, values);
    await expectRelease(page, release);
  },
  async "import a released download"(page, pick) {
    const release = pick(RELEASES);
    await importFile(page, `# The release ${release.name} runs already in the namespace ${release.namespace}.\n${textOf(release)}`);
    await expectRelease(page, release);
  },
  async "import applied values"(page) {
    const shown = idOf(await shownRelease(page));
    await importFile(page, textOf(RELEASES.find((one) => idOf(one) === shown) ?? { replicas: 3, size: "10Gi" }));
    if (shown === "default/rqlite" || !(await button(page, "Yes, it runs").isVisible())) return;
    await button(page, "Yes, it runs").click();
    await button(page, "Continue").click();
  },
  async "open a link"(page, pick) {
    const release = pick(RELEASES);
    const link = linkTo({ name: release.name, namespace: release.namespace }, valuesOf(release), { isRunning: pick([true, true, false]) });
    await linked(page);
    await page.evaluate((hash) => (location.hash = hash), link);
    await expectRelease(page, release);
  },
  async scale(page, pick) {
    await show(page, "Quick start");
    await page.getByRole("radio", { name: pick(["1 pod", "3 pods", "5 pods"]) }).check();
  },
  async comment(page) {
    await show(page, "values.yaml");
    await page.locator(".cm-content").press("Control+Home");
    await page.keyboard.insertText("# The release other runs already in the namespace other.\n");
  },
  undo: (page) => button(page, "Undo").click({ force: true }),
  redo: (page) => button(page, "Redo").click({ force: true }),
  async reload(page) {
    await linked(page);
    const before = await shownRelease(page);
    await page.reload();
    await expectRelease(page, before);
  },
};
const CHOICES = [...Object.keys(ACTIONS), "paste", "scale", "scale", "undo"];

const VERDICTS = { "No change": "safe", "Safe change": "safe", "This change needs steps": "needs-steps", "This change is dangerous": "dangerous" };

/** Returns what the bar says, when it has finished checking. */
const settledBar = (page) =>
  eventually(async () => {
    const text = (await page.locator(".cluster-bar").allTextContents()).join();
    assert.doesNotMatch(text, /Checking/);
    return text;
  });

/** Returns the file of values, and what the page knows about its cluster. */
async function check(page) {
  await checked(page);
  await drawn(page);
  const [release, bar] = [await shownRelease(page), await settledBar(page)];
  await show(page, "Changes");
  await page.getByRole("radio", { name: "Running cluster" }).check();
  const pasted = await page.getByLabel("Paste its output here").inputValue();
  await show(page, "Install");
  await page.locator("summary", { hasText: "Other files" }).click();
  const [values, manifests] = [await contentOf(await downloadBy(page, "values.yaml")), await contentOf(await downloadBy(page, "Manifests, one file"))].map(String);

  assert.ok(values.startsWith(`# For the release ${release.name} in the namespace ${release.namespace},`), values);
  assert.equal(values.includes("rqchart apply"), bar.includes("runs already in"), bar);
  assert.equal(manifests, render(release.name, values, "--namespace", release.namespace).toString());
  const running = RELEASES.find((one) => idOf(one) === idOf(release));
  assert.deepEqual(RELEASES.filter((one) => one !== running && values.includes(one.size)).map(idOf), [], values);
  if (pasted !== "") assert.equal(pasted, objectsOf(running));

  const [, verdict] = Object.entries(VERDICTS).find(([words]) => bar.includes(words)) ?? [];
  assert.ok(verdict !== undefined || pasted === "", bar);
  assert.ok(verdict !== "safe" || pasted !== "" || bar.includes("from your import"), bar);
  // Other verdicts compare with values that may not be applied.
  if (pasted === "" && verdict !== "safe") return { release, values };
  const flags = ["--release", release.name, "--namespace", release.namespace, "--output", "json"];
  const { stdout } = spawnSync(RQCHART, ["plan", fileWith(objectsOf(running)), fileWith(values), ...flags], { encoding: "utf8" });
  assert.equal(verdict, JSON.parse(stdout).verdict, values);
  return { release, values };
}

for (let seed = 1; seed <= SEEDS; seed += 1) {
  test(`the page agrees with the CLI after each step of sequence ${seed}`, async (page) => {
    const pick = picker(seed);
    const [downloads, done] = [[await check(page)], []];
    while (done.length < STEPS) {
      done.push(pick(CHOICES));
      try {
        await ACTIONS[done.at(-1)](page, pick, downloads);
        downloads.push(await check(page));
      } catch (error) {
        throw new Error(`after ${done.join(", ")}`, { cause: error });
      }
    }
  }, { isNew: true, skip: skipWithoutProgram });
}
