// The engine and the CLI get the same objects and values, and must make the same plan. No browser is needed.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { describe, it } from "node:test";
import { pack, SHOP } from "./charts.mjs";
import { RQCHART } from "./page.mjs";
import { call, skip as withoutEngine } from "./state.mjs";
import { temporaryFolder } from "./temporary.mjs";

const skip = withoutEngine || (RQCHART === undefined && "skipped: the program is not built");
const RELEASE = { name: "shop", namespace: "db" };
const USERS = "auth: { probePassword: a, memberPassword: b, users: [{ username: ada, password: c, permissions: [all] }] }";
const HELM = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "db" };
const ARGO = { "argocd.argoproj.io/tracking-id": "shop:apps/StatefulSet:db/shop" };
/** A cluster with the objects of cluster.json. The file `state` has the UID and the generation of its StatefulSet. */
const KUBECTL = `#!/bin/sh
case "$*" in
  *'{.metadata.uid}'*) cat state ;;
  get*statefulsets*) cat cluster.json ;;
  get* | version* | config* | *--dry-run*) ;;
  *) echo "$*" >>changes ;;
esac
`;

/** Returns a folder with some files and with that kubectl, and a function that runs a program in it. */
function workdir(files) {
  const cwd = temporaryFolder();
  for (const [name, content] of Object.entries({ ...files, kubectl: KUBECTL })) writeFileSync(join(cwd, name), content, { mode: 0o755 });
  const env = { PATH: [cwd, join(RQCHART, ".."), "/usr/bin", "/bin"].join(delimiter), HOME: cwd };
  return { cwd, run: (program, args, input) => spawnSync(program, args, { cwd, env, input, encoding: "utf8" }) };
}

const list = (items) => JSON.stringify({ apiVersion: "v1", kind: "List", items });

/** Returns the objects that a cluster has for some values. */
function install(values, marks = {}, flags = []) {
  const { stdout } = workdir({ "values.yaml": values }).run(RQCHART, ["template", "shop", "-n", "db", "-f", "values.yaml", "-o", "json", ...flags]);
  return JSON.parse(stdout).items.map(({ metadata, ...object }) => ({
    ...object,
    metadata: { ...metadata, uid: "own", generation: 7, annotations: { ...metadata.annotations, ...marks } },
  }));
}
const pasteOf = (objects) => list(objects.filter(({ kind }) => kind !== "Secret"));

function planOfPage(old, text, release = RELEASE) {
  const [{ stream }, commands] = ["manifests", "commands"].map((name) => call(name, { release, text }));
  const planned = call("plan", { old, new: stream, arguments: commands.arguments, values: { release, from: "{}", to: text } });
  assert.equal(planned.error, undefined);
  return planned;
}

const summary = ({ verdict, consequences }) => [verdict, ...consequences.map(({ id, message }) => `${id}: ${message}`).toSorted()];
const ids = ({ plan }) => plan.consequences.map(({ id }) => id);

/** Compares with `rqchart plan - values.yaml`, and with `--from-cluster` if the objects of the cluster are given. */
function expectSame({ old, cluster, text, release = RELEASE, flags = [], files = {} }) {
  const planned = planOfPage(old, text, release);
  const { run } = workdir({ ...files, "values.yaml": text, "cluster.json": list(cluster ?? []) });
  for (const source of cluster === undefined ? ["-"] : ["-", "--from-cluster"]) {
    const print = (format) => {
      const { status, stdout, stderr } = run(RQCHART, ["plan", source, "values.yaml", "-r", release.name, "-n", "db", "-o", format, "--fail-on", "never", ...flags], old);
      assert.equal(status, 0, stderr);
      return stdout;
    };
    assert.deepEqual(summary(planned.plan), summary(JSON.parse(print("json"))), source);
    assert.equal(planned.script, print("script"), source);
  }
  return planned;
}

