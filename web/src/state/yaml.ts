// Reads pieces of YAML. Only the engine parses it.
import { ask } from "../engine/client.ts";
import type { Json } from "../engine/types.ts";
import { valueAt } from "./json.ts";

/** Returns the value of some lines, which needn't be a mapping. Null if they have a syntax error. */
export async function parseLines(lines: readonly string[]): Promise<Json> {
  const [parsed] = await ask("parse", `value:\n  ${lines.join("\n  ")}\n`);
  return valueAt(parsed, "/value") ?? null;
}

/** A checksum only says that another object has changed. */
export const isChecksumLine = (line: string): boolean => /^ *[^\s:]*checksum/.test(line);
