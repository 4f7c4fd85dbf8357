// Follows each correction as its button does. It must remove its finding, and no finding may return.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { call, page, skip } from "./state.mjs";

const RELEASE = { name: "prod", namespace: "data" };
const preview = (text) => call("preview", { release: RELEASE, text });
const idOf = ({ code, path }) => `${code} ${path}`;

/** Returns the preview after all corrections. */
function follow(first) {
  const corrected = new Set();
  for (let text = first; ; ) {
    const result = preview(text);
    assert.deepEqual(result.findings.map(idOf).filter((id) => corrected.has(id)), [], `${first}\nbecame\n${text}`);
    const editsFor = ({ path, correction }) => (correction ? page.correcting(result.values, path, correction) : []);
    const finding = result.findings.find((one) => editsFor(one).length > 0);
    if (finding === undefined) return result;
    corrected.add(idOf(finding));
    for (const edit of editsFor(finding)) ({ text } = call("edit", { text, ...edit }));
  }
}

const leavesOf = (value, keys = []) => (page.isObject(value) ? Object.entries(value).flatMap(([key, child]) => leavesOf(child, [...keys, key])) : [{ keys, value }]);
const yaml = (keys, value, lastDepth = keys.length - 1) =>
  `${keys.map((key, depth) => `${"  ".repeat(Math.min(depth, lastDepth))}${key}:`).join("\n")} ${JSON.stringify(value)}\n`;

describe("corrections", { skip }, () => {
  it("lead to what was meant", () => {
    const size = { storage: { size: "20Gi" } };
    for (const [text, meant] of [
      ...["storage:\nsize: 20Gi", "size: 20", "storage.size: 20 GB", "storag:\n  sise: 20"].map((one) => [one, size]),
      ["backup:\n  scheduled:\n  schedule: '@daily'\n  keep: '3'", { backup: { scheduled: { schedule: "@daily", keep: 3 } } }],
      ["resources: { limits: { memory: 512 } }", { resources: { limits: { memory: "512Mi" } } }],
      ["storage: { size: 1500m }", { storage: { size: "1500Mi" } }],
      ["storage: { size: 1.1Gi }", { storage: { size: "1127Mi" } }],
      ["image: { tag: v10.2.7 }", { image: { tag: "10.2.7" } }],
      ["tolerations: [{ key: a, operator: exists, efect: NoSchedule }]", { tolerations: [{ key: "a", operator: "Exists", effect: "NoSchedule" }] }],
    ]) {
      const { values, findings } = follow(text);
      assert.deepEqual([values, findings], [meant, []], text);
    }
  });

  it("never go in a circle, for common mistakes in each setting with a default", () => {
    for (const { keys, value } of leavesOf(page.about.value.defaults)) {
      assert.deepEqual(follow(yaml([keys.join(".")], value)).values, preview(yaml(keys, value)).values);
      follow(yaml(keys, value, Math.max(0, keys.length - 2)));
      follow(yaml(keys.slice(-1), value));
      follow(yaml(keys.with(keys.length - 1, `${keys.at(-1)}s`), String(value).toUpperCase()));
      if (/^\d+[MG]i$/.test(value)) for (const size of [20, "0.3", "500m"]) follow(yaml(keys, size));
    }
  });

  it("overwrite nothing", () => {
    assert.deepEqual(follow("storage: { size: 5Gi }\nsize: 20Gi").values, { storage: { size: "5Gi" }, size: "20Gi" });
  });
});

it("a tag with a v isn't planned as safe", { skip }, () => {
  const render = (text) => call("manifests", { release: RELEASE, text }).stream;
  const verdict = (tag) => call("plan", { old: render(""), new: render(`image: { tag: ${tag} }`), arguments: "rqdb" }).plan.verdict;
  assert.deepEqual(["10.3.0", "v10.3.0"].map(verdict), ["safe", "needs-steps"]);
});

it("the Secret for SFTP says what its files are", { skip }, () => {
  const options = { host: "files.test", port: "2222", user: "a", known_hosts_file: "/etc/rqlite-remote/known_hosts" };
  const text = JSON.stringify({ backup: { scheduled: { schedule: "@daily", remote: { type: "sftp", path: "a", secretName: "keys", options } } } });
  const { requirements } = call("installation", { manifests: call("manifests", { release: RELEASE, text }).stream, file: "prod.yaml" });
  assert.match(requirements.at(-1).purpose, /ssh-keyscan -p 2222 files\.test > known_hosts.*pass has the user's password/);
});
