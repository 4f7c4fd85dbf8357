// The copy of a draft that the browser may store.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { BOOKKEEPING, CLOUD, pack } from "./charts.mjs";
import { RQCHART } from "./page.mjs";
import { call, page, skip } from "./state.mjs";

const release = { name: "shop", namespace: "default" };

it("has no passwords, also if the chart isn't loaded", { skip }, () => {
  const text = "# Mine\ncustom:\n  theme: dark # nice\n  smtpPassword: pear\n";
  const expected = { text: "# Mine\ncustom:\n  theme: dark # nice\n", values: { custom: { theme: "dark" } }, omitted: ["/custom/smtpPassword"] };
  assert.deepEqual(call("conceal", { release: { ...release, chart: "other@1.0.0" }, text }), expected);
  assert.equal(call("conceal", { release, text: "a: [" }), null);
});

it("has nothing that the form masks", { skip: skip || RQCHART === undefined }, async () => {
  const names = ["DB_PASS", "clientSecret", "apiKeys", "SECRET_KEY_BASE", "ssh_keys", "licensekey", "passwordHash", "myKeyValue", "bindPw", "credentials"];
  for (const chart of [BOOKKEEPING, CLOUD]) {
    await page.importFile(new File([readFileSync(pack(chart))], "chart.tgz"));
    const paths = [...page.ownGroup.value.fields.filter(({ kind }) => kind === "text").map(({ path }) => path), ...names.map((name) => `/custom/variables/${name}`)];
    const valuesWith = (path) => page.keysOf(path).reduceRight((value, key) => ({ [key]: value }), "pear");
    const masked = paths.filter((path) => page.isMaskedAt(valuesWith(path), path));
    assert.ok(masked.length >= names.length);
    for (const path of masked) assert.deepEqual(call("conceal", { release: page.release.value, text: JSON.stringify(valuesWith(path)) }).omitted, [path]);
  }
});
