// Typing and clicking: nothing is lost, whatever the page does meanwhile, and findings lead to their place.
import assert from "node:assert/strict";
import { describe } from "node:test";
import {
  allAnswered, checked, drawn, dropFile, expectCount, expectFocus, expectText, expectValue, expectValues, fieldOf, findings, holdAnswers,
  holdRequests, importValues, openFindings, ready, replicas, searchField, show, test, useBrowser,
} from "./page.mjs";

useBrowser();

describe("a focused field", () => {
  for (const [filter, apply] of [["essential settings", () => undefined], ["changed settings", (page) => page.getByLabel("Changed only").check()]]) {
    test(`stays when it is emptied, and disappears when it is left, among ${filter}`, async (page) => {
      await importValues(page, "maxVoters: 3\n");
      await apply(page);
      const field = fieldOf(page, "/maxVoters");
      await field.click();
      await page.keyboard.press("Backspace");
      await checked(page);
      await drawn(page);
      await page.keyboard.type("5");
      await expectFocus(field);
      await expectValues(page, "maxVoters: 5\n");
      await show(page, "All settings");
      await page.getByRole("button", { name: "Reset Max voters" }).click();
      await checked(page);
      await expectFocus(field);
      await searchField(page).focus();
      await field.waitFor({ state: "detached" });
    });
  }

  test("stays when the search has found it by a text that it no longer makes", async (page) => {
    await importValues(page, "labels: { team: storage }\n");
    await searchField(page).fill("team: storage");
    const field = page.getByLabel("Labels: team", { exact: true });
    await field.click();
    await page.keyboard.press("End");
    for (const key of "-ssd") {
      await page.keyboard.type(key);
      await checked(page);
      await drawn(page);
    }
    await expectFocus(field);
    await expectValue(field, "storage-ssd");
    await expectValues(page, /team: storage-ssd/);
  });

  test("keeps several lines until it is left, also when its text has only one", async (page) => {
    await importValues(page, 'podAnnotations: { a: "x\\ny" }\n');
    await searchField(page).fill("podAnnotations");
    const field = page.getByLabel("Pod annotations: a", { exact: true });
    await field.click();
    await page.keyboard.press("Control+End");
    for (const key of ["Backspace", "Backspace", "z"]) {
      await page.keyboard.press(key);
      await checked(page);
      await drawn(page);
    }
    await expectFocus(field);
    await expectValue(field, "xz");
    assert.equal(await field.evaluate((element) => element.localName), "textarea");
    await searchField(page).focus();
    await page.locator('input[aria-label="Pod annotations: a"]').waitFor();
  });
});

describe("a size", () => {
  const size = (page) => fieldOf(page, "/storage/size");

  test("shows no error and moves nothing while its unit is missing", async (page) => {
    await size(page).click();
    const layout = () => page.locator(".field, .findings, .drawing").evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
    const before = await layout();
    for (const key of "50Gi") {
      await page.keyboard.type(key);
      await allAnswered(page);
      await checked(page);
      assert.equal(await findings(page).locator(".total").textContent(), "No problems found", key);
      assert.deepEqual(await layout(), before, key);
    }
    await page.getByText("a disk of 50Gi").waitFor();
  });

  test("without a unit is reported when the user is done, and is never left out of a download", async (page) => {
    await size(page).fill("50");
    await size(page).press("Enter");
    await page.locator(".at-field", { hasText: "50 is less than 1 KiB" }).waitFor();
    await size(page).fill("20Gi");
    await expectCount(page.locator(".at-field"), 0);
    await size(page).fill("60");
    // As on a touch screen, the focus stays in the field.
    await page.getByRole("button", { name: "Download", exact: true }).dispatchEvent("click");
    await page.getByText("Fix the errors first").waitFor();
  });

  test("in gigabytes is corrected by a button", async (page) => {
    await size(page).fill("50GB");
    await page.getByRole("button", { name: "Change to 50Gi" }).click();
    await expectValue(size(page), "50Gi");
    await expectFocus(size(page));
    await page.getByRole("button", { name: "Undo", exact: true }).click();
    await expectValue(size(page), "50GB");
  });
});

test("a misspelt key is corrected by a button, unless that would overwrite a value", async (page) => {
  const button = page.getByRole("button", { name: "Change to replicas" });
  await importValues(page, "replica: 5 # why\n");
  await button.click();
  await expectValues(page, "replicas: 5 # why\n");
  await importValues(page, "replica: 5\nreplicas: 7\n");
  await findings(page).getByText("did you mean").waitFor();
  await expectCount(button, 0);
});

describe("the buttons of a number", () => {
  test("count every click, also before the engine has answered", async (page) => {
    await importValues(page, "replicas: 3\n");
    const release = await holdAnswers(page);
    for (let click = 0; click < 3; click += 1) await page.getByRole("button", { name: "Increase Replicas" }).click();
    await expectValue(replicas(page), "6");
    await release();
    await expectValues(page, "replicas: 6\n");
    await show(page, "All settings");
    await page.getByRole("button", { name: "Decrease Replicas" }).click();
    await expectValues(page, "replicas: 5\n");
  });

  test("stop at the limits of the schema", async (page) => {
    const decrease = page.getByRole("button", { name: "Decrease Replicas" });
    for (let click = 0; click < 5; click += 1) await decrease.evaluate((button) => button.click());
    await expectValues(page, "replicas: 1\n");
    await show(page, "All settings");
    assert.equal(await decrease.getAttribute("aria-disabled"), "true");
  });
});

