// Importing values, and taking the result away: links, downloads and commands.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe } from "node:test";
import { CASES, load } from "../../tests/wasm/cases.mjs";
import {
  allAnswered, checked, downloadBy, dropFile, eventually, EXAMPLES, expectFocus, expectValue, expectValues, findings,
  holdAnswers, holdRequests, importValues, linked, open, openFindings, replicas, RQCHART, screenshot, show, showOtherFiles,
  skipWithoutProgram, stored, test, useBrowser, workersOf,
} from "./page.mjs";
import { temporaryFolder } from "./temporary.mjs";

useBrowser();

const importButton = (page) => page.getByRole("button", { name: "Import" });
const importField = (page) => page.getByRole("textbox", { name: "Text" });
const expectStored = (page, text) => eventually(async () => assert.equal((await stored(page, "document"))?.text, text));

describe("importing", () => {
  test("takes pasted text, the output of helm, and files", async (page) => {
    await importValues(page, "replicas: 5\n");
    await expectValues(page, "replicas: 5\n");
    await importValues(page, "USER-SUPPLIED VALUES:\nreplicas: 7\n");
    await expectValues(page, "replicas: 7\n");
    await importValues(page, "USER-SUPPLIED VALUES:\nnull\n");
    await expectValues(page, "");
    await importButton(page).click();
    await page.getByLabel("Choose a file").setInputFiles(join(EXAMPLES, "three-zones.yaml"));
    await expectStored(page, readFileSync(join(EXAMPLES, "three-zones.yaml"), "utf8"));
  });

  test("returns the focus to where it was", async (page) => {
    await importButton(page).press("Enter");
    await importField(page).fill("replicas: 5\n");
    await page.getByRole("button", { name: "Use these values" }).press("Enter");
    await expectFocus(importButton(page));
  });

  test("keeps pasted text in the dialog until it is used", async (page) => {
    await importButton(page).click();
    await expectFocus(importField(page));
    await page.keyboard.insertText("replicas: 5\n");
    await page.keyboard.press("Escape");
    await importButton(page).click();
    await expectValue(importField(page), "replicas: 5\n");
    await page.getByRole("button", { name: "Use these values" }).click();
    await expectValues(page, "replicas: 5\n");
    await importButton(page).click();
    await expectValue(importField(page), "");
  });

  test("accepts UTF-8 and UTF-16, like the command-line program", async (page) => {
    await importValues(page, "replicas: 5\n");
    await importButton(page).click();
    const choose = (text, encoding) =>
      page.getByLabel("Choose a file").setInputFiles({ name: "values.yaml", mimeType: "text/plain", buffer: Buffer.from(text, encoding) });
    await choose("labels: { team: Müller }\n", "latin1");
    await page.getByRole("dialog").getByText("values.yaml isn’t a readable text file. Nothing was changed.").waitFor();
    await choose("\uFEFFlabels: { team: Müller }\n", "utf8");
    await page.getByText("values.yaml was imported.").waitFor();
    await expectValues(page, "labels: { team: Müller }\n");
    await importButton(page).click();
    await choose("\uFEFFlabels: { team: Möller }\n", "utf16le");
    await expectValues(page, "labels: { team: Möller }\n");
  });

  test("takes files that are dropped on the page or on the editor", async (page) => {
    await dropFile(page.locator("body"), "replicas: 7\n");
    await expectValues(page, "replicas: 7\n");
    await dropFile(page.locator(".cm-content"), "replicas: 9\n");
    await expectValues(page, "replicas: 9\n");
    // If the editor had inserted the file's text, too, that would be another step.
    await page.getByRole("button", { name: "Undo", exact: true }).click();
    await expectValues(page, "replicas: 7\n");
  });

  test("refuses ten megabytes and changes nothing", async (page) => {
    await importValues(page, "replicas: 5\n");
    await importButton(page).click();
    await page.getByLabel("Choose a file").setInputFiles({ name: "huge.yaml", mimeType: "text/plain", buffer: Buffer.alloc(10_000_000, "a: b\n") });
    await page.getByRole("dialog").getByText("Nothing was changed").waitFor();
    await page.keyboard.press("Escape");
    await expectValues(page, "replicas: 5\n");
  });

  for (const viewport of [{ width: 1280, height: 800 }, { width: 375, height: 700 }]) {
    test(`reports errors in a message that covers and moves nothing, ${viewport.width} pixels wide`, async (page) => {
      const total = findings(page).getByRole("status");
      await importValues(page, "replicas: x\nmaxVoters: y\n");
      const notice = page.locator(".banner.notice", { hasText: "was imported" });
      await notice.getByText("2 errors were found.").waitFor();
      const box = await notice.boundingBox();
      assert.ok(box.y + box.height <= viewport.height && box.x + box.width <= viewport.width);
      // The middle of the last finding and that of the total can be clicked.
      for (const locator of [total, (await openFindings(page)).getByRole("button").last()]) {
        assert.ok(await locator.evaluate((element) => {
          const { x, y, width, height } = element.getBoundingClientRect();
          return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        }));
      }
      await notice.getByRole("button", { name: "Close" }).click();
      await notice.waitFor({ state: "detached" });
      const places = async () => {
        await page.evaluate(() => scrollTo(0, 0));
        return Promise.all([page.locator(".settings-pane"), total].map((locator) => locator.boundingBox()));
      };
      const withoutNotice = await places();
      await importValues(page, "replicas: x\nmaxVoters: y\n");
      await notice.waitFor();
      assert.deepEqual(await places(), withoutNotice);
    }, { viewport });
  }
});

