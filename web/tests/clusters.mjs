// What tests with clusters share: manifests from the program, and the ways in which users bring and take them.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { RQCHART } from "./page.mjs";
import { temporaryFolder } from "./temporary.mjs";

/** Runs the program, and returns its output. */
export const run = (...args) => execFileSync(RQCHART, args, { stdio: ["ignore", "pipe", "ignore"] });

/** Writes a text into a new file, and returns its path. */
export function fileWith(text) {
  const file = join(temporaryFolder(), "values.yaml");
  writeFileSync(file, text);
  return file;
}

export const render = (release, values, ...flags) => run("template", release, "--values", fileWith(values), ...flags);

/** Returns rendered manifests as `kubectl get` prints them. */
export const asRunning = (manifests) =>
  manifests.toString().replaceAll("\nmetadata:\n", '\nmetadata:\n  creationTimestamp: "2026-01-01T00:00:00Z"\n  resourceVersion: "7"\n');

export const contentOf = async (download) => readFileSync(await download.path());

/** Pastes a text where the focus is, as Ctrl+V does. */
export async function paste(page, text) {
  await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await page.keyboard.press("Control+V");
}

/** Gives an answer in the quick start. */
export const answer = (page, name) => page.getByRole("radio", { name }).check();

/** Returns a link as released pages have made it. */
export const linkTo = (release, values, { isRunning = false } = {}) =>
  `v=1,${isRunning ? "running," : ""}s=${deflateRawSync(JSON.stringify({ release, values })).toString("base64url")}`;
