// Checks the sizes of the page's downloads, compressed with brotli, against budgets in kB. Usage: node sizes.mjs
// The engine must have been built: `cargo xtask web`. The page's own files are checked if they were built too.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { brotliCompressSync, constants } from "node:zlib";

const root = new URL("../../", import.meta.url);
const page = new URL("web/dist/", root);
const compressedSize = (file) => {
  const bytes = readFileSync(file);
  const params = { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length };
  return brotliCompressSync(bytes, { params }).length;
};
const sum = (files) => files.reduce((total, file) => total + compressedSize(file), 0);

const wasm = (part) => compressedSize(new URL(`web/src/engine/wasm/${part}_bg.wasm`, root));
const rows = [["the engine's three wasm files", wasm("engine") + wasm("ahead") + wasm("archives"), 1100]];
if (existsSync(new URL("index.html", page))) {
  const names = readdirSync(page, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !/\.(wasm|map)$/.test(entry.name))
    .map((entry) => new URL(`file://${entry.parentPath}/${entry.name}`));
  const html = readFileSync(new URL("index.html", page), "utf8");
  const isAbout = (file) => /\/about-[^/]+\.json$/.test(file.pathname);
  const isFirst = (file) => !isAbout(file) && (file.pathname.endsWith("/index.html") || html.includes(file.pathname.split("/").pop()));
  rows.push(["first view of the page", sum(names.filter(isFirst)), 40]);
  rows.push(["about.json (shown before the engine runs)", sum(names.filter(isAbout)), 40]);
  rows.push(["files that are loaded later", sum(names.filter((file) => !isFirst(file) && !isAbout(file))), 140]);
}
const over = rows.filter(([, bytes, budget]) => bytes > budget * 1000);
for (const row of rows) {
  const [name, bytes, budget] = row;
  console.log(`${name}: ${(bytes / 1000).toFixed(1)} kB of ${budget}${over.includes(row) ? ", TOO LARGE" : ""}`);
}
process.exit(over.length === 0 ? 0 : 1);
