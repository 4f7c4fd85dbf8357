// Prints the size of the page's engine with brotli, and fails if it is over its budget. Usage: node sizes.mjs
// The engine must have been built: `cargo xtask web`.
import { readFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";

const BUDGET_KB = 2150;

const size = brotliCompressSync(readFileSync(new URL("../../web/src/engine/wasm/engine_bg.wasm", import.meta.url))).length / 1000;
const verdict = size <= BUDGET_KB ? "within" : "OVER";
console.log(`the engine with brotli: ${size.toFixed(1)} kB, ${verdict} the budget of ${BUDGET_KB}`);
process.exit(size <= BUDGET_KB ? 0 : 1);
