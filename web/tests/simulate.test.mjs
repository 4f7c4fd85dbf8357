// The tab Simulate.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { describe } from "node:test";
import {
  allAnswered, drawn, eventually, expectCount, expectFits, expectNoBarriers, expectText, expectValue, holdAnswers,
  importValues, linked, open, openFindings, openTab, ready, replicas, RQCHART, screenshot, show, skipWithoutProgram, slowWorker, test,
  TYPING_CALLS, useBrowser,
} from "./page.mjs";

useBrowser();

const scenario = (page) => page.getByRole("combobox", { name: "Scenario" });
const time = (page) => page.getByRole("slider", { name: "Time" });
const target = (page) => page.getByRole("combobox", { name: "Target" });
const outcome = (page) => page.locator(".simulate .outcome");
const pod = (page, name) => page.locator(".stage").getByRole("button", { name: new RegExp(`^${name}, `) });
const steps = (page) => page.locator(".steps li");
const expectSteps = (page, expected) =>
  eventually(async () => assert.deepEqual((await steps(page).allInnerTexts()).map((text) => text.replace(/\s*✕$/, "")), expected));

/** Opens the tab and waits for the first result. */
async function simulate(page) {
  await show(page, "Simulate");
  await outcome(page).waitFor();
}
const seek = (page, seconds) => time(page).fill(String(seconds * 1000));
const act = (page, action) => page.getByRole("button", { name: action, exact: true }).click();

const scenarioOf = (name, ...entries) => `name: ${name}\nsteps:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`;
const kill = (name) => `at: 5s, what: kill, which: [${name}]`;

/** Selects the user's scenario and returns the field with its text. */
async function openOwnText(page) {
  await scenario(page).selectOption({ label: "Your scenario" });
  await page.getByText("Scenario as YAML").click();
  return page.getByRole("textbox", { name: "Scenario as YAML" });
}
const hasScenarioInAddress = (page) => page.waitForURL(/,p=/);

test("the scorecard has the worst scenarios first, and a warning plays its scenario", async (page) => {
  await simulate(page);
  await page.getByText("6 of 24 scenarios end badly").waitFor();
  await replicas(page).fill("2");
  await page.getByText("12 of 20 scenarios end badly").waitFor();
  const cells = await page.locator(".scorecard tbody tr").first().locator("td").allTextContents();
  assert.equal(cells[0], "stays down");
  assert.notEqual(cells[1], "stays down");
  assert.ok(await page.locator(".scorecard > div").evaluate((rows) => rows.scrollHeight === rows.clientHeight), "no row is cut");
  await page.getByRole("button", { name: "Show all 20 scenarios" }).click();
  await page.locator(".scorecard").getByRole("button", { name: "A machine fails" }).click();
  await page.locator(".simulate .outcome.error").getByText("Writes stop until it returns").waitFor();
  await expectText(page.locator(".repair"), /rqchart recover rqlite --namespace default --lost-node NODE/);
  await expectText(page.locator(".scorecard tr", { hasText: "A machine fails" }).locator("td"), /^down until it returns$/);
  await expectCount(page.locator(".scorecard tbody tr"), 20);
  await expectNoBarriers(page);
  await screenshot(page, "scorecard");
  await show(page, "Diagram");
  await (await openFindings(page)).getByRole("button", { name: "Watch it happen" }).click();
  await expectValue(scenario(page), "disk-lost");
});

test("a node that never returns stops only the ordered formation", async (page) => {
  await simulate(page);
  await scenario(page).selectOption("node-gone");
  await expectText(outcome(page), /has no leader.*the ordered formation waits for rqlite-0.*until Kubernetes notices/s);
  await importValues(page, "formation: parallel\n");
  await expectText(outcome(page), /The cluster works.*stuck in Terminating/s);
  await page.getByText("and none loses data").waitFor();
});

