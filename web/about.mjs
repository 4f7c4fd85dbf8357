// Asks the built engine for the facts that the page shows before its engine runs. `cargo xtask web` runs it.
import { readFileSync, writeFileSync } from "node:fs";
import { about, initSync } from "./src/engine/wasm/engine.js";

initSync({ module: readFileSync(new URL("src/engine/wasm/engine_bg.wasm", import.meta.url)) });
writeFileSync(new URL("src/engine/about.json", import.meta.url), about());
