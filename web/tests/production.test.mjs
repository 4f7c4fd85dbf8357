// The answers Production and Try it, and the Secret that a password gets. No browser is needed.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { call, openDraft, page, skip } from "./state.mjs";

const EXAMPLE = readFileSync(new URL("../../chart/examples/production.yaml", import.meta.url), "utf8");

async function begin(text = page.NEW_CLUSTER.text) {
  openDraft({ ...page.NEW_CLUSTER, text });
  await page.whenChecked();
}
async function choose(question, title) {
  page.give(question, question.answers.find((answer) => answer.title === title));
  await page.whenChecked();
  return page.values.value;
}
const aboutTrial = () => page.PURPOSE.answers[0].aboutFor(page.values.value) ?? page.PURPOSE.answers[0].about;

describe("the purpose", { skip }, () => {
  it("Production is the example of that name, and Try it takes it back", async () => {
    await begin();
    assert.deepEqual(await choose(page.PURPOSE, "Production"), call("parse", EXAMPLE)[0]);
    assert.deepEqual(page.errors.value, []);
    await choose(page.PURPOSE, "Try it");
    assert.equal(page.draft.value.text, page.NEW_CLUSTER.text);
  });

  it("Production keeps the user's own answers, unless they are too few pods or open", async () => {
    const own = { replicas: 5, formation: "ordered", auth: { existingSecret: "people" }, tls: { node: { secretName: "pods" } }, backup: { scheduled: { schedule: "@hourly" } } };
    await begin(JSON.stringify(own));
    assert.deepEqual(await choose(page.PURPOSE, "Production"), { ...call("parse", EXAMPLE)[0], ...own });
    const small = { replicas: 1, antiAffinity: { host: "none" }, auth: { openTo: "namespace" } };
    await begin(JSON.stringify(small));
    assert.deepEqual(await choose(page.PURPOSE, "Production"), call("parse", EXAMPLE)[0]);
    assert.deepEqual(await choose(page.PURPOSE, "Try it"), small);
  });

  it("Try it says who gets in without a password", async () => {
    for (const [text, expected] of [
      ["", /It is open: without a password, each pod of its namespace/],
      ["networkPolicy: { enabled: false }", /It is open: without a password, anyone/],
      ["auth: { generate: true }", /^Runs on a single node, too\.$/],
    ]) {
      await begin(text);
      assert.match(aboutTrial(), expected);
    }
  });
});

it("a password gets a generated Secret if the CLI is needed anyway", { skip }, async () => {
  const [generated, own] = [{ generate: true }, { existingSecret: "rqlite-users" }];
  for (const [tool, text, expected] of [
    ["rqchart", "", generated],
    ["helm", "", generated],
    ["flux", "tls: { node: { generate: true } }", generated],
    ["kubectl", "", own],
  ]) {
    await begin(text);
    page.chosenTool.value = tool;
    assert.deepEqual((await choose(page.USERS, "Yes")).auth, expected, tool);
  }
});
