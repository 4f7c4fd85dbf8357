// Checks that the page's engine, compressed with brotli, is within its budget. Usage: node sizes.mjs
// The engine must have been built: `cargo xtask web`.
import { readFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";

const BUDGET_KB = 1100;

const size = brotliCompressSync(readFileSync(new URL("../../web/src/engine/wasm/engine_bg.wasm", import.meta.url))).length / 1000;
console.log(`the engine with brotli: ${size.toFixed(1)} kB of ${BUDGET_KB}`);
process.exit(size <= BUDGET_KB ? 0 : 1);
