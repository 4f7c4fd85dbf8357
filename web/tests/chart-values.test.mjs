// How the page reads and edits the values of a chart, and when a result is ready. No browser is needed.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { BOOKKEEPING, CLOUD, pack } from "./charts.mjs";
import { RQCHART } from "./page.mjs";
import { call, openDraft, page, skip as withoutEngine } from "./state.mjs";

const skip = withoutEngine || (RQCHART === undefined && "skipped: the program is not built");
const pathsOf = (settings) => settings.map(({ path }) => path.replace("/custom/", ""));
const read = (schema, custom = {}) => page.readOwnSettings({ name: "app", schema, values: { custom }, comments: [], commented: [] }, "custom")[0];

const essentialsOf = (root) => [...page.requiredIn(root), ...page.markedIn(root)];

async function open(text = "", draft = page.NEW_CLUSTER, chart = BOOKKEEPING) {
  openDraft(draft);
  await page.importFile(new File([readFileSync(pack(chart))], "chart.tgz"));
  openDraft({ ...page.draft.value, text });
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
    assert.deepEqual(parts.map(({ settings }) => settings[0].key), ["nameOverride", "image", "podLabels", "resources", "greeting", "ingress"]);
    const kinds = { replicas: "integer", debug: "boolean", podLabels: "map", resources: "object", nodePort: "text", aliases: "list", "env/0": "object" };
    for (const [path, kind] of Object.entries(kinds)) assert.equal(page.settingAt(`/custom/${path}`).kind, kind, path);
    const descriptions = fields.map(({ description }) => description).filter(Boolean);
    assert.deepEqual(descriptions, ["Number of pods, see scaling (https://books.test/scale).", "Logs each request", "Name of the image"]);
  });

  it("begins with required and marked values, and has the order of values.yaml also with a schema", () => {
    const optional = { properties: { key: { type: "string" } }, required: ["key"] };
    const properties = { a: { type: "string" }, b: { type: "string", "x-rqchart": { level: "essential" } }, c: { type: "string" }, optional };
    const root = read({ properties, required: ["c"] }, { z: 1, b: "", a: "" });
    assert.deepEqual(pathsOf(root.children), ["z", "b", "a", "c", "optional"]);
    assert.deepEqual(pathsOf(essentialsOf(root)), ["c", "b"]);
  });

  it("asks for a required key without a value, and doesn't divide a default that only the schema has", async () => {
    const schema = { required: ["nodePort"], properties: { nodePort: { type: "integer" }, probe: { default: { a: 1, b: 2 }, "x-rqchart": { level: "essential" } } } };
    const chart = await page.importChart(readFileSync(pack({ ...BOOKKEEPING, "custom.schema.json": JSON.stringify(schema) })));
    const [root] = page.readOwnSettings(chart, "custom");
    assert.deepEqual(pathsOf(essentialsOf(root)), ["nodePort", "probe"]);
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

const openCloud = (custom = {}, chart = CLOUD) => open(JSON.stringify({ custom }), page.NEW_CLUSTER, chart);
const withValues = (custom) => ({ ...CLOUD, "custom.schema.json": "{}", "values.yaml": `custom:\n${custom.replace(/^(?=.)/gm, "  ")}` });

describe("a trial", { skip }, () => {
  const guesses = async () => pathsOf(await page.guessEssentials(page.ownSettings.value[0], page.chart.value.id, {}));

  it("confirms each guess, and adds the switches that it needs", async () => {
    await openCloud();
    assert.deepEqual(await guesses(), ["image/tag", "ingress/enabled", "server/host", "env", "theme"]);
    await openCloud({}, { ...CLOUD, "templates/app-ingress.yaml.tera": "" });
    assert.deepEqual(await guesses(), ["image/tag", "office/enabled", "office/ingress/enabled", "office/ingress/hosts", "env"]);
    assert.equal(page.nameInChart(page.settingAt("/custom/office/ingress/hosts")), "Office › Ingress › Hosts");
  });

  it("finds the values without an effect, and their switches", async () => {
    await openCloud({ unused: "b", theme: "dark", image: { tag: "1.0" }, office: { image: { tag: "4" }, ingress: { hosts: ["a.test"] } } });
    await page.checkEffects(page.draft.value);
    const found = [...page.withoutEffect.value].map(([path, switches]) => [path, pathsOf(switches)]);
    assert.deepEqual(found, [["/custom/unused", []], ["/custom/office/image/tag", []], ["/custom/office/ingress/hosts", ["office/enabled", "office/ingress/enabled"]]]);
  });

  for (const [custom, ...samples] of [
    [{}, "server/password"],
    [{ server: { password: "XXXXXXXX" } }, "server/password"],
    [{ server: { password: "mine" } }],
    [{ server: { password: "mine" }, office: { enabled: true } }, "office/password"],
    [{ server: { password: "mine" }, env: [{ name: "API_TOKEN", value: "ChangeMe" }] }, "env/0/value"],
  ]) {
    it(`finds the sample passwords that ${JSON.stringify(custom)} uses`, async () => {
      await openCloud(custom);
      await page.checkPasswords(page.draft.value);
      assert.deepEqual(page.samples.value, samples.map((path) => `/custom/${path}`));
    });
  }

  for (const [custom, path] of [
    [{ ingress: { enabled: true }, server: { host: "No_Host" } }, "server/host"],
    [{ theme: "dark", env: [{ name: "A" }] }, "env"],
    [{ theme: "dark", args: "-v" }, "args"],
    [{ theme: "dark", variables: { "a=b": "c" } }, "variables"],
    [{ theme: "dark", resources: { limits: { memory: "much" } } }, "resources/limits/memory"],
    [{ theme: "dark", tolerations: [{ kee: "a" }] }, "tolerations"],
  ]) {
    it(`leads the mistake in ${JSON.stringify(custom)} to its value, once`, async () => {
      await openCloud(custom);
      await page.lint(page.draft.value);
      await page.findCauses(page.draft.value);
      const found = page.findings.value.filter(({ severity, blocker }) => severity === "error" || blocker);
      assert.equal(found.length, 1, JSON.stringify(found));
      assert.ok(page.isWithin(found[0].path, `/custom/${path}`), found[0].path);
      assert.doesNotMatch(JSON.stringify(found), /templates\//);
    });
  }
});

describe("values.yaml", { skip }, () => {
  const kindOf = ({ kind, item, children }) => (item ? `${kind} of ${kindOf(item)}` : kind === "object" ? children.map(({ key }) => key).join() : kind);

  for (const [text, expected] of [
    ["a: 1\n# Why.\n# className: nginx\n# ref: https://a.test\n# Note: b\n# as follows:\n# c: is a sentence\n", { "": "a,className" }],
    ["# password:\na: 1\n# token: <your token>\n# user:\n\n# modes:\n#  * fast\n# Write it as\n# follows:\nb: 1\n", { "": "a,b,password,token,user" }],
    ["a: 1\n# hosts:\n# - a.test\n# tls:\n# Create it first.\n# - secretName: a\n#   hosts: [b]\n", { "/hosts": "list of text", "/tls": "list of secretName,hosts" }],
    ["## Example:\n## ports:\n##   - port: 1\n##\nports: []\n", { "": "ports", "/ports": "list of port" }],
    ["securityContext: {}\n# fsGroup: 1\nlabels: {}\n# a.test/b: c\n# port: 1\n", { "": "securityContext,labels,port", "/securityContext": "fsGroup" }],
    ["file: |\n  a\n  # b: c\n# @schema\n# type: string\n# @schema\nd: 1\n\n# - name: e\n#   image: f\n", { "": "file,d" }],
    ["extraEnv:\nenv: { TZ: a }\nvars: []\n# - key: a\n#   value: b\n", { "/extraEnv": "list of name,value", "/env": "map of text", "/vars": "list of key,value" }],
    ["args: []\nresources: {}\n", { "/args": "list of text", "/resources": "requests,limits", "/resources/limits": "cpu,memory" }],
  ]) {
    it(`${JSON.stringify(text)} has these fields`, async () => {
      await openCloud({}, withValues(text));
      for (const [path, kind] of Object.entries(expected)) assert.equal(kindOf(page.settingAt(`/custom${path}`)), kind, path);
    });
  }

  it("gives two values with one title their keys", () => {
    const properties = { smtpHost: { title: "Host" }, webHost: { title: "Host" }, port: { title: "Port" } };
    assert.deepEqual(read({ properties }).children.map(({ title }) => title), ["smtpHost", "webHost", "Port"]);
  });
});

it("a link can have the texts that aren't masked, and begins with the tag and host names", { skip }, async () => {
  const env = [{ name: "TZ", value: "UTC" }, { name: "API_TOKEN", value: "pear" }];
  const server = { host: "a.test", password: "pear" };
  await openCloud({ theme: "dark", unused: "b", image: { tag: "2" }, server, env, variables: { DB_PASS: "pear" }, github: { key: "pear" }, office: { password: "changeme" } });
  const { texts } = call("offer", page.draft.value);
  const names = (rows) => rows.map(({ path }) => path.replace("/custom/", ""));
  assert.deepEqual(names(texts.filter(page.isUsual)), ["image/tag", "server/host"]);
  assert.deepEqual(names(texts), ["unused", "image/tag", "server/host", "env"]);
  assert.doesNotMatch(JSON.stringify(texts), /pear/);
});

it("values that name another chart aren't ready", { skip }, async () => {
  const addresses = { "oci://a.test/b/cloud:1.0.0": "same", "../cloud-1.0.0.tgz": "same", "oci://a.test/cloud:1.1.0": "other", "shop-1.0.0.tgz": "other", "../chart": "unknown" };
  for (const [address, state] of Object.entries(addresses)) {
    await open(`chart: ${address}\n`, page.NEW_CLUSTER, CLOUD);
    assert.equal(page.namedChartState.value, state, address);
    assert.equal(page.tasks.value.some(({ dialog }) => dialog === "import"), state === "other", address);
  }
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
  assert.deepEqual(["1.32", "1.33"].map((version) => findingFor(version).blocker), ["probable", undefined]);
});

const HOST = { hosts: [{ host: "db.company.test" }] };
const USERS = { probePassword: "one", memberPassword: "two", users: [{ username: "ada", password: "correct-horse", permissions: ["all"] }] };
const password = (entrance) => `Require a password: ${entrance} exposes the database`;

for (const [values, ...tasks] of [
  [{ ingress: HOST }, password("ingress.hosts")],
  [{ ingress: HOST, auth: { openTo: "namespace" } }, password("ingress.hosts")],
  [{ ingress: HOST, auth: { openTo: "all" } }],
  [{ services: { client: { externalIPs: ["10.1.2.3"] } } }, password("services.client.externalIPs")],
  [{ ingress: HOST, auth: { ...USERS, anonymous: ["query"] } }, password("ingress.hosts")],
  [{ ingress: HOST, auth: { ...USERS, anonymous: ["ready"] } }],
  [{ custom: { ingress: { enabled: true, backend: "db" } } }, password("Ingress bookkeepings-web")],
  [{ custom: { ingress: { enabled: true, hosts: ["bookkeepings-client.company.test"] } } }],
  [{ custom: { replicas: "two" } }, "Correct: custom.replicas"],
  [{ affinity: { podAffinty: {} } }, 'affinity.podAffinty: Kubernetes has no field "podAffinty" here. Are you sure?'],
  [{ patches: [{ kind: "StatefulSet", merge: { spec: { minReadySeconds: "a" } } }] }, "Correct: patches[0]"],
]) {
  it(`${JSON.stringify(values)} is ${tasks.length === 0 ? "ready after all checks" : "never ready"}`, { skip }, async () => {
    await open(JSON.stringify({ ...values, custom: { ...values.custom, adminPassword: "mine", env: [] } }));
    if (!page.isOutdated.value) await page.findRequirements(page.draft.value);
    assert.doesNotMatch(page.readiness.value.text, /^Ready/);
    await page.lint(page.draft.value);
    assert.doesNotMatch(page.readiness.value.text, /^Ready/);
    await page.checkPasswords(page.draft.value);
    assert.deepEqual(page.tasks.value.map(({ text }) => text), tasks);
    assert.match(page.readiness.value.text, tasks.length === 0 ? /^Ready/ : /^Not ready/);
  });
}

it("a lint that a later one has superseded hasn't failed", { skip }, async () => {
  await open("replicas: 5\n");
  const now = page.draft.value;
  await Promise.all([page.lint(now), page.lint({ ...now, text: "replicas: 7\n" })]);
  assert.equal(page.lintState.value, "pending");
  await page.lint(now);
  assert.equal(page.lintState.value, "done");
});
