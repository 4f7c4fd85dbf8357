// Lists and maps in the form: entries are added, moved, renamed and removed.
import assert from "node:assert/strict";
import { describe } from "node:test";
import {
  checked, eventually, expectFocus, expectValue, expectValues, findings, holdAnswers, importValues, openFindings, searchField,
  show, test, useBrowser,
} from "./page.mjs";

useBrowser();

const portsOf = (...entries) => `networkPolicy:\n  egress:\n    dnsPorts:\n${entries.map((entry) => `      ${entry}\n`).join("")}`;
const labelsWith = (key) => `podLabels:\n  # who is paged\n  ${key}: storage # by name\n  cost-center: "42"\n`;
const podLabels = (page) => page.locator('[data-path="/podLabels"]');
const undo = (page) => page.getByRole("button", { name: "Undo", exact: true }).click();

describe("a list", () => {
  test("of objects takes new entries, as do maps and choices", async (page) => {
    await searchField(page).fill("auth.users");
    await page.getByRole("button", { name: "Add to Auth › Users", exact: true }).click();
    await page.getByLabel("Users 1: Username").fill("app");
    await page.getByLabel("Auth › Users 1: Password", { exact: true }).fill("s3cret");
    assert.equal(await page.getByLabel("Auth › Users 1: Password", { exact: true }).getAttribute("type"), "password");
    await searchField(page).fill("podlabels");
    await podLabels(page).getByLabel("New label: Pod labels").fill("team");
    await page.keyboard.press("Enter");
    await podLabels(page).getByLabel("Pod labels: team", { exact: true }).fill("storage");
    await searchField(page).fill("formation");
    await page.getByRole("radiogroup", { name: "Formation" }).getByLabel("parallel").check();
    for (const part of [/username: "?app/, /password: "?s3cret/, /podLabels:\n +team: storage/, /formation: parallel/]) await expectValues(page, part);
  });

  const USERS = "auth:\n  users:\n    - { username: a, password: pa }\n    - username: b # second\n      password: pb\n    - { username: c, password: pc }\n";
  const moveButton = (page, entry, direction) => page.getByRole("button", { name: `Move Auth › Users ${entry} ${direction}`, exact: true });
  const expectNames = (page, expected) =>
    eventually(async () => {
      const names = await Promise.all([1, 2, 3].map((entry) => page.getByLabel(`Users ${entry}: Username`).inputValue()));
      assert.deepEqual(names, expected);
    });

  test("changes its order, also before the engine has answered, and the focus moves with the entry", async (page) => {
    await importValues(page, USERS);
    await searchField(page).fill("auth.users");
    for (const [entry, direction] of [[1, "up"], [3, "down"]]) {
      assert.equal(await moveButton(page, entry, direction).getAttribute("aria-disabled"), "true");
    }
    const release = await holdAnswers(page);
    await page.getByLabel("Auth › Users 1: Password", { exact: true }).fill("typed");
    await moveButton(page, 1, "down").focus();
    await page.keyboard.press("Enter");
    await expectFocus(moveButton(page, 2, "down"));
    await page.keyboard.press("Enter");
    await expectFocus(moveButton(page, 3, "down"));
    await page.keyboard.press("Enter");
    await release();
    await checked(page);
    await expectNames(page, ["b", "c", "a"]);
    await expectValue(page.getByLabel("Auth › Users 3: Password", { exact: true }), "typed");
    await moveButton(page, 3, "up").click();
    await checked(page);
    await expectFocus(moveButton(page, 2, "up"));
    await expectNames(page, ["b", "a", "c"]);
    // Each move is one step to undo.
    for (const step of [["b", "c", "a"], ["b", "a", "c"], ["a", "b", "c"]]) {
      await undo(page);
      await expectNames(page, step);
    }
    await undo(page);
    await expectValues(page, USERS);
  });

  test("hides a password that was shown when another one takes its place", async (page) => {
    await importValues(page, USERS);
    await searchField(page).fill("auth.users");
    const password = page.getByLabel("Auth › Users 1: Password", { exact: true });
    await page.locator('[data-path="/auth/users"]').getByRole("button", { name: "Show" }).first().click();
    assert.equal(await password.getAttribute("type"), "text");
    await moveButton(page, 1, "down").click();
    await expectValue(password, "pb");
    assert.equal(await password.getAttribute("type"), "password");
    await undo(page);
    await expectValues(page, USERS);
  });

  test("is written in full when the order of its default changes, and entries keep their comments", async (page) => {
    await searchField(page).fill("networkPolicy.egress.dnsPorts");
    await page.getByRole("button", { name: "Move Network policy › Egress › DNS ports 2 up" }).click();
    await expectValues(page, /dnsPorts:\n +- 5353\n +- 53\n/);
    await importValues(page, portsOf("- 53 # usual", "# ours", "- 5353", "- 54"));
    await show(page, "All settings");
    const ports = page.locator('[data-path="/networkPolicy/egress/dnsPorts"]');
    await ports.getByRole("button", { name: /ports 2 up/ }).click();
    await ports.getByRole("button", { name: /Remove .*ports 1/ }).click();
    await ports.getByRole("textbox").first().press("End");
    await page.keyboard.type("1");
    await expectValues(page, portsOf("# ours", "- 531 # usual", "- 54"));
  });

  test("removes the entries that the user sees, also before the engine has answered", async (page) => {
    await importValues(page, `auth:\n  users:\n${["a", "b", "c", "d"].map((name) => `    - { username: ${name}, password: p }\n`).join("")}`);
    await searchField(page).fill("auth.users");
    const first = page.getByLabel("Users 1: Username");
    const remove = (entry) => page.getByRole("button", { name: `Remove Auth › Users ${entry}`, exact: true }).click();
    const release = await holdAnswers(page);
    await moveButton(page, 4, "up").click();
    await remove(1);
    await expectValue(first, "b");
    await remove(2);
    await release();
    await checked(page);
    await expectValue(first, "b");
    await expectValues(page, /^auth:\n {2}users:\n {4}- .*b.*\n {4}- .*c.*\n$/);
  });

  test("keeps the place of an entry that is emptied", async (page) => {
    await importValues(page, "networkPolicy:\n  egress: { allowAll: false, dnsPorts: [53, 5353] }\n");
    await searchField(page).fill("dnsPorts");
    const first = page.getByRole("textbox", { name: "DNS ports 1" });
    await first.fill("");
    await checked(page);
    await first.pressSequentially("54");
    await expectValues(page, /dnsPorts: \[54, 5353\]/);
  });

  test("doesn't take the focus later for an entry that was refused", async (page) => {
    await importValues(page, "replicas: 3\n---\npaused: false\n");
    await searchField(page).fill("tolerations");
    await page.getByRole("button", { name: "Add to Tolerations", exact: true }).click();
    await page.getByRole("alert").waitFor();
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+a");
    await page.keyboard.press("Backspace");
    await page.keyboard.insertText("tolerations: [{}]\n");
    await page.locator('[data-path="/tolerations"] .entry').waitFor();
    assert.equal(await page.evaluate(() => document.activeElement.className), "codemirror");
  }, { viewport: { width: 1700, height: 1000 } });

  test("shows the entry that a finding is about, in both views, and no secret of a value with the wrong type", async (page) => {
    const entries = ["key", "key", "kee"].map((key) => `  - { ${key}: x, operator: Equal, value: a, effect: NoSchedule }\n`);
    await importValues(page, `tolerations:\n${entries.join("")}auth:\n  users: { app: { password: hunter2 } }\n`);
    await (await openFindings(page)).getByRole("button", { name: /kee/ }).first().click();
    await page.waitForFunction(() => document.activeElement.id.startsWith("set/tolerations/2"));
    await searchField(page).fill("auth.users");
    await page.locator('[data-path="/auth/users"]').getByRole("button", { name: "Open in values.yaml" }).waitFor();
    assert.ok(!(await page.locator(".form").innerText()).includes("hunter2"));
    await importValues(page, "extraContainers:\n  - name: a\n    image: a\n  - name: b\n    image: b\n");
    await show(page, "All settings");
    await searchField(page).fill("extracontainers");
    await page.locator('[data-path="/extraContainers"] .entry').nth(1).getByRole("button", { name: "Open in values.yaml" }).click();
    await page.locator(".cm-activeLine", { hasText: "name: b" }).waitFor();
  });
});

