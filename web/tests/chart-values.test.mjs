// How the page reads and edits the values of a chart, and when a result is ready. No browser is needed.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { BOOKKEEPING, pack } from "./charts.mjs";
import { RQCHART } from "./page.mjs";
import { call, page, skip as withoutEngine } from "./state.mjs";

const skip = withoutEngine || (RQCHART === undefined && "skipped: the program is not built");
const pathsOf = (settings) => settings.map(({ path }) => path.replace("/custom/", ""));
const read = (schema, custom = {}) => page.readOwnSettings({ name: "app", schema, values: { custom }, comments: [] }, "custom")[0];

async function open(text = "", draft = page.NEW_CLUSTER) {
  page.replaceDraft(draft);
  await page.importFile(new File([readFileSync(pack(BOOKKEEPING))], "chart.tgz"));
  page.replaceDraft({ text });
  await page.whenChecked();
}

/** Changes a part of a field, and returns the field's value. */
async function change(path, below, value, from) {
  page.changeField(page.settingAt(path), { path: path + below, value, from });
  await page.whenChecked();
  assert.deepEqual(page.errors.value, []);
  return page.fieldValue(page.settingAt(path));
}

describe("the form", { skip }, () => {
  it("takes types, order and descriptions from values.yaml", async () => {
    await open();
    const { fields, parts } = page.ownGroup.value;
    assert.deepEqual(parts.map(({ settings }) => settings[0].key), ["nameOverride", "image", "podLabels", "ingress"]);
    const kinds = { replicas: "integer", debug: "boolean", podLabels: "map", resources: "any", nodePort: "text", aliases: "list", "env/0": "object" };
    for (const [path, kind] of Object.entries(kinds)) assert.equal(page.settingAt(`/custom/${path}`).kind, kind, path);
    const descriptions = fields.map(({ description }) => description).filter(Boolean);
    assert.deepEqual(descriptions, ["Number of pods, see scaling (https://books.test/scale).", "Logs each request", "Name of the image"]);
    assert.deepEqual(pathsOf(page.essentialsOf(page.ownSettings.value[0])), ["image/tag", "ingress/enabled", "ingress/hosts", "replicas", "debug"]);
  });

  it("begins with required and marked values, and has the order of values.yaml also with a schema", () => {
    const optional = { properties: { key: { type: "string" } }, required: ["key"] };
    const properties = { a: { type: "string" }, b: { type: "string", "x-rqchart": { level: "essential" } }, c: { type: "string" }, optional };
    const root = read({ properties, required: ["c"] }, { z: 1, b: "", a: "" });
    assert.deepEqual(pathsOf(root.children), ["z", "b", "a", "c", "optional"]);
    assert.deepEqual(pathsOf(page.essentialsOf(root)), ["c", "b"]);
  });

  it("asks for a required key without a value, and doesn't divide a default that only the schema has", async () => {
    const schema = { required: ["nodePort"], properties: { nodePort: { type: "integer" }, probe: { default: { a: 1, b: 2 }, "x-rqchart": { level: "essential" } } } };
    const chart = await page.importChart(readFileSync(pack({ ...BOOKKEEPING, "custom.schema.json": JSON.stringify(schema) })));
    const [root] = page.readOwnSettings(chart, "custom");
    assert.deepEqual(pathsOf(page.essentialsOf(root)), ["nodePort", "probe"]);
    const { findings } = call("preview", { release: { name: "a", namespace: "a", chart: chart.id }, text: "" });
    assert.deepEqual(findings.map(({ path }) => path), ["/custom/nodePort"]);
    assert.equal(root.children.at(-1).kind, "any");
  });

  it("finds a value together with its switch", async () => {
    await open();
    page.settingsQuery.value = "custom.ingress.hosts";
    assert.deepEqual(pathsOf([...page.visibleSettings.value]), ["ingress/hosts", "ingress/enabled"]);
    page.settingsQuery.value = "";
  });

  it("removes Markdown, and keeps other text", () => {
    assert.equal(page.plainText("## A *b* `c_d_e`\nand [f](#g)<br />H <!-- i -->\n```yaml\nj: k\n```\n---"), "A b `c_d_e` and f\nH");
    for (const text of ["*.a.test or *.b.test", "A_B_C and <name>", "--verbose logs more"]) assert.equal(page.plainText(text), text);
  });

  it("tells secrets from the names of Secrets", () => {
    for (const name of ["DB_PASS", "clientSecret", "adminToken.value", "tls.key", "apiKey", "SECRET_KEY_BASE"]) assert.ok(page.isSecretName(name), name);
    for (const name of ["existingSecretKey", "tlsSecret", "secretName", "tokenFile", "passwordKey", "bypass"]) assert.ok(!page.isSecretName(name), name);
  });

  it("offers no text field for a value that it would damage", () => {
    assert.deepEqual(["a\r\nb", { a: 1 }, 2 ** 60, "a\nb"].map(page.fitsTextField), [false, false, false, true]);
  });
});