describe("a link", () => {
  const unreadable = (page) => page.getByText("The link can’t be opened:");
  const setHash = (page, hash) => page.evaluate((to) => {
    location.hash = to;
  }, hash);

  test("opens the same cluster in another browser, without secrets", async (page, { url }) => {
    await importValues(
      page,
      "# Mine\nreplicas: 5\nauth:\n  probePassword: p1\n  memberPassword: p2\n  users:\n    - { username: app, password: s3cret, permissions: [all] }\n",
    );
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByText("The link leaves out these values").waitFor();
    const link = await page.getByRole("textbox", { name: "Link" }).inputValue();
    assert.ok(link.startsWith(`${url}?view=diagram#v=1`));
    const other = await open({ hash: new URL(link).hash });
    const question = other.page.getByRole("dialog", { name: "This link has no passwords" });
    await question.getByLabel("auth.users[0].password").fill("mine");
    await question.getByRole("button", { name: "Generate" }).click();
    assert.equal(await question.getByLabel("auth.users[0].password").inputValue(), "mine");
    assert.match(await question.getByLabel("auth.probePassword").inputValue(), /^[0-9a-f]{40}$/);
    await question.getByRole("button", { name: "Use these" }).click();
    await checked(other.page);
    await findings(other.page).getByText("No problems found").waitFor();
    await expectValues(other.page, /replicas: 5/);
    assert.doesNotMatch((await stored(other.page, "document")).text, /s3cret|p1|p2/);
    await other.close();
  });

  test("opens after a chat program has encoded it, and only its own cluster can be downloaded", async (page, { context, url }) => {
    await importValues(page, "replicas: 5\n");
    await linked(page);
    const encoded = new URL(page.url()).hash.replaceAll("=", "%3D").replaceAll(",", "%2c");
    const release = await holdRequests(context, /engine_bg/);
    const other = await context.newPage();
    await other.goto(url + encoded);
    const button = other.getByRole("button", { name: "Download", exact: true });
    await button.waitFor();
    assert.ok(await button.isDisabled());
    assert.equal(await other.locator(".line").count(), 0);
    release();
    await other.locator(".line", { hasText: "  replicas: 5" }).waitFor();
    const download = await downloadBy(other, "Download");
    assert.match(readFileSync(await download.path(), "utf8"), /\n {2}replicas: 5\n/);
  });

  test("is read by the command-line program, which renders the same bytes", async (page) => {
    await importValues(page, "replicas: 5\nlabels: { team: storage }\n");
    await linked(page);
    const download = await downloadBy(page, "Download");
    const link = new URL(page.url()).hash.slice(1);
    const printed = execFileSync(RQCHART, ["template", "--from-link", link], { stdio: ["ignore", "pipe", "ignore"] });
    assert.ok(readFileSync(await download.path()).equals(printed));
  }, { skip: skipWithoutProgram });

  test("in the address doesn't remove comments when the page is reloaded", async (page) => {
    await importValues(page, "# Mine\nreplicas: 5\n");
    await linked(page);
    await page.reload();
    await checked(page);
    await expectValues(page, "# Mine\nreplicas: 5\n");
  });

  test("that replaces the user's values can be undone", async (page) => {
    await importValues(page, "replicas: 7\n");
    await linked(page);
    await setHash(page, "#v=1");
    await page.getByText("Opened from the link.").waitFor();
    await expectValues(page, "");
    await page.getByRole("button", { name: "Undo", exact: true }).click();
    await expectValues(page, "replicas: 7\n");
  });

  for (const [commit, link, name, count] of [
    ["1b64549", "v=1,s=ATMAzP97InJlbGVhc2UiOnsibmFtZSI6InJxZGIifSwidmFsdWVzIjp7InJlcGxpY2FzIjo1fX0", "rqdb", 5],
    ["06189c1", "v=1,s=q1YqS8wpTS1WsqpWKkotyMlMTgSyzWtrAQ", "rqlite", 7],
    ["c343ead", "v=1,s=ATMAzP97InJlbGVhc2UiOnsibmFtZSI6InNob3AifSwidmFsdWVzIjp7InJlcGxpY2FzIjo1fX0", "shop", 5],
    ["2432175, 1810a04, f7bfeea, dab6869, e726374, 3d69d9f, 70acdab or 3d7f754", "v=1,running,s=ATMAzP97InJlbGVhc2UiOnsibmFtZSI6InNob3AifSwidmFsdWVzIjp7InJlcGxpY2FzIjo1fX0", "shop", 5],
  ]) {
    test(`of the release ${commit} opens with its values`, async (page) => {
      await expectValues(page, `replicas: ${count}\n`);
      await expectValue(page.getByLabel("Release name"), name);
    }, { hash: `#${link}` });
  }

  test("that is broken is reported", async (page) => {
    await unreadable(page).waitFor();
    await expectValues(page, "");
  }, { hash: "#v=1,s=%3Cimg%20src=x%3E" });

  test("that is huge is refused", async (page) => {
    await unreadable(page).waitFor();
  }, { hash: `#v=1,s=${"A".repeat(400_000)}` });

  test("that is broken stays in the address until the user changes something", async (page) => {
    await importValues(page, "replicas: 5\n");
    await linked(page);
    const broken = "#v=1,s=broken";
    await page.evaluate((hash) => history.replaceState(null, "", hash), broken);
    await page.reload();
    await unreadable(page).waitFor();
    // The dialog shows the link of the values, so from then on the page could write it into the address.
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByRole("textbox", { name: "Link" }).waitFor();
    await page.keyboard.press("Escape");
    assert.equal(await page.evaluate(() => location.hash), broken);
    await replicas(page).fill("7");
    await page.waitForFunction((hash) => location.hash.startsWith("#v=1,") && location.hash !== hash, broken);
  });

  test("that is broken or not open yet can be left by going back", async (page) => {
    await importValues(page, "replicas: 5\n");
    await linked(page);
    const own = page.url();
    await setHash(page, "v=1,s=broken");
    await unreadable(page).waitFor();
    await page.goBack();
    await unreadable(page).waitFor({ state: "detached" });
    const release = await holdAnswers(page);
    await setHash(page, "v=1,r=rqdb");
    await page.goBack();
    await release();
    await allAnswered(page);
    assert.equal(page.url(), own);
    await expectValues(page, "replicas: 5\n");
  });

  test("is shown without storing anything again", async (page) => {
    await importValues(page, "replicas: 5\n");
    await linked(page);
    await page.evaluate(() => {
      const { setItem } = Storage.prototype;
      globalThis.writes = 0;
      Storage.prototype.setItem = function (...entry) {
        globalThis.writes += 1;
        setItem.apply(this, entry);
      };
    });
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByRole("textbox", { name: "Link" }).waitFor();
    assert.equal(await page.getByText("The link includes your scenario.").count(), 0);
    await page.keyboard.press("Escape");
    await allAnswered(page);
    // When the page is left, it stores what it hasn't stored yet.
    await page.evaluate(() => dispatchEvent(new Event("pagehide")));
    assert.equal(await page.evaluate(() => globalThis.writes), 0);
  });
});

