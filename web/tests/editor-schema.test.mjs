// The chart's values.schema.json in yaml-language-server, which most editors use.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { describe, it } from "node:test";

const { getLanguageService, TextDocument } = createRequire(import.meta.url)("yaml-language-server");
const chart = new URL("../../chart/", import.meta.url);
const read = (name) => readFileSync(new URL(name, chart), "utf8");

const service = getLanguageService({
  schemaRequestService: async () => read("values.schema.json"),
  workspaceContext: { resolveRelativePath: (path, base) => new URL(path, base).href },
});
service.configure({ validate: true, hover: true, schemas: [{ uri: "file:///values.schema.json", fileMatch: ["*.yaml"] }] });

let count = 0;
const open = (text) => TextDocument.create(`file:///${count++}.yaml`, "yaml", 1, text);
const errors = async (text) => (await service.doValidation(open(text), false)).map((error) => error.message);

describe("the schema for editors", () => {
  it("accepts the chart's values, and a file that leaves keys to another one", async () => {
    const examples = readdirSync(new URL("examples", chart)).map((name) => read(`examples/${name}`));
    const overlays = ["backup: { automatic: { s3: { path: shop.gz } } }", "tls: { node: { issuer: { duration: 48h } } }"];
    for (const text of [read("values.yaml"), ...examples, ...overlays]) assert.deepEqual(await errors(text), [], text);
  });

  it("explains mistakes without a pattern", async () => {
    for (const [text, expected] of [
      ["storage: { size: 20GB }", /^Write a quantity, such as "10Gi"\.$/],
      ["restore: { s3: { bucket: a b } }", /^Write a bucket's name/],
      ["extraEnv: [{ value: a }]", /^Missing property "name"/],
      ["formation: both", /"ordered", "parallel"/],
      ["labels: { a..b/c: d }", /^Write a DNS name before the slash/],
      ["replica: 3", /replica/],
    ]) {
      assert.match((await errors(text)).join("\n"), expected, text);
    }
  });

  it("shows the description of each setting", async () => {
    const schema = JSON.parse(read("values.schema.json"));
    const letters = (text) => text.replace(/[^a-z]/gi, "");
    let visited = 0;
    const visit = async ({ properties = {} }, above, depth) => {
      for (const [key, setting] of Object.entries(properties)) {
        const type = schema.definitions[(setting.allOf ?? setting.anyOf)?.[0].$ref?.split("/").at(-1)] ?? {};
        const line = `${above}${" ".repeat(depth)}${key}:`;
        const value = JSON.stringify(type.properties ? {} : (type.enum?.[0] ?? setting.default ?? null));
        const hover = await service.doHover(open(`${line} ${value}`), { line: depth, character: depth + 1 });
        assert.ok(letters(hover.contents.value).includes(letters(setting.description)), line + hover.contents.value);
        visited++;
        await visit(type, `${line}\n`, depth + 1);
      }
    };
    await visit(schema, "", 0);
    assert.ok(visited > 400);
  });
});