describe("a map", () => {
  const keyField = (page, key) => podLabels(page).getByLabel(`Key of Pod labels: ${key}`);

  test("moves the focus to the value of a new entry, and explains why it adds none", async (page) => {
    await searchField(page).fill("podlabels");
    const newKey = podLabels(page).getByLabel("New label: Pod labels");
    const add = podLabels(page).getByRole("button", { name: "Add to Pod labels" });
    await add.click();
    await podLabels(page).getByText("Enter a key.").waitFor();
    await expectFocus(newKey);
    for (const [key, submit] of [["team", () => newKey.press("Enter")], ["7", () => add.click()]]) {
      await newKey.fill(key);
      await submit();
      await expectFocus(podLabels(page).getByLabel(`Pod labels: ${key}`, { exact: true }));
      await page.keyboard.type("mine");
    }
    await newKey.fill("team");
    await newKey.press("Enter");
    await podLabels(page).getByText("This key already exists.").waitFor();
    await expectFocus(newKey);
    await expectValues(page, 'podLabels:\n  team: mine\n  "7": mine\n');
  });

  test("refuses empty and duplicate keys", async (page) => {
    await importValues(page, labelsWith("team"));
    await searchField(page).fill("podLabels");
    await keyField(page, "team").fill("cost-center");
    await podLabels(page).getByText("This key already exists.").waitFor();
    assert.equal(await keyField(page, "team").getAttribute("aria-invalid"), "true");
    await page.keyboard.press("Enter");
    await keyField(page, "team").fill("");
    await podLabels(page).getByText("Enter a key.").waitFor();
    await page.keyboard.press("Enter");
    await checked(page);
    await expectValues(page, labelsWith("team"));
  });

  test("renames a key where it is, with its value and comments, also before the engine has answered", async (page) => {
    await importValues(page, labelsWith("team"));
    await searchField(page).fill("podLabels");
    await keyField(page, "team").fill("on");
    await page.keyboard.press("Enter");
    await expectFocus(keyField(page, "on"));
    assert.deepEqual(await podLabels(page).locator(".pair-key").evaluateAll((all) => all.map((field) => field.value)), ["on", "cost-center"]);
    const release = await holdAnswers(page);
    await keyField(page, "on").fill("squad");
    await page.keyboard.press("Tab");
    await page.keyboard.type("mine");
    await release();
    await checked(page);
    await expectFocus(podLabels(page).getByLabel("Pod labels: squad", { exact: true }));
    // The key `on` needed quotes, and the new one keeps them.
    await expectValues(page, labelsWith('"squad"').replace("storage", "mine"));
    for (const key of ['"squad"', '"on"', "team"]) {
      await page.keyboard.press("Control+z");
      await expectValues(page, labelsWith(key));
    }
  });

  test("renames a key in every notation of YAML", async (page) => {
    await searchField(page).fill("podLabels");
    for (const [before, after] of [
      ["{ labels: { team: team }, podLabels: { a: team, team: team } }\n", "{ labels: { team: team }, podLabels: { a: team, squad: team } }\n"],
      ['{"podLabels": {"team" : "a", "b": "c"}}\n', '{"podLabels": {"squad" : "a", "b": "c"}}\n'],
      ["podLabels:\n    'team': a # why\n    b: c\n", "podLabels:\n    squad: a # why\n    b: c\n"],
      ["labels: &l { team: a }\npodLabels: *l\n", "labels: &l { team: a }\npodLabels:\n  squad: a\n"],
      ["podLabels:\n  ? team\n  : a\n  b: c\n", "podLabels:\n  squad: a\n  b: c\n"],
    ]) {
      await importValues(page, before);
      await show(page, "All settings");
      await keyField(page, "team").fill("squad");
      await page.keyboard.press("Enter");
      await keyField(page, "squad").waitFor();
      await expectValues(page, after);
    }
  });

  test("keeps the value of a key of digits", async (page) => {
    await importValues(page, "podLabels: { b: x, a: y, c: z }\n");
    await searchField(page).fill("podlabels");
    await keyField(page, "c").fill("2024");
    await page.keyboard.press("Tab");
    await page.keyboard.type("q");
    await page.getByLabel("New label: Pod labels").fill("7");
    await page.keyboard.press("Enter");
    await page.keyboard.type("w");
    await expectValues(page, 'podLabels: { b: x, a: y, "2024": "q", "7": "w" }\n');
  });
});

test("an entry that was just added has no errors until the focus leaves it", async (page) => {
  await searchField(page).fill("auth.users");
  await page.getByRole("button", { name: "Add to Auth › Users" }).click();
  await checked(page);
  await findings(page).getByText("No problems found").waitFor();
  await searchField(page).focus();
  await findings(page).getByText(/errors/).waitFor();
});

test("a password can be generated, and then shown", async (page) => {
  await searchField(page).fill("auth.probePassword");
  await page.getByRole("button", { name: "Generate: Auth › Probe password" }).click();
  const password = page.getByLabel("Auth › Probe password", { exact: true });
  await expectFocus(password);
  assert.match(await password.inputValue(), /^[0-9a-f]{40}$/);
  assert.equal(await password.getAttribute("type"), "password");
  await page.locator('[data-path="/auth/probePassword"]').getByRole("button", { name: "Show" }).click();
  assert.equal(await password.getAttribute("type"), "text");
});
