// The examples and golden cases, and the page's engine in Node.js.
import { existsSync, readdirSync, readFileSync } from "node:fs";

const at = (path) => new URL(`../../${path}`, import.meta.url);
const RELEASE = { name: "rqdb", namespace: "default" };

const examples = readdirSync(at("chart/examples")).map((file) => ({
  name: `examples/${file}`,
  text: readFileSync(at(`chart/examples/${file}`), "utf8"),
  release: RELEASE,
}));
const golden = readdirSync(at("tests/fixtures/golden")).map((name) => {
  const release = at(`tests/fixtures/golden/${name}/release.json`);
  return {
    name,
    text: readFileSync(at(`tests/fixtures/golden/${name}/values.yaml`), "utf8"),
    release: existsSync(release) ? JSON.parse(readFileSync(release, "utf8")) : RELEASE,
  };
});
export const CASES = [...examples, ...golden];

/** Loads the engine. It must have been built: `cargo xtask web`. */
export async function load() {
  const engine = await import(at("web/src/engine/wasm/engine.js"));
  engine.initSync({ module: readFileSync(at("web/src/engine/wasm/engine_bg.wasm")) });
  return engine;
}
