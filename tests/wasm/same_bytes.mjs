// Compares the page's engine with the program: findings, manifests, files and archives must be the same for each example and golden case.
// Usage: node same_bytes.mjs RQCHART. The engine must have been built: `cargo xtask web`.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CASES, load } from "./cases.mjs";

const rqchart = process.argv[2];
const engine = await load();

const folder = mkdtempSync(join(tmpdir(), "rqchart-"));
let differences = 0;
const compare = (name, wasm, program) => {
  if (Buffer.from(wasm).equals(Buffer.from(program))) return;
  differences += 1;
  writeFileSync(join(tmpdir(), "wasm.out"), wasm);
  writeFileSync(join(tmpdir(), "program.out"), program);
  console.log(`${name}: ${wasm.length} bytes from the engine differ from ${program.length} bytes of the program; see ${tmpdir()}/*.out`);
};

for (const { name, text, release } of CASES) {
  const values = join(folder, "values.yaml");
  writeFileSync(values, text);
  const flags = [release.name, "--namespace", release.namespace, "--values", values];
  if (release.kubeVersion !== undefined) flags.push("--kube-version", release.kubeVersion);
  for (const version of release.apiVersions ?? []) flags.push("--api-versions", version);
  const request = JSON.stringify({ release, text });

  const { findings } = JSON.parse(engine.preview(request));
  const linted = spawnSync(rqchart, ["lint", "--output", "json", ...flags], { maxBuffer: 1 << 28 }).stdout;
  const fields = (finding) => [finding.code, finding.severity, finding.path, finding.message, finding.hint ?? null];
  const placed = (list, place) => JSON.stringify(list.map((finding) => [...fields(finding), ...place(finding)]));
  compare(
    `${name}: findings`,
    placed(findings, ({ line, column, length }) => [line ?? null, column ?? null, length ?? null]),
    placed(JSON.parse(linted).diagnostics, ({ location }) => [location?.line ?? null, location?.column ?? null, location?.length ?? null]),
  );

  const rendered = spawnSync(rqchart, ["template", ...flags], { maxBuffer: 1 << 28 });
  const { error, stream, files } = JSON.parse(engine.manifests(request));
  if (error !== undefined) {
    // The values are invalid, so the program must fail without output.
    compare(`${name}: ${error}`, "1 ", `${rendered.status} ${rendered.stdout}`);
    continue;
  }
  compare(name, stream, rendered.stdout);
  const outputDir = mkdtempSync(join(folder, "files-"));
  spawnSync(rqchart, ["template", ...flags, "--output-dir", outputDir]);
  const written = readdirSync(outputDir, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  compare(`${name}: number of files`, String(files.length), String(written.length + 1));
  for (const file of files) compare(`${name}: ${file.path}`, file.text, readFileSync(file.path === "values.yaml" ? values : join(outputDir, file.path)));
  execFileSync(rqchart, ["package", "--values", values, "--destination", folder]);
  const archive = readdirSync(folder).find((file) => file.endsWith(".tgz"));
  compare(`${name}: the archive`, engine.pack(JSON.stringify({ text })), readFileSync(join(folder, archive)));
}
rmSync(folder, { recursive: true });
console.log(`${CASES.length} cases, ${differences} differences`);
process.exit(differences === 0 ? 0 : 1);
