// The form: fields, their findings, and the search for settings.
import assert from "node:assert/strict";
import { describe } from "node:test";
import {
  checked, eventually, expectCount, expectFocus, expectText, expectValue, expectValues, fieldOf, findings, importValues, openFindings,
  replicas, searchField, show, test, useBrowser,
} from "./page.mjs";

useBrowser();

describe("a field", () => {
  test("changes the text, the manifests and the diagram", async (page) => {
    await replicas(page).fill("5");
    await checked(page);
    await expectCount(page.locator(".pod"), 5);
    await expectText(page.locator(".summary"), /5 voters/);
    await show(page, "Manifests");
    await page.locator(".line", { hasText: "replicas: 5" }).first().waitFor();
    await expectValues(page, "replicas: 5\n");
  });

  test("shows its errors, and the list of findings leads to it", async (page) => {
    await replicas(page).fill("three");
    await findings(page).getByText("1 error").waitFor();
    assert.equal(await replicas(page).getAttribute("aria-invalid"), "true");
    const descriptions = (await replicas(page).getAttribute("aria-describedby")).split(" ");
    const ofFindings = descriptions.find((id) => id.endsWith(".found"));
    await expectText(page.locator(`[id="${ofFindings}"]`), /error/);
    // The diagram keeps the last valid cluster and says so.
    await page.getByText("Fix the errors to update.").waitFor();
    assert.equal(await page.locator(".pod").count(), 3);
    await (await openFindings(page)).getByRole("button").first().click();
    await expectFocus(replicas(page));
    await replicas(page).fill("3");
    await findings(page).getByText("No problems found").waitFor();
  });

  test("is marked and counted when it is changed, and can be reset", async (page) => {
    await replicas(page).fill("5");
    await page.getByText("1 changed").waitFor();
    await page.getByRole("button", { name: "Reset Replicas" }).click();
    await expectValues(page, "");
  });

  test("takes fast typing", async (page) => {
    await searchField(page).fill("storageclassname");
    await fieldOf(page, "/storage/storageClassName").click();
    await page.keyboard.type("fast-local-ssd", { delay: 0 });
    await expectValues(page, /storageClassName: fast-local-ssd\n/);
  });

  test("keeps its line and comments when it is emptied and filled again", async (page) => {
    await importValues(page, 'replicas: 5 # for now\nimage:\n  tag: "9.1" # pinned\n');
    await replicas(page).press("Control+a");
    await page.keyboard.press("Backspace");
    await page.keyboard.type("7");
    await searchField(page).fill("image.tag");
    await fieldOf(page, "/image/tag").press("End");
    await page.keyboard.type(".2");
    await expectValues(page, 'replicas: 7 # for now\nimage:\n  tag: "9.1.2" # pinned\n');
  });

  test("shows what changes elsewhere", async (page) => {
    await searchField(page).fill("storage.size");
    const size = fieldOf(page, "/storage/size");
    await size.click();
    await page.keyboard.type("50Gi");
    await page.getByRole("button", { name: "Reset Storage › Size" }).click();
    await expectValue(size, "");
    await page.keyboard.type("7Gi");
    await expectValues(page, /^storage:\n {2}size: "?7Gi"?\n$/);
    await importValues(page, "storage: { size: 9Gi }\n");
    await show(page, "All settings");
    await expectValue(size, "9Gi");
  });

  test("keeps a choice under the keyboard, and can be null", async (page) => {
    await searchField(page).fill("accessmodes");
    const modes = page.locator('[data-path="/storage/accessModes"]');
    await modes.getByRole("button", { name: "Add to" }).click();
    const mode = modes.locator("select, input").last();
    await mode.focus();
    await page.keyboard.press("ArrowDown");
    await checked(page);
    assert.notEqual(await page.evaluate(() => document.activeElement.tagName), "BODY");
    await searchField(page).fill("fsgroupchangepolicy");
    await page.locator('[data-path="/podSecurityContext/fsGroupChangePolicy"] select').selectOption("");
    await page.locator(".cm-line", { hasText: "fsGroupChangePolicy: null" }).waitFor();
  }, { viewport: { width: 1700, height: 1000 } });

  test("doesn't show passwords of several lines either", async (page) => {
    await importValues(page, "auth:\n  users:\n    - username: app\n      password: |\n        s3cret\n        more\n      permissions: [all]\n");
    await searchField(page).fill("auth.users");
    const field = page.getByLabel("Auth › Users 1: Password", { exact: true });
    assert.equal(await field.getAttribute("type"), "password");
    await page.locator('[data-path="/auth/users"]').getByRole("button", { name: "Show" }).click();
    await expectValue(field, "s3cret\nmore\n");
  });

  test("of an object that is null says so, and resets it", async (page) => {
    await importValues(page, "podDisruptionBudget: null\n");
    await page.getByRole("checkbox", { name: "Changed only" }).check();
    const budget = page.locator('[id="set/podDisruptionBudget"]');
    await budget.getByRole("button", { name: "Reset Pod disruption budget" }).waitFor();
    assert.equal(await budget.locator("input, select").count(), 0);
    await budget.getByRole("button", { name: "Reset Pod disruption budget" }).click();
    await page.getByRole("checkbox", { name: "Changed only" }).uncheck();
    await searchField(page).fill("unhealthypodeviction");
    await budget.getByRole("radiogroup").waitFor();
    await expectValues(page, "");
    await show(page, "All settings");
    await budget.getByRole("button", { name: "Set to null" }).click();
    await expectValues(page, "podDisruptionBudget: null\n");
  });
});

