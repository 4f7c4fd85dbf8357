import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { defineConfig, minifySync, type Plugin } from "vite";
import { developEngine } from "./develop.ts";

/** Writes the service worker with the list of files to keep, and a version that changes with their content. */
function offline(): Plugin {
  return {
    name: "offline",
    apply: "build",
    // After all other plugins, because the version also depends on index.html.
    generateBundle: {
      order: "post",
      handler(_options, bundle) {
        const own = new URL("public/", import.meta.url);
        const kept = readdirSync(own).toSorted();
        const files = [...Object.keys(bundle).filter((name) => name !== "index.html"), ...kept];
        const hash = createHash("sha256");
        for (const name of Object.keys(bundle).toSorted()) {
          const file = bundle[name];
          if (file === undefined) continue;
          hash.update(name).update(file.type === "chunk" ? file.code : file.source);
        }
        for (const name of kept) hash.update(name).update(readFileSync(new URL(name, own)));
        const source = readFileSync(new URL("src/offline/sw.js", import.meta.url), "utf8");
        const version = hash.update(source).digest("hex").slice(0, 16);
        const list = JSON.stringify(["./", ...files]);
        this.emitFile({
          type: "asset",
          fileName: "sw.js",
          source: minifySync("sw.js", `const VERSION = "${version}";\nconst FILES = ${list};\n${source}`).code,
        });
      },
    },
  };
}

export default defineConfig({
  // A relative path, so that the folder can be served under any path.
  base: "./",
  plugins: [offline(), developEngine()],
  build: {
    target: "es2022",
    // The content security policy forbids inline files.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  worker: { format: "es" },
});