const editorHasFocus = (page) =>
  page.waitForFunction(() => document.querySelector(".codemirror").shadowRoot?.activeElement?.matches(".cm-content"));

describe("an editor that loads slowly", () => {
  test("goes on where the user types", async (page) => {
    const release = await holdRequests(page, /codemirror/);
    await show(page, "values.yaml");
    await page.locator(".plain-text").click();
    await page.keyboard.type("repli");
    release();
    // Keys that are typed while the editor takes over must not be lost either.
    await page.keyboard.type("cas: ", { delay: 50 });
    await editorHasFocus(page);
    await page.keyboard.type("5");
    await expectValues(page, "replicas: 5");
  });

  test("goes on at the line that the user was led to", async (page) => {
    await importValues(page, "replicas: 3\naffinity: {}\n");
    const release = await holdRequests(page, /codemirror/);
    await searchField(page).fill("affinity");
    await page.locator('[data-path="/affinity"]').getByRole("button", { name: "Open in values.yaml" }).click();
    await page.waitForFunction(() => document.activeElement?.matches(".plain-text"));
    await page.keyboard.type("# he");
    release();
    await editorHasFocus(page);
    await drawn(page);
    await page.keyboard.type("re\n");
    await expectValues(page, "replicas: 3\n# here\naffinity: {}\n");
  });
});

test("what was typed in the last moment is stored when the page is left", async (page) => {
  await dropFile(page.locator("body"), `replicas: 5\n# ${"x".repeat(300_000)}\n`);
  await page.getByText("values.yaml was imported.").waitFor();
  await checked(page);
  const name = page.getByLabel("Release name");
  await Promise.all([
    page.waitForEvent("load"),
    name.evaluate((field) => {
      field.value = "mine";
      field.dispatchEvent(new Event("input", { bubbles: true }));
      location.reload();
    }),
  ]);
  await ready(page);
  await expectValue(name, "mine");
});

describe("a finding", () => {
  const clickFirst = async (page) => (await openFindings(page)).getByRole("button").first().click();

  test("about an object leads there once, and takes no focus later", async (page) => {
    await importValues(page, "readers: { priorityClassName: x }\n");
    await clickFirst(page);
    await page.waitForFunction(() => document.activeElement?.parentElement?.id === "set/readers");
    await page.locator('[id="set/readers.found"]', { hasText: "there are no readers" }).waitFor();
    await searchField(page).fill("image");
    await fieldOf(page, "/image/tag").waitFor();
    await expectValue(searchField(page), "image");
  });

  test("about a field leads there once, and takes no focus later", async (page) => {
    await replicas(page).fill("three");
    await clickFirst(page);
    await expectFocus(replicas(page));
    await searchField(page).fill("image");
    await replicas(page).waitFor({ state: "detached" });
    await searchField(page).press("Control+a");
    for (const key of "replicas") {
      await page.keyboard.type(key);
      await drawn(page);
    }
    await fieldOf(page, "/replicas").waitFor();
    await expectValue(searchField(page), "replicas");
    await expectFocus(searchField(page));
  });

  test("about a value that the form can't edit leads to its button for the text", async (page) => {
    await importValues(page, "affinity: { nodeAffinty: {} }\n");
    await clickFirst(page);
    await page.waitForFunction(() => document.activeElement?.closest('[data-path="/affinity"]')?.matches(".field"));
  });

  test("about an unknown key leads to its line", async (page) => {
    await importValues(page, "# Ours\nstorag: { size: 1Gi }\n");
    await clickFirst(page);
    await page.locator(".cm-activeLine", { hasText: "storag" }).waitFor();
  });

  test("about an entry leads there, whatever its key is", async (page) => {
    await importValues(page, 'podAnnotations: { first: a, "example.com/a": 5 }\n');
    await clickFirst(page);
    await expectFocus(page.getByLabel("Pod annotations: example.com/a", { exact: true }));
  });

  test("marks its characters in the editor, also after characters of two units, and leads there", async (page) => {
    await show(page, "values.yaml");
    await importValues(page, 'labels: { "🚀🚀🚀": a, b: 5 }\n');
    const marks = page.locator(".cm-lintRange-error");
    await marks.nth(1).waitFor();
    assert.deepEqual(await marks.allTextContents(), ['"🚀🚀🚀"', "5"]);
    await (await openFindings(page)).getByRole("button", { name: /labels.b/ }).click();
    await page.keyboard.type("1");
    await expectValues(page, 'labels: { "🚀🚀🚀": a, b: 15 }\n');
  });

  test("stays marked when the text around it changes", async (page) => {
    await importValues(page, "# one\nreplicas: x\nlabels: {}\n");
    await show(page, "values.yaml");
    const mark = page.locator(".cm-lintRange-error");
    await mark.waitFor();
    await importValues(page, "# two\nreplicas: x\npodLabels: {}\n");
    await page.locator(".cm-line", { hasText: "# two" }).waitFor();
    await drawn(page);
    await expectText(mark, /^x$/);
  });

  test("reports a single fault that the cluster doesn't survive, as lint does", async (page) => {
    await importValues(page, "antiAffinity:\n  host: none\ntopologySpreadConstraints: []\n");
    const fault = (await openFindings(page)).locator("li").filter({ hasText: "a single fault stops all writes" });
    await expectText(fault, /Line 2/i);
    await fault.getByRole("button").first().click();
    await page.waitForFunction(() => document.activeElement?.closest('[data-path="/antiAffinity/host"], #set\\/antiAffinity\\/host') !== null);
    await replicas(page).fill("x");
    await fault.waitFor({ state: "detached" });
  });
});
