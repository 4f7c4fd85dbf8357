// Prints the size of the page's engine with brotli, and fails if it has grown. Usage: node sizes.mjs
// The engine must have been built: `cargo xtask web`.
import { readFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";

const BUDGET_KB = 1550;
// With jsonschema and its regular expressions, the engine is over the budget (docs/limits.md).
const LIMIT_KB = 1580;

const size = brotliCompressSync(readFileSync(new URL("../../web/src/engine/wasm/engine_bg.wasm", import.meta.url))).length / 1000;
const verdict = size <= BUDGET_KB ? "within" : "OVER";
console.log(`the engine with brotli: ${size.toFixed(1)} kB, ${verdict} the budget of ${BUDGET_KB}; the limit is ${LIMIT_KB}`);
process.exit(size <= LIMIT_KB ? 0 : 1);