describe("a run", () => {
  test("is shown moment by moment, in the diagram and the timeline", async (page) => {
    await simulate(page);
    await scenario(page).selectOption({ label: "The leader is killed" });
    await expectValue(scenario(page), "leader-kill");
    await outcome(page).getByText("No data was lost").waitFor();
    // It begins a moment before the failure.
    await pod(page, "rqlite-0").and(page.getByLabel("leader, ready")).waitFor();
    assert.equal(await time(page).getAttribute("aria-valuetext"), "−2.0 s: rqlite-0 leads, writes succeed");
    assert.deepEqual(await page.locator(".tick text").allTextContents(), ["0 s", "5 s", "10 s", "15 s"]);
    await act(page, "Next event");
    await pod(page, "rqlite-0").and(page.getByLabel("not running")).waitFor();
    await seek(page, 10);
    await pod(page, "rqlite-1").and(page.getByLabel("leader, ready")).waitFor();
    await pod(page, "rqlite-0").and(page.getByLabel(", ready")).waitFor();
    await eventually(async () => assert.equal(await time(page).getAttribute("aria-valuetext"), "10.0 s: rqlite-1 leads, writes succeed"));
    await page.locator(".events [aria-current]", { hasText: "Ready" }).waitFor();
    await page.getByRole("button", { name: "1.6 s", exact: true }).click();
    await expectValue(time(page), "1600");
  });

  test("follows the values, and explains why a cluster doesn't survive", async (page) => {
    await simulate(page);
    await scenario(page).selectOption("disk-lost");
    await outcome(page).getByText("No data was lost").waitFor();
    await replicas(page).fill("2");
    await outcome(page).getByText("The cluster has no leader").waitFor();
    await expectText(outcome(page), /2 of 2 voters are needed, but only 1 can vote/);
    await expectCount(page.locator(".stage .pod"), 2);
    await replicas(page).fill("none");
    await page.getByText("Showing the last valid cluster.").waitFor();
    await expectCount(page.locator(".stage .pod"), 2);
  });

  test("returns to the selected scenario when the cluster has the pods for it again", async (page) => {
    await simulate(page);
    await scenario(page).selectOption("recovery");
    await replicas(page).fill("1");
    await eventually(async () => assert.notEqual(await scenario(page).inputValue(), "recovery"));
    await replicas(page).fill("5");
    await expectValue(scenario(page), "recovery");
  });

  test("uses the last valid cluster while the values have errors, and waits for one after the page is reloaded", async (page) => {
    await importValues(page, "replicas: 5\n");
    await importValues(page, "replicas: 0\n");
    await simulate(page);
    await expectValue(scenario(page), "leader-kill");
    await pod(page, "rqlite-4").waitFor();
    await linked(page);
    await page.reload();
    await ready(page);
    await show(page, "Simulate");
    await page.getByText("Fix the errors to see the result.").waitFor();
    await importValues(page, "replicas: 5\n");
    await pod(page, "rqlite-4").waitFor();
    await expectValue(scenario(page), "leader-kill");
  });

  test("without writes for a long time is no good result, except during an installation", async (page) => {
    await simulate(page);
    for (const [name, look, sentence] of [
      ["leader-kill", "fine", /^No data was lost$/],
      ["initial", "fine", /^No data was lost$/],
      ["recovery", "error", /^No data was lost, but writes stop until you recover the cluster$/],
      ["majority-lost", "error", /until somebody decides how to recover$/],
    ]) {
      await scenario(page).selectOption(name);
      await page.locator(`.simulate .outcome.${look}`).getByText(sentence).waitFor();
    }
  });

  test("shows pods that the scenario adds", async (page) => {
    await simulate(page);
    await scenario(page).selectOption("scale-out-5");
    await pod(page, "rqlite-4").and(page.getByLabel("not running")).waitFor();
    await time(page).press("End");
    await pod(page, "rqlite-4").and(page.getByLabel("ready")).and(page.locator(".voter")).waitFor();
  });

  test("includes 100 of 300 pods", async (page) => {
    await importValues(page, "replicas: 300\nmaxVoters: 7\n");
    await simulate(page);
    await page.getByText("200 pods without a vote are not simulated.").waitFor();
    await expectCount(target(page).locator("optgroup").first().locator("option"), 100);
    await pod(page, "rqlite-299").and(page.getByLabel("not simulated")).waitFor();
  });

  test("works without a network after the first visit", async (page, { context }) => {
    await page.waitForFunction(() => navigator.serviceWorker.ready.then((registration) => registration.active?.state === "activated"));
    await context.setOffline(true);
    await page.reload();
    await ready(page);
    await simulate(page);
    await outcome(page).getByText("No data was lost").waitFor();
  }, { serviceWorkers: "allow" });

  test("starts without a second download of the engine", async (page, { context, url }) => {
    let requests = 0;
    await context.route(/engine_bg/, (route) => (++requests === 1 ? route.continue() : route.abort()));
    await page.goto(url);
    await ready(page);
    await show(page, "Simulate");
    await outcome(page).getByText("No data was lost").waitFor();
    assert.equal(requests, 1);
  }, { isReady: false });

  test("starts when its files could be loaded at last", async (page, { context, url }) => {
    // Only the first worker gets its script.
    let requests = 0;
    await context.route(/engine\.worker/, (route) => (++requests === 1 ? route.continue() : route.fulfill({ status: 503 })));
    await page.goto(url);
    await ready(page);
    await show(page, "Simulate");
    await page.getByText("The simulation failed:").waitFor();
    await context.unrouteAll();
    await show(page, "Diagram");
    await simulate(page);
    await page.getByText("The simulation failed:").waitFor({ state: "detached" });
  }, { isReady: false });
});