describe("the engine and the CLI make the same plan", { skip }, () => {
  for (const [change, before, text] of [
    ["no change", "", "{}"],
    ["more pods", "replicas: 1", "replicas: 3"],
    ["fewer pods", "replicas: 5", "replicas: 1"],
    ["a larger disk", "replicas: 1", "{ replicas: 1, storage: { size: 20Gi } }"],
    ["a lost protection", "", "{ networkPolicy: { enabled: false }, storage: { size: 20Gi } }"],
  ]) {
    for (const [tool, marks] of Object.entries({ kubectl: {}, Helm: HELM, "Argo CD": ARGO })) {
      it(`for ${change}, with ${tool}`, () => {
        const cluster = install(before, marks);
        expectSame({ old: pasteOf(cluster), cluster, text });
      });
    }
  }

  it("for another version of Kubernetes", () => {
    const release = { ...RELEASE, kubeVersion: "1.28", apiVersions: ["batch/v1", "policy/v1"] };
    const flags = ["--kube-version", "1.28", "--api-versions", "batch/v1,policy/v1"];
    const cluster = install("", {}, flags);
    expectSame({ old: pasteOf(cluster), cluster, text: "storage: { size: 20Gi }", release, flags });
  });

  it("for a move from another chart", () => {
    const labels = { "app.kubernetes.io/name": "rqlite", "app.kubernetes.io/instance": "old" };
    const pod = { metadata: { labels }, spec: { containers: [{ name: "rqlite", image: "rqlite/rqlite:9.1.3" }] } };
    const metadata = { name: "old-rqlite", namespace: "db", labels, annotations: { ...HELM, "meta.helm.sh/release-name": "old" }, uid: "old", generation: 1 };
    const spec = { replicas: 3, serviceName: "old-rqlite-headless", selector: { matchLabels: labels }, template: pod };
    const old = list([{ apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec }]);
    assert.match(expectSame({ old, text: "replicas: 3" }).script, /expect_set db old-rqlite old 1[^]*rqchart restore/);
  });

  it("for a chart of one's own", () => {
    const [archive, bytes] = [basename(pack(SHOP)), readFileSync(pack(SHOP))];
    const release = { ...RELEASE, chart: call("load", { archive: bytes.toString("base64") }).id };
    const cluster = install("", HELM, ["--chart", pack(SHOP)]);
    expectSame({ old: list(cluster), text: "replicas: 5", release, flags: ["--chart", archive], files: { [archive]: bytes } });
  });

  for (const [tool, marks] of Object.entries({ kubectl: {}, Helm: HELM, "Argo CD": ARGO })) {
    it(`for the Secret of auth.users, which the paste lacks, with ${tool}`, () => {
      const cluster = install(`replicas: 1\n${USERS}`, marks);
      const old = pasteOf(cluster);
      const { derived, command } = call("running", { old, new: "", release: RELEASE });
      const planned = expectSame({ old, cluster, text: JSON.stringify({ ...derived.values, replicas: 3 }) });
      assert.ok(planned.plan.verdict !== "safe" && ids(planned).includes("still-used"), ids(planned).join());
      assert.doesNotMatch(planned.script, /helm upgrade|delete secret/);
      assert.doesNotMatch(command, /secret/);
      assert.equal(derived.text.includes("resource-policy=keep"), marks === HELM);
    });
  }
});

describe("a plan from pasted objects", { skip }, () => {
  it("asks about any other Secret that a tool may delete", () => {
    const text = "extraEnvFrom: [{ secretRef: { name: keys } }]\n";
    const secret = "extraObjects: [{ apiVersion: v1, kind: Secret, metadata: { name: keys } }]";
    const planFor = (marks) => expectSame({ old: pasteOf(install(text + secret, marks)), text: `${text}replicas: 5` });
    for (const { plan } of [planFor(HELM), planFor(ARGO)]) {
      assert.equal(plan.verdict, "needs-steps");
      assert.equal(plan.steps.filter((step) => step.text.startsWith("Make sure that Secret/keys isn't")).length, 1);
    }
    assert.equal(planFor({}).plan.verdict, "safe");
  });

  it("doesn't ask about generated Secrets, or those of Certificates", () => {
    const text = "auth: { generate: true }\ntls: { client: { issuer: { name: ca } } }\n";
    assert.equal(planOfPage(pasteOf(install(text, HELM)), `${text}replicas: 5`).plan.verdict, "safe");
  });

  it("has a script that stops after somebody has scaled the release", () => {
    const { script } = planOfPage(pasteOf(install("replicas: 1")), "{ replicas: 1, storage: { size: 20Gi } }");
    const { cwd, run } = workdir({ "plan.sh": script, "values.yaml": "{ replicas: 1, storage: { size: 20Gi } }", state: "own 8\n", sqlite3: "" });
    const { status, stdout, stderr } = run("sh", ["plan.sh", "--yes"]);
    assert.match(stdout + stderr, /planned for another state/);
    assert.deepEqual([status, existsSync(join(cwd, "changes"))], [2, false]);
  });

  it("says that kubectl found nothing", () => {
    const outputs = ['apiVersion: v1\nitems: []\nkind: List\nmetadata:\n  resourceVersion: ""\n# rqchart: all kinds were read\n', list([]), "No resources found in db namespace.\n"];
    for (const old of outputs) {
      for (const answer of [call("running", { old, new: "", release: RELEASE }), call("plan", { old, new: "", arguments: "" })]) {
        assert.match(answer.error, /^kubectl found nothing.*name.*namespace/, old);
      }
    }
  });
});
