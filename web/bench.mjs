// Measures in Chromium how long the page takes to show the result of a keystroke, and how smoothly a scenario plays. It prints the times
// beside their budgets and never fails. `cargo xtask bench` runs it if the page is built. Usage: node bench.mjs [KEYSTROKES]
import { readFile } from "node:fs/promises";
import { begin, checked, end, EXAMPLES, fieldOf, importValues, open, show, skip } from "./tests/page.mjs";

const KEYSTROKES = Number(process.argv[2] ?? 100);
/** A frame, in milliseconds. At the median a key may take two. */
const FRAME = 1000 / 60;
/** How long a key is held down, in milliseconds. */
const HELD = 45;

const example = await readFile(`${EXAMPLES}/s3-backup.yaml`, "utf8");
const annotations = (count) => `services:\n  client:\n    annotations:\n${Array.from({ length: count }, (_, line) => `      example.com/note-${line}: "${line}"\n`).join("")}`;
const CASES = [
  ["the largest example", example],
  ["300 replicas", `replicas: 300\n`],
  ["200 lines", annotations(180)],
  ["2,000 lines", annotations(1980)],
];

/**
 * Measures the time from each key to the last change that it makes on the page, including the layout but not the painting. It requests no
 * frames itself, because that would change the result.
 */
function watchKeys() {
  let [typed, done] = [0, 0];
  globalThis.keystrokes = [];
  globalThis.spent = [];
  const count = (event) => {
    if (typed > 0) keystrokes.push(done - typed);
    [typed, done] = [event.timeStamp, event.timeStamp];
  };
  addEventListener("keydown", count, { capture: true });
  const all = { attributes: true, characterData: true, childList: true, subtree: true };
  new MutationObserver(() => {
    if (document.querySelector('.findings[aria-busy="false"]') === null) return;
    document.body.getBoundingClientRect();
    done = performance.now();
  }).observe(document.body, all);
}

/** Records how long the engine works on each answer, as its worker reports. */
function watchEngine() {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message) {
    if (message.call === "edit" || message.call === "preview") {
      this.addEventListener("message", ({ data }) => globalThis.spent?.push(data.milliseconds), { once: true });
    }
    postMessage.call(this, message);
  };
}

const at = (sorted, share) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];

/** Returns the median and the 99th percentile as cells of a table, and the median's ratio to a budget. */
function figures(times, budget) {
  times.sort((a, b) => a - b);
  const ratio = budget === undefined ? [] : [at(times, 0.5) / budget];
  return [at(times, 0.5), at(times, 0.99), ...ratio].map((figure) => figure.toFixed(1)).join(" | ");
}

/** Presses keys. Between them it asks the page nothing, because that would take time from what is measured. */
async function type(page, key, keystrokes) {
  for (let count = 0; count < keystrokes; count += 1) {
    await page.keyboard.press(count % 2 === 0 ? key : "Backspace", { delay: HELD });
    // Real keys come at any time between two frames.
    await page.waitForTimeout(20 + ((count * 7) % 17));
  }
  await checked(page);
}

async function measure(name, page, key) {
  await page.evaluate(watchKeys);
  await type(page, key, KEYSTROKES);
  const { keystrokes, spent } = await page.evaluate(() => ({ keystrokes: globalThis.keystrokes, spent: globalThis.spent }));
  console.log(`| ${name} | ${figures(keystrokes, 2 * FRAME)} | ${figures(spent)} |`);
}

async function run(name, values, into) {
  const { page, context } = await open({ before: watchEngine });
  await importValues(page, values);
  // The notice disappears after a while, which would count as a change.
  await page.locator(".banner.notice").waitFor({ state: "detached" });
  await into(page, name);
  await context.close();
}

async function table() {
  console.log(`|${" --- |".repeat(6)}`);
  for (const [name, values] of CASES) {
    await run(name, `${values.trimEnd()}\nlabels:\n  team: a`, async (page) => {
      await show(page, "Manifests");
      await show(page, "values.yaml");
      await page.locator(".cm-content").click();
      await page.keyboard.press("Control+End");
      await checked(page);
      await measure(`${name}: text, manifests`, page, "b");
    });
    await run(name, name === "300 replicas" ? values : `${values.trimEnd()}\nreplicas: 3\n`, async (page) => {
      await show(page, "Diagram");
      await fieldOf(page, "/replicas").click();
      await page.keyboard.press("End");
      // The number stays valid: 3 and 31, or 30 and 300.
      if (name === "300 replicas") await page.keyboard.press("Backspace");
      await checked(page);
      await measure(`${name}: form, picture`, page, name === "300 replicas" ? "0" : "1");
    });
  }
}

/** The clusters for which a scenario is played. */
const CLUSTERS = [
  ["9 pods", "replicas: 9\n"],
  ["60 pods", "replicas: 60\n"],
];
/** How long it plays at most, in milliseconds. */
const MAX_TIME = 4000;

/** Returns the times between frames while a scenario plays. */
function watchFrames(maxTime) {
  const field = document.querySelector(".tracks input");
  return new Promise((resolve) => {
    const [gaps, start] = [[], performance.now()];
    let last = start;
    const frame = (time) => {
      gaps.push(time - last);
      last = time;
      if (field.value === field.max || time - start > maxTime) resolve(gaps.slice(2)); // the first frames belong to the click
      else requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  });
}

async function plays() {
  console.log("\n| playing | frames a second | p50 ms | p99 ms | p50 / 1 frame |\n| --- | --- | --- | --- | --- |");
  for (const [name, values] of CLUSTERS) {
    await run(name, values, async (page) => {
      await show(page, "Simulate");
      await page.getByRole("combobox", { name: "Scenario" }).selectOption("rolling-restart");
      await page.locator(".simulate .outcome").waitFor();
      await page.getByRole("button", { name: "Play" }).click();
      const gaps = await page.evaluate(watchFrames, MAX_TIME);
      const rate = (1000 * gaps.length) / gaps.reduce((sum, gap) => sum + gap, 0);
      console.log(`| ${name} | ${rate.toFixed(1)} | ${figures(gaps, FRAME)} |`);
    });
  }
}

if (skip) {
  console.log(skip);
} else {
  await begin();
  console.log(`\n| ${KEYSTROKES} keystrokes | p50 ms | p99 ms | p50 / 2 frames | engine: p50 ms | p99 ms |`);
  await table();
  await plays();
  await end();
}
