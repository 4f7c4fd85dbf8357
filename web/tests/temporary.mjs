// Folders for the files of tests. They are removed when the process exits.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const root = mkdtempSync(join(tmpdir(), "rqchart-page-"));
process.on("exit", () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }));

/** Creates an empty folder, and returns its path. */
export const temporaryFolder = () => mkdtempSync(join(root, "folder-"));
