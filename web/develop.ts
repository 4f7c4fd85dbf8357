// The page's development server builds the engine when it starts and whenever the engine's sources change, and then reloads the page.
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import type { Plugin, ViteDevServer } from "vite";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const SOURCES = ["crates/schema/src", "crates/core/src", "crates/yaml/src", "crates/native/src", "crates/wasm/src", "chart", "Cargo.toml", "Cargo.lock"].map((path) => ROOT + path);

/** Builds the engine. Prints messages of the compiler, and returns them if it fails. */
async function build(): Promise<string | null> {
  const cargo = spawn("cargo", ["xtask", "dev", "engine"], {
    cwd: ROOT,
    env: { CARGO_TERM_COLOR: "always", ...process.env },
    stdio: ["ignore", "inherit", "pipe"],
  });
  let messages = "";
  cargo.stderr.on("data", (chunk) => {
    process.stderr.write(chunk);
    messages += chunk;
  });
  return new Promise((resolve) => {
    cargo.on("error", ({ message }) => resolve(message));
    cargo.on("close", (code) => resolve(code === 0 ? null : stripVTControlCharacters(messages)));
  });
}

/** Returns a function that builds the engine and tells the page. Calls during a build lead to one more build after it. */
function builder({ config, environments, ws }: ViteDevServer): () => Promise<void> {
  let isBuilding = false;
  let isOutdated = false;
  return async () => {
    isOutdated = true;
    if (isBuilding) return;
    isBuilding = true;
    while (isOutdated) {
      isOutdated = false;
      config.logger.info("building the engine…", { timestamp: true });
      const message = await build();
      if (message === null) {
        config.logger.info("the engine is up to date", { timestamp: true });
        environments.client.moduleGraph.invalidateAll();
        ws.send({ type: "full-reload" });
      } else ws.send({ type: "error", err: { message, stack: "" } });
    }
    isBuilding = false;
  };
}

export function developEngine(): Plugin {
  return {
    name: "develop-engine",
    apply: "serve",
    // The server reloads the page once all files of the engine are there, not for each of them.
    config: () => ({ server: { watch: { ignored: ["**/src/engine/wasm/**", "**/src/engine/about.json"] } } }),
    async configureServer(server) {
      const update = builder(server);
      server.watcher.add(SOURCES);
      server.watcher.on("all", (_event, path) => {
        if (SOURCES.some((source) => path.startsWith(source))) void update();
      });
      // Without an engine the page can't be loaded, so the server waits for the first one.
      await update();
    },
    // In development, Vite adds styles as inline elements.
    transformIndexHtml: (html) => html.replace("style-src 'self'", "style-src 'self' 'unsafe-inline'"),
  };
}