describe("the clock", () => {
  const value = (page) => time(page).inputValue();

  test("plays, pauses, steps, and stops at the end", async (page) => {
    await simulate(page);
    await page.getByRole("combobox", { name: "Speed" }).selectOption("100");
    await act(page, "Play");
    await page.waitForFunction(() => document.querySelector(".tracks input").value === document.querySelector(".tracks input").max);
    await page.getByRole("button", { name: "Play" }).waitFor();
    await act(page, "Back to the start");
    await expectValue(time(page), "-2000");
    await page.getByRole("combobox", { name: "Speed" }).selectOption("1");
    await act(page, "Play");
    await page.waitForFunction(() => Number(document.querySelector(".tracks input").value) > -2000);
    await act(page, "Pause");
    const paused = await value(page);
    await drawn(page);
    await drawn(page);
    assert.equal(await value(page), paused);
    await act(page, "Next event");
    await eventually(async () => assert.ok(Number(await value(page)) > Number(paused)));
    await time(page).press("Home");
    await time(page).press("ArrowRight");
    await expectValue(time(page), "-1900");
  });

  test("neither goes back nor jumps, whatever the times of the frames are", async (page) => {
    await simulate(page);
    await page.evaluate(() => {
      const request = requestAnimationFrame;
      // The first frame began before the click. Before the third one, the tab was hidden for an hour.
      const delays = [-60_000, 0, 3_600_000];
      globalThis.shown = [];
      globalThis.requestAnimationFrame = (draw) => request((now) => {
        draw(now + (delays.length > 1 ? delays.shift() : delays[0]));
        globalThis.shown.push(Number(document.querySelector(".tracks input").value));
      });
    });
    await act(page, "Play");
    await page.waitForFunction(() => globalThis.shown.length > 5);
    await act(page, "Pause");
    assert.ok((await page.evaluate(() => globalThis.shown)).every((moment, index) => moment >= -2000 && moment < 500 * (index + 1) - 2000));
  });

  test("jumps from event to event for users who prefer no motion", async (page) => {
    await simulate(page);
    await page.getByRole("combobox", { name: "Speed" }).selectOption("20");
    const count = page.evaluate(async () => {
      const field = document.querySelector(".tracks input");
      const values = new Set();
      while (field.value !== field.max) {
        values.add(field.value);
        await new Promise(requestAnimationFrame);
      }
      return values.size;
    });
    await act(page, "Play");
    assert.ok((await count) <= (await page.locator(".events li").count()) + 1);
  }, { reducedMotion: "reduce" });
});

