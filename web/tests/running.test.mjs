// A cluster that runs: the question after an import, the verdict, and the way in which each tool makes the change.
import assert from "node:assert/strict";
import { before, describe, it } from "node:test";
import { call, openDraft, page, skip } from "./state.mjs";

const RELEASE = { name: "prod", namespace: "data" };
const render = (text) => call("manifests", { release: RELEASE, text }).stream;
const at = (path) => page.valueAt(page.values.value, path);

function begin() {
  page.chosenTool.value = null;
  openDraft(page.NEW_CLUSTER);
  return page.whenChecked();
}

async function importValues(text) {
  await begin();
  await page.importText(text, "values.yaml");
  await page.whenChecked();
}

async function importRunning(text, isExact = true) {
  await importValues(text);
  page.answerRunning(RELEASE, isExact);
  await page.whenChecked();
}

function typeData(amount, options) {
  page.setData({ amount });
  page.followData(options);
  return page.whenChecked();
}

/** Changes a setting, and returns the verdict. */
async function change(path, value) {
  page.edit({ path, value });
  assert.equal(page.verdict.value, "planning", "the verdict for earlier values must not stay");
  await page.whenChecked();
  while (page.verdict.value === "planning") await new Promise((resolve) => setTimeout(resolve, 10));
  return page.verdict.value;
}

/** Returns the method for rqchart, kubectl, Argo CD, Flux and Helm. */
const methods = () =>
  page.TOOLS.map((tool) => {
    page.chosenTool.value = tool;
    return page.method.value;
  });

describe("a cluster that may run", { skip }, () => {
  before(() => page.followPlan());

  it("keeps its disk until the user says that it is new", async () => {
    await importValues("replicas: 3\n");
    await typeData("300");
    assert.deepEqual([page.isUndecided.value, page.values.value], [true, { replicas: 3 }]);
    page.answerNew();
    await typeData("300");
    assert.deepEqual([page.verdict.value, at("/storage/size")], [null, "5Gi"]);
  });

  it("is asked about again under another name, and no longer after undo", async () => {
    await importRunning("replicas: 3\n");
    assert.equal(page.isUndecided.value, false);
    page.renameRelease("typo");
    assert.equal(page.isUndecided.value, true);
    await importValues("replicas: 5\n");
    page.undo();
    assert.equal(page.isUndecided.value, false);
  });

  it("gets no change of an immutable field from any answer or switch, and a larger disk only on request", async () => {
    const text = "readers: { replicas: 1, storage: { size: 8Gi } }\nbackup: { scheduled: { schedule: 0 2 * * *, volume: { size: 50Gi } } }\n";
    await importRunning(text);
    const old = render(text);
    const actions = [
      ...["300", "9000"].map((amount) => () => typeData(amount)),
      ...page.QUESTIONS.flatMap((question) => question.answers.map((answer) => () => page.give(question, answer))),
      ...page.SWITCHES.map((toggle) => () => page.turn(toggle, !page.isOn(toggle))),
    ];
    for (const act of actions) {
      await act();
      await page.whenChecked();
      const { objects } = call("plan", { old, new: render(page.text.value), arguments: "rqdb" }).plan;
      assert.deepEqual(objects.flatMap(({ fields = [] }) => fields).filter(({ refused }) => refused), [], page.text.value);
    }
    assert.match(page.shortage.value, /needs more room: storage.size/);
    await typeData("9000", { isForced: true });
    assert.equal(at("/storage/size"), "127Gi");
  });

  it("loses the sizes that were proposed before it was pasted", async () => {
    await begin();
    await typeData("300");
    await page.openRunning(render("storage: { size: 30Gi }"));
    await page.whenChecked();
    assert.equal(at("/storage/size"), "30Gi");
  });

  it("has a verdict from its imported values, but only commands that read the cluster first", async () => {
    await importRunning("");
    assert.equal(await change("/replicas", 5), "safe");
    assert.equal(await change("/replicas", 1), "dangerous");
    assert.deepEqual(page.planning.value.planned.settings, [{ setting: "/replicas", from: "3", to: "1" }]);
    assert.deepEqual(methods(), ["apply", "plan", "plan", "plan", "plan"]);
  });

  it("is never called safe from values that may not be applied", async () => {
    await importRunning("", false);
    assert.equal(await change("/replicas", 5), "unknown");
    await importValues("# The release prod runs already in the namespace data.\nreplicas: 1\n");
    assert.equal(await change("/replicas", 1), "unknown");
  });

  const MARKS = [
    [null, "", ["apply", "steps", "plan", "plan", "plan"]],
    ["helm", "meta.helm.sh/release-name: prod", Array(5).fill("steps")],
    ["argo", "argocd.argoproj.io/tracking-id: 'prod:apps/StatefulSet:data/prod'", Array(5).fill("commit")],
  ];
  for (const [manager, mark, expected] of MARKS) {
    it(`is changed in the way that fits the marks of ${manager ?? "no tool"}`, async () => {
      await begin();
      await page.openRunning(render("").replaceAll("\nmetadata:\n", '$&  resourceVersion: "7"\n').replace("kind: StatefulSet\nmetadata:\n", `$&  annotations: { ${mark} }\n`));
      assert.equal(await change("/replicas", 5), "safe");
      assert.deepEqual([page.manager.value, methods()], [manager, expected]);
      assert.equal(await change("/replicas", 1), "dangerous");
      assert.ok(!methods().includes("commit"));
    });
  }

  it("doesn't show a changed password", () => {
    const [from, to] = ["old", "new"].map((password) => JSON.stringify({ auth: { users: [{ username: "a", password, permissions: ["all"] }] } }));
    const { settings } = call("plan", { old: render(""), new: render(""), arguments: "rqdb", values: { release: RELEASE, from, to } });
    assert.deepEqual(settings, [{ setting: "/auth/users/0/password", from: "(hidden)", to: "(hidden)" }]);
  });
});