describe("the tab Install", () => {
  test("downloads the same bytes as the command-line program, for every example", async (page) => {
    const folder = temporaryFolder();
    await showOtherFiles(page);
    const take = async (button) => readFileSync(await (await downloadBy(page, button)).path());
    for (const name of readdirSync(EXAMPLES)) {
      const example = join(EXAMPLES, name);
      await importValues(page, readFileSync(example, "utf8"));
      const printed = execFileSync(RQCHART, ["template", "rqlite", "-f", example], { stdio: ["ignore", "pipe", "ignore"] });
      assert.ok((await take("Manifests, one file")).equals(printed), name);
      execFileSync(RQCHART, ["package", "--values", example, "--destination", join(folder, name)]);
      const [archive] = readdirSync(join(folder, name));
      assert.ok((await take("Chart package with these values")).equals(readFileSync(join(folder, name, archive))), `${name}: ${archive}`);
    }
    await importValues(page, "replicas: 5\n");
    assert.match((await take("values.yaml")).toString(), /^# For the release rqlite .*\nreplicas: 5\n$/);
  }, { skip: skipWithoutProgram });

  test("copies commands", async (page) => {
    await show(page, "Install");
    const command = page.locator(".command").first();
    await command.getByRole("button").click();
    await page.getByText("Copied").waitFor();
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), await command.locator("pre").textContent());
    await screenshot(page, "install");
  });
});