describe("an edit", { skip }, () => {
  it("renames a default's key and back", async () => {
    await open("custom:\n  podLabels:\n    tier: mine # why\n");
    assert.deepEqual(await change("/custom/podLabels", "/role", "mine", "tier"), { role: "mine", zone: "a" });
    assert.equal(page.text.value, "custom:\n  podLabels:\n    role: mine # why\n    tier: null\n");
    assert.deepEqual(await change("/custom/podLabels", "/tier", "mine", "role"), { tier: "mine", zone: "a" });
    await open();
    assert.deepEqual(await change("/custom/podLabels", "/0", "web", "tier"), { 0: "web", zone: "a" });
  });

  it("is refused if only the chart can make it", async () => {
    await open();
    assert.deepEqual(await change("/podLabels", "/squad", "books", "team"), { team: "books" });
    assert.match(page.editError.value, /only the chart can remove or rename it/);
  });

  it("removes the last key of a default, and a reset restores it", async () => {
    await open();
    await change("/custom/podLabels", "/tier", undefined);
    assert.deepEqual(await change("/custom/podLabels", "/zone", undefined), {});
    assert.deepEqual(await change("/custom/podLabels", "", undefined), { tier: "web", zone: "a" });
  });

  it("that is refused ends its step, so that a moved value isn't lost", async () => {
    await open("custom: { a: &a { b: 1 }, c: *a, d: 2 }");
    page.editTogether([{ path: "/custom/a/d", value: 2 }, { path: "/custom/d", value: undefined }]);
    await page.whenChecked();
    assert.equal(page.values.value.custom.d, 2);
    assert.match(page.editError.value, /alias/);
  });

  it("is refused if it would round a number", async () => {
    await open();
    assert.equal(await change("/custom/ids", "", [...page.settingAt("/custom/ids").default, 1]), undefined);
    assert.match(page.editError.value, /too many digits/);
  });
});

it("only a new release gets the chart's name", { skip }, async () => {
  const named = { name: "mine", namespace: "default" };
  for (const [draft, name] of [[{}, "bookkeepings"], [{ text: "replicas: 5" }, "rqlite"], [{ release: named }, "mine"]]) {
    await open("", { ...page.NEW_CLUSTER, ...draft });
    assert.equal(page.release.value.name, name);
  }
  assert.deepEqual(["My.Shop", "httpbin", "2fa"].map((name) => page.releaseNameFor({ name })), ["my-shop", "rqlite", "rqlite"]);
});

it("a field that Kubernetes doesn't have yet is refused, but not one behind a feature gate", { skip }, () => {
  const text = "extraContainers: [{ name: a, image: a, lifecycle: { stopSignal: SIGINT } }]";
  const findingFor = (kubeVersion) => call("preview", { release: { name: "a", namespace: "a", kubeVersion }, text }).findings.find(({ code }) => code === "kubernetes-too-old");
  assert.deepEqual(["1.32", "1.33"].map((version) => findingFor(version).isRefusal), [true, undefined]);
});

const HOST = { hosts: [{ host: "db.company.test" }] };
const USERS = { probePassword: "one", memberPassword: "two", users: [{ username: "ada", password: "correct-horse", permissions: ["all"] }] };
const PASSWORD = "Require a password: the database is exposed";

for (const [values, ...tasks] of [
  [{ ingress: HOST }, PASSWORD],
  [{ services: { client: { externalIPs: ["10.1.2.3"] } } }, PASSWORD],
  [{ ingress: HOST, auth: { ...USERS, anonymous: ["query"] } }, PASSWORD],
  [{ ingress: HOST, auth: { ...USERS, anonymous: ["ready"] } }],
  [{ custom: { ingress: { enabled: true, backend: "db" } } }, PASSWORD],
  [{ custom: { ingress: { enabled: true, hosts: ["bookkeepings-client.company.test"] } } }],
  [{ custom: { replicas: "two" } }, "Correct: custom.replicas"],
  [{ affinity: { podAffinty: {} } }, "Correct: affinity.podAffinty"],
  [{ patches: [{ kind: "StatefulSet", merge: { spec: { minReadySecond: 1 } } }] }, "Correct: patches[0]"],
]) {
  it(`${JSON.stringify(values)} is ${tasks.length === 0 ? "ready after all checks" : "never ready"}`, { skip }, async () => {
    await open(JSON.stringify(values));
    await page.findRequirements(page.draft.value);
    assert.doesNotMatch(page.readiness.value.text, /^Ready/);
    await page.lint(page.draft.value);
    assert.deepEqual(page.tasks.value.map(({ text }) => text), tasks);
    assert.match(page.readiness.value.text, tasks.length === 0 ? /^Ready/ : /^Not ready/);
  });
}
