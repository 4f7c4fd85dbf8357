// The tabs Manifests and Changes: lines and their settings, the search, and the comparison with other values.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe } from "node:test";
import {
  downloadBy, drawn, eventually, expectCount, expectFocus, expectNoBarriers, expectText, expectValue, fieldOf, holdAnswers, importValues, linked, ready, replicas,
  screenshot, searchField, show, test, useBrowser, workersOf,
} from "./page.mjs";

useBrowser();

const showManifests = async (page) => {
  await show(page, "Manifests");
  await page.getByText("Select a line").waitFor();
};
const origins = (page) => page.locator(".origins");
const showsFile = (page, name) => page.getByRole("tab", { name, selected: true }).waitFor();

describe("a line of the manifests", () => {
  test("leads to its setting, and the setting to its lines", async (page) => {
    await showManifests(page);
    await page.locator(".line", { hasText: "podManagementPolicy" }).click();
    await origins(page).getByRole("button", { name: "formation" }).click();
    await eventually(async () => {
      assert.ok(await page.locator('[data-path="/formation"]').evaluate((field) => field.contains(document.activeElement)));
    });
    await page.locator(".line.highlighted", { hasText: "podManagementPolicy" }).waitFor();
  });

  test("is selected with the keyboard, also while the values have errors", async (page) => {
    await showManifests(page);
    await importValues(page, "replicas: x\n");
    // Text that is selected elsewhere must not matter.
    await page.locator("summary", { hasText: "Examples" }).dblclick();
    await page.locator("#file-panel").focus();
    await page.keyboard.press("Enter");
    const wanted = page.locator(".line.selected", { hasText: "podManagementPolicy" });
    for (let line = 0; line < 40 && (await wanted.count()) === 0; line += 1) {
      await page.keyboard.press("ArrowDown");
      await drawn(page);
    }
    await origins(page).getByRole("button", { name: "formation" }).waitFor();
    await page.keyboard.press("Escape");
    await expectCount(page.locator(".line.selected"), 0);
  });

  test("stays selected only while it is visible and unchanged", async (page) => {
    await showManifests(page);
    await page.locator(".line", { hasText: "  replicas: 3" }).click();
    await origins(page).getByRole("button", { name: "replicas" }).waitFor();
    await page.getByRole("tab", { name: "Service rqlite-client" }).click();
    await page.getByText("Select a line").waitFor();
    await page.getByRole("tab", { name: "StatefulSet rqlite" }).click();
    await origins(page).getByRole("button", { name: "replicas" }).waitFor();
    await importValues(page, "labels: { team: a }\n");
    await page.getByText("Select a line").waitFor();
  });

  test("is marked after a change, as is the tab of its file", async (page) => {
    await show(page, "Manifests");
    await replicas(page).fill("5");
    await expectText(page.locator(".line.touched"), /replicas: 5/);
    await page.locator(".files .dot").first().waitFor();
  });
});

/** Returns a function that waits until the engine has answered a call that comes after this one. */
async function watchAnswer(page, call) {
  const workers = workersOf(page);
  const watch = (wanted) => {
    const [called, answered] = [new Set(), new Set()];
    self.addEventListener("message", ({ data }) => data.call === wanted && called.add(data.id));
    const { postMessage } = self;
    self.postMessage = (message) => {
      postMessage.call(self, message);
      answered.add(message.id);
    };
    self.hasAnswered = () => [...called].some((id) => answered.has(id));
  };
  await Promise.all(workers.map((worker) => worker.evaluate(watch, call)));
  return () =>
    eventually(async () => {
      const hasAnswered = await Promise.all(workers.map((worker) => worker.evaluate(() => self.hasAnswered())));
      assert.ok(hasAnswered.includes(true));
    });
}

test("a focused setting opens a file with its lines, but not after the user has opened another file", async (page) => {
  await showManifests(page);
  await searchField(page).fill("storage.size");
  const size = fieldOf(page, "/storage/size");
  const openService = () => page.getByRole("tab", { name: "Service rqlite-client" }).click();
  await openService();
  await size.click();
  await page.locator(".line.highlighted").first().waitFor();
  const answered = await watchAnswer(page, "origins");
  await size.fill("20Gi");
  await openService();
  await answered();
  await drawn(page);
  assert.equal(await page.locator(".line.highlighted").count(), 0);
  await showsFile(page, "Service rqlite-client");
});