describe("the form", () => {
  test("reports refused edits where they are visible", async (page) => {
    await importValues(page, "resources: { requests: &r { cpu: 500m, memory: 1Gi }, limits: *r }\n");
    await page.getByRole("radio", { name: "All", exact: true }).check();
    await searchField(page).fill("memory");
    await fieldOf(page, "/resources/limits/memory").fill("2Gi");
    const alert = page.locator(".form").getByRole("alert");
    await alert.waitFor();
    const panel = page.locator("#settings-panel");
    await panel.evaluate((element) => element.scrollTo(0, 500));
    const { y } = await alert.boundingBox();
    assert.ok(y > 0 && y < 300, `${y}`);
    // It keeps its scroll position while another tab is open. A new search starts at the best result.
    await show(page, "values.yaml");
    await show(page, "All settings");
    assert.equal(await panel.evaluate((element) => element.scrollTop), 500);
    await searchField(page).fill("cpu");
    assert.equal(await panel.evaluate((element) => element.scrollTop), 0);
  });

  test("doesn't show an edit that is refused", async (page) => {
    await importValues(page, "formation: &kind ordered\npodLabels: { kind: *kind }\n");
    await searchField(page).fill("formation");
    await page.getByRole("radio", { name: "parallel" }).click();
    await page.locator(".form .banner.error").waitFor();
    assert.ok(await page.getByRole("radio", { name: "ordered" }).isChecked());
  });

  test("reaches every group with the keyboard", async (page) => {
    const reached = new Set();
    await page.getByRole("checkbox", { name: "Changed only" }).focus();
    for (let count = 0; count < 60; count += 1) {
      await page.keyboard.press("Tab");
      reached.add(await page.evaluate(() => document.activeElement.closest("details.group")?.ariaLabel));
    }
    const groups = await page.locator("details.group").evaluateAll((all) => all.map((group) => group.ariaLabel));
    assert.deepEqual(groups.filter((group) => !reached.has(group)), []);
  });

  test("marks errors of the release, and its findings lead there", async (page) => {
    const name = page.getByLabel("Release name");
    const version = page.getByLabel("K8s version");
    await name.fill("RQ");
    await (await openFindings(page)).getByRole("button").first().click();
    await expectFocus(name);
    assert.equal(await name.getAttribute("aria-invalid"), "true");
    await name.fill("rq");
    await version.fill("banana");
    await checked(page);
    assert.equal(await name.getAttribute("aria-invalid"), null);
    assert.equal(await version.getAttribute("aria-invalid"), "true");
    await version.fill("");
    await importValues(page, "replicas: [\n");
    assert.equal(await name.getAttribute("aria-invalid"), null);
    await page.getByText("values.yaml has a syntax error").waitFor();
  });
});

describe("the search", () => {
  test("finds a setting by its title, key, flag, and by the lines that it makes", async (page) => {
    for (const words of ["max voters", "maxVoters", "-raft-non-voter"]) {
      await searchField(page).fill(words);
      await page.locator('[data-path="/maxVoters"]').waitFor();
    }
    await searchField(page).fill("podManagementPolicy:");
    await page.locator('[data-path="/formation"]').waitFor();
  });

  test("finds a setting by its options and by the description of its group, and sorts by name first", async (page) => {
    await searchField(page).fill("LoadBalancer");
    await page.locator('[data-path="/services/client/type"]').waitFor();
    await searchField(page).fill("drain");
    await page.locator('[data-path="/podDisruptionBudget/maxUnavailable"]').waitFor();
    for (const [words, path] of [["priority class", "/priorityClassName"], ["cpu", "/resources/requests/cpu"], ["image", "/image/registry"], ["labels", "/labels"]]) {
      await searchField(page).fill(words);
      await page.waitForFunction((wanted) => document.querySelector("[data-path]")?.dataset.path === wanted, path);
    }
  });
});

test("settings are found by the words of those who don't know their names", async (page) => {
  const first = page.locator(".field").first();
  for (const [words, path] of Object.entries({ nightly: "/backup/scheduled/schedule", login: "/auth/users", password: "/auth/users", HA: "/replicas" })) {
    await searchField(page).fill(words);
    await eventually(async () => assert.equal(await first.getAttribute("data-path"), path, words));
  }
});