// `tests/wasm/same_bytes.mjs` compares the engine in Node with the command-line program.
test("the engine's worker returns the same bytes as in Node, for every example and golden case", async (page) => {
  const engine = await load();
  const expectSame = async (calls) => {
    const answers = await workersOf(page)[0].evaluate((requests) => {
      const { postMessage } = self;
      const received = [];
      self.postMessage = ({ answer, ...refusal }) =>
        received.push(answer instanceof Uint8Array ? Array.from(answer, (byte) => String.fromCharCode(byte)).join("") : (answer ?? refusal.error));
      for (const data of requests) self.dispatchEvent(new MessageEvent("message", { data }));
      self.postMessage = postMessage;
      return received;
    }, calls.map(({ call, request }) => ({ id: -1, call, request: JSON.stringify(request) })));
    assert.equal(answers.length, calls.length);
    calls.forEach(({ name, call, request }, index) => {
      const answer = engine[call](JSON.stringify(request));
      assert.ok(answers[index] === (typeof answer === "string" ? answer : Buffer.from(answer).toString("latin1")), `${name}: ${call}`);
    });
  };
  await expectSame(["preview", "manifests"].flatMap((call) => CASES.map(({ name, release, text }) => ({ name, call, request: { release, text } }))));
  await expectSame(CASES.flatMap(({ name, release, text }) => {
    const { files = [] } = JSON.parse(engine.manifests(JSON.stringify({ release, text })));
    return [{ name, call: "pack", request: { text } }, { name, call: "zip", request: { files } }];
  }));
});