describe("the search in the manifests", () => {
  const search = (page) => page.getByRole("searchbox", { name: "Search the manifests" });

  test("moves between matches and to other files", async (page) => {
    await show(page, "Manifests");
    await page.getByRole("tab", { name: "All files" }).click();
    await search(page).fill("clusterIP");
    await page.getByText(/^1 of \d+$/).waitFor();
    await page.getByRole("button", { name: "Next match" }).click();
    await page.getByText(/^2 of \d+$/).waitFor();
    await page.getByRole("tab", { name: "StatefulSet rqlite" }).click();
    await page.getByText("no match").waitFor();
    await page.getByRole("button", { name: /Show matches in \d+ other files/ }).click();
    await page.getByText(/^1 of \d+$/).waitFor();
    await page.getByRole("tab", { name: "StatefulSet rqlite" }).click();
    await page.getByText("no match").waitFor();
    await search(page).press("Enter");
    await page.getByText(/^1 of \d+$/).waitFor();
    await showsFile(page, "Service rqlite-client");
  });

  test("highlights exactly the matches, while they are visible", async (page) => {
    await importValues(page, 'podAnnotations: { a: "İİ wanted" }\n');
    await show(page, "Manifests");
    await search(page).fill("Wanted");
    await page.getByText(/^1 of \d+$/).waitFor();
    const highlights = () => page.evaluate(() => ["found", "found-here"].map((name) =>
      Array.from(CSS.highlights.get(name) ?? [], ({ startContainer, startOffset, endOffset }) => startContainer.data.slice(startOffset, endOffset)),
    ));
    assert.deepEqual(await highlights(), [["wanted"], ["wanted"]]);
    await show(page, "Diagram");
    await page.locator(".pod").first().waitFor();
    await eventually(async () => assert.deepEqual(await highlights(), [[], []]));
  });
});

test("scripts are folded until they are opened or searched", async (page) => {
  await show(page, "Manifests");
  await page.getByRole("tab", { name: "ConfigMap rqlite-scripts" }).click();
  const script = (name, expanded) => page.getByRole("button", { name: `lines of ${name}`, expanded });
  await script("alive.sh", false).waitFor();
  assert.ok((await page.locator(".line:not(.folded > *)").count()) < 60);
  await script("alive.sh", false).press("Enter");
  await script("alive.sh", true).waitFor();
  await expectNoBarriers(page);
  await screenshot(page, "scripts");
  await page.getByRole("searchbox", { name: "Search the manifests" }).fill("meta.json");
  await script("snapshots.sh", true).waitFor();
});

test("all files are copied as they are downloaded", async (page) => {
  await importValues(page, "extraObjects: [{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }]\n");
  await show(page, "Manifests");
  await page.getByRole("tab", { name: "All files" }).click();
  // Text that the user selects and copies has the separators and the folded scripts, too.
  const selected = await page.locator("#file-panel").evaluate((panel) => {
    getSelection()?.selectAllChildren(panel);
    return String(getSelection());
  });
  await page.getByRole("button", { name: "Copy" }).click();
  await page.getByRole("status").getByText("Copied").waitFor();
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  assert.equal(selected.trim(), copied.replaceAll(/^# Source: .*\n/gm, "").trim());
  const download = await downloadBy(page, "Download");
  assert.equal(copied, readFileSync(await download.path(), "utf8"));
});

describe("changes", () => {
  const source = (page) => page.getByRole("combobox", { name: "Values" });

  test("are compared with the source that the user selects", async (page) => {
    await page.locator("summary", { hasText: "Examples" }).click();
    await page.getByRole("button", { name: "Use Three zones" }).click();
    await show(page, "Changes");
    await expectValue(source(page), "example three-zones");
    await source(page).selectOption("Defaults");
    await show(page, "Diagram");
    await show(page, "Changes");
    await expectValue(source(page), "defaults");
    await importValues(page, "replicas: 5\n");
    await linked(page); // otherwise the address can change during the reload
    await page.reload();
    await ready(page);
    await show(page, "Changes");
    await source(page).selectOption("Imported: pasted text");
  });

  test("list the changed settings and the effect on a running cluster", async (page) => {
    await searchField(page).fill("storage.size");
    await fieldOf(page, "/storage/size").fill("20Gi");
    await show(page, "Changes");
    await page.locator(".line.plus", { hasText: "20Gi" }).waitFor();
    await page.locator(".plan .outcome", { hasText: "each pod's data volume grows" }).waitFor();
    // The plan describes the effect, so the list of settings doesn't.
    assert.match(await page.locator(".effects").textContent(), /^storage.size 10Gi → \d+Gi$/);
    await page.locator(".effects").getByRole("button").click();
    await expectFocus(fieldOf(page, "/storage/size"));
    await screenshot(page, "changes");
  });

  test("say that the engine is still working", async (page) => {
    await showManifests(page);
    const release = await holdAnswers(page);
    await show(page, "Changes");
    await page.getByText("Comparing…").waitFor();
    await page.getByText("Planning…").waitFor();
    await release();
    await page.getByText("The manifests are the same.").waitFor();
    assert.equal(await page.getByText("Comparing…").count(), 0);
  });
});