describe("a scenario", () => {
  test("gets steps for pods, nodes and zones in the diagram, and the command-line program has the same result", async (page, { url }) => {
    await simulate(page);
    await scenario(page).selectOption("disk-lost");
    await seek(page, 10);
    await pod(page, "rqlite-1").click();
    await act(page, "Cut the power");
    await expectCount(steps(page), 2);
    await expectValue(scenario(page), "");
    await outcome(page).getByText("rqlite-1 has no power").waitFor();
    await seek(page, 15);
    await pod(page, "rqlite-1").and(page.getByLabel("no response")).waitFor();
    await act(page, "Restore");
    await expectCount(steps(page), 3);
    await outcome(page).getByText("No data was lost").waitFor();
    await seek(page, 18);
    await page.locator(".stage .zone", { hasText: "Zone c" }).click({ position: { x: 5, y: 5 } });
    await act(page, "Kill");
    await expectSteps(page, ["0s loseDisk rqlite-0", "10s powerCut rqlite-1", "15s restore rqlite-1", "18s kill c"]);
    // The link follows with a delay.
    const trace = await eventually(() => {
      const { status, stdout } = spawnSync(RQCHART, ["simulate", "--from-link", page.url().slice(url.length), "--output", "json"], { encoding: "utf8" });
      assert.equal(status, 0);
      const [first] = JSON.parse(stdout).traces;
      assert.equal(first.events.filter((event) => event.step).length, 4);
      return first;
    });
    await expectText(outcome(page), new RegExp(`Lost rows: ${trace.lost} of ${trace.acknowledged}\\.`));
    assert.deepEqual(
      (await page.locator(".events li").allInnerTexts()).map((line) => line.replace(/^\S+( min \S+)? s /, "")),
      trace.events.map((event) => [event.pod, event.text].filter((part) => part !== null).join(" ")),
    );
  }, { skip: skipWithoutProgram });

  test("gets steps with the keyboard", async (page) => {
    await simulate(page);
    await pod(page, "rqlite-0").focus();
    await page.keyboard.press("ArrowRight");
    await page.keyboard.press("Enter");
    await expectValue(target(page), "rqlite-1");
    await target(page).focus();
    await page.keyboard.press("Tab");
    await slowWorker(page).evaluate(() => {
      self.runs = 0;
      self.addEventListener("message", ({ data }) => (self.runs += Number(data.call === "play")));
    });
    await page.keyboard.press("Enter");
    await expectCount(steps(page), 2);
    // The run that tests the step is also the one that is shown.
    assert.equal(await slowWorker(page).evaluate(() => self.runs), 1);
    await page.getByRole("button", { name: "Remove step: 0s kill leader" }).press("Enter");
    await expectSteps(page, ["0s kill rqlite-1"]);
  });

  test("loses the steps that the user sees, and none of another scenario", async (page) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("mine", kill("rqlite-0"), kill("rqlite-1"), kill("rqlite-2")));
    await expectCount(steps(page), 3);
    const remove = (name) => page.getByRole("button", { name: `Remove step: 5s kill ${name}` }).click();
    const release = await holdAnswers(page, { except: TYPING_CALLS });
    await remove("rqlite-0");
    await remove("rqlite-1");
    await release();
    await expectSteps(page, ["5s kill rqlite-2"]);
    const releaseAgain = await holdAnswers(page, { except: TYPING_CALLS });
    await remove("rqlite-2");
    await scenario(page).selectOption("leader-kill");
    await releaseAgain();
    await expectSteps(page, ["0s kill leader"]);
    await allAnswered(page);
    await expectValue(scenario(page), "leader-kill");
  });

  test("is shown after it was selected during a change of another one", async (page) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("mine", kill("rqlite-0")));
    await expectSteps(page, ["5s kill rqlite-0"]);
    const release = await holdAnswers(page);
    await page.getByRole("button", { name: "Remove step: 5s kill rqlite-0" }).click();
    await scenario(page).selectOption("leader-kill");
    await release();
    await expectSteps(page, ["0s kill leader"]);
  });

  test("is edited as text, which keeps its comments, and its errors have lines", async (page) => {
    await simulate(page);
    await page.getByText("Scenario as YAML").click();
    const text = page.getByRole("textbox", { name: "Scenario as YAML" });
    await text.fill("name: <b>mine</b> # kept\nsteps:\n  - { at: -5s, what: kil, which: [rqlite-0] }\n");
    await page.locator(".simulate .outcome.error", { hasText: "line 3 out-of-range: a time can't be negative" }).waitFor();
    await page.getByText("Showing the last run without errors").waitFor();
    assert.ok(await page.getByRole("button", { name: "Play" }).isDisabled());
    await expectCount(page.locator(".simulate .at-field li"), 2);
    await expectText(page.locator(".simulate .at-field li"), /^line 3 out-of-range/);
    await text.fill("name: <b>mine</b> # kept\nsteps:\n  - { at: 5s, what: kill, which: [rqlite-0] } # first\n");
    await expectCount(steps(page), 1);
    await page.getByText("Showing the last run without errors").waitFor({ state: "detached" });
    await seek(page, 8);
    await target(page).selectOption("rqlite-2");
    await act(page, "Freeze");
    await expectCount(steps(page), 2);
    assert.match(await text.inputValue(), /# kept\nsteps:\n.*# first\n/);
    await page.reload();
    await ready(page);
    await simulate(page);
    await expectCount(steps(page), 2);
    await expectValue(scenario(page), "");
  });

  test("of the user survives a reload before the address has its last change", async (page) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("first", kill("rqlite-1")));
    await hasScenarioInAddress(page);
    await allAnswered(page);
    const address = page.url();
    // The link of the next change is never made.
    await holdAnswers(page);
    await text.fill(scenarioOf("second", kill("rqlite-2")));
    await page.reload();
    assert.equal(page.url(), address);
    await ready(page);
    await simulate(page);
    await expectSteps(page, ["5s kill rqlite-2"]);
    await page.waitForURL((url) => url.href.includes(",p=") && url.href !== address);
  });

  test("of the user stays when a built-in one is changed, and an impossible step is refused", async (page) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("mine # kept", "at: 5s, what: freeze, which: [rqlite-1]"));
    await expectSteps(page, ["5s freeze rqlite-1"]);
    for (const name of ["leader-kill", "disk-lost"]) {
      await scenario(page).selectOption(name);
      await text.press("End");
      await text.press("Space");
    }
    await scenario(page).selectOption({ label: "Your earlier scenario (2)" });
    await eventually(async () => assert.match(await text.inputValue(), /name: mine # kept/));
    await expectSteps(page, ["5s freeze rqlite-1"]);
    // It can't be restored in the moment in which it freezes.
    await seek(page, 5);
    await pod(page, "rqlite-1").click();
    await act(page, "Restore");
    await page.getByRole("alert").waitFor();
    await expectCount(steps(page), 1);
  });

  test("can be simulated with a command that stays while the user types", async (page) => {
    await simulate(page);
    await page.getByText("Scenario as YAML").click();
    const command = page.locator(".simulate .command");
    await command.evaluate((element) => (globalThis.commandElement = element));
    const release = await holdAnswers(page);
    await replicas(page).fill("5");
    await page.getByLabel("Release name").fill("rqdb");
    await page.getByLabel("Release name").fill("rqdc");
    await release();
    await command.getByText("rqchart simulate rqdc ").waitFor();
    assert.ok(await page.evaluate(() => globalThis.commandElement.isConnected));
  });
});

