// Reads pieces of YAML. Only the engine parses it.
import { ask } from "../engine/client.ts";
import type { Json, ValueSource } from "../engine/types.ts";
import { valueAt } from "./json.ts";

/** Returns the value of some lines, which needn't be a mapping, and its text for an edit. The value is null if they have a syntax error. */
export async function parseLines(lines: readonly string[]): Promise<{ value: Json; source: ValueSource }> {
  const source = { text: `value:\n${lines.map((line) => (line === "" ? "\n" : `  ${line}\n`)).join("")}`, path: "/value" };
  const [parsed] = await ask("parse", source.text);
  return { value: valueAt(parsed, source.path) ?? null, source };
}

/** A checksum only says that another object has changed. */
export const isChecksumLine = (line: string): boolean => /^ *[^\s:]*checksum/.test(line);