describe("a link", () => {
  test("includes the user's scenario only while it is selected", async (page) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("mine", "at: 5s, what: freeze, which: [rqlite-1]"));
    await hasScenarioInAddress(page);
    const release = await holdAnswers(page, { except: TYPING_CALLS });
    await text.press("End");
    await text.press("Space");
    await scenario(page).selectOption("leader-kill");
    await release();
    await expectSteps(page, ["0s kill leader"]);
    await page.getByRole("button", { name: "Share" }).click();
    await eventually(async () => assert.ok(!(await page.getByRole("textbox", { name: "Link" }).inputValue()).includes(",p=")));
  });

  test("brings its scenario, and the user's own one stays among the earlier ones", async (page, { url }) => {
    await simulate(page);
    await target(page).selectOption("b");
    await act(page, "Drain");
    await hasScenarioInAddress(page);
    const link = page.url();
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByText("The link includes your scenario.").waitFor();
    const other = await open();
    await simulate(other.page);
    await target(other.page).selectOption("rqlite-2");
    await act(other.page, "Freeze");
    await expectCount(steps(other.page), 2);
    await other.page.goto(link);
    await other.page.locator(".steps li", { hasText: "drain b" }).waitFor();
    await scenario(other.page).selectOption("Your earlier scenario");
    await other.page.locator(".steps li", { hasText: "freeze rqlite-2" }).waitFor();
    // A broken scenario is reported and changes nothing.
    await other.page.goto(`${url}#v=1,p=x-x`);
    await other.page.getByText("The simulation failed:").waitFor();
    await other.page.locator(".steps li", { hasText: "freeze rqlite-2" }).waitFor();
    await other.close();
  });

  test("keeps its scenario in the address until it is open, also if the user has another one for the same values", async (page, { context }) => {
    await simulate(page);
    const text = await openOwnText(page);
    await text.fill(scenarioOf("first # mine", kill("rqlite-1")));
    await hasScenarioInAddress(page);
    const link = page.url();
    await text.fill(scenarioOf("second # mine", kill("rqlite-1")));
    await page.waitForURL((url) => url.href.includes(",p=") && url.href !== link);
    // The call that reads the link's scenario waits for `release`.
    await context.addInitScript(() => {
      const { postMessage } = Worker.prototype;
      const { promise, resolve } = Promise.withResolvers();
      globalThis.release = resolve;
      Worker.prototype.postMessage = async function (message) {
        if (message.call === "attached") await promise;
        postMessage.call(this, message);
      };
    });
    const other = await openTab(context, link);
    await allAnswered(other);
    assert.equal(other.url(), link);
    await other.evaluate(() => globalThis.release());
    await other.getByText("Scenario as YAML").click();
    await other.waitForFunction(() => document.querySelector(".simulate textarea")?.value.startsWith("name: first"));
    assert.equal(other.url(), link);
    // After a reload the first tab still has its own scenario, with its comments.
    await page.reload();
    await page.getByText("Scenario as YAML").click();
    await steps(page).first().waitFor();
    await eventually(async () => assert.match(await page.getByRole("textbox", { name: "Scenario as YAML" }).inputValue(), /first|second # mine/));
  });
});

for (const [name, options] of [
  ["on a wide screen", {}],
  ["in the dark theme", { colorScheme: "dark" }],
  ["on a phone", { viewport: { width: 320, height: 640 }, hasTouch: true }],
]) {
  test(`there are no barriers ${name}`, async (page) => {
    if (name === "on a phone") await page.getByRole("button", { name: "Result" }).click();
    await simulate(page);
    await page.getByText("Scenario as YAML").click();
    await expectNoBarriers(page);
    await expectFits(page, "Simulate");
    await show(page, "Changes");
    await page.locator(".plan").getByText("Nothing changes.").waitFor();
    await expectNoBarriers(page);
    await expectFits(page, "Changes");
  }, options);
}
