// Finds the keys and lists that a chart's values.yaml has only as comments, such as `# className: nginx`.
import type { Json, OwnChart } from "../engine/types.ts";
import { isEmptyValue, isObject, pointer, valueAt } from "./json.ts";
import { parseLines } from "./yaml.ts";

export interface CommentedKey {
  path: string;
  /** The example. */
  value: Json;
  /** The comments above it. */
  above: string[];
}

/** A line of a comment without its `#`, and the column that it would have. */
interface Line {
  text: string;
  column: number;
}
interface Key {
  path: string;
  column: number;
}

const MAX_KEYS = 1000;
/** Words that begin a remark. */
const REMARK = /^(refs?|notes?|see|examples?|e\.?g\.?|default|todo|fixme|warning|important|https?|docs|source):/i;
/** Words with a colon that end a sentence or are a heading. */
const HEADING = /^(follows|following|below|like|this|these|here|are|is|of|or|and|as|use|usage|options|values|possible|available|allowed|valid|supported|required|optional):$/;
const KEY = /^["']?([a-z][\w./-]*|[A-Z][A-Z\d_]+)["']?:(?: +(.*))?$/;
const NAME = /^[a-z]\w*$/;
/** An entry of a list, unlike a point in a description. */
const ENTRY = /^- +(["'[{].*|\S+( +#.*)?|[\w.-]+: .*)$/;
const KUBERNETES_MAPPING = /(resources|securityContext|behavior|strategy|affinity|lifecycle|dnsConfig)$/i;

const indentOf = (line: string): number => line.length - line.trimStart().length;
const isItem = ({ text }: Line): boolean => text.startsWith("- ");

function uncomment(line: string | undefined): Line | null {
  const [, before, spaces = "", text = ""] = /^( *)#+ ?( *)(.*)$/.exec(line ?? "") ?? [];
  return before === undefined ? null : { text: text.trimEnd(), column: before.length + spaces.length };
}

/** Returns the key of a line and the text of its value. Null for a sentence. */
function readKey({ text }: Line): { key: string; value: string } | null {
  const [, key, rest = ""] = KEY.exec(text) ?? [];
  const value = rest.replace(/(^| )#.*/, "").trim();
  return key === undefined || REMARK.test(text) || (value.includes(" ") && !/^["'[{<]/.test(value)) ? null : { key, value };
}

/** Returns the lines of YAML that belong to the one at `start`, without the sentences between them, and where they end. */
function readBlock(lines: readonly string[], start: number, first: Line): { yaml: string[]; end: number } {
  const yaml = [first.text];
  let end = start + 1;
  if (!isItem(first) && readKey(first)?.value !== "") return { yaml, end: skipText(lines, end, first, yaml, first.column) };
  for (let at = end, line = uncomment(lines[at]); line !== null; line = uncomment(lines[at])) {
    at += 1;
    if (!isItem(line) && (!KEY.test(line.text) || REMARK.test(line.text) || (line.column <= first.column && readKey(line) === null))) continue;
    if (line.column < first.column || (line.column === first.column && !isItem(line))) break;
    yaml.push(" ".repeat(line.column - first.column) + line.text);
    end = at = skipText(lines, at, line, yaml, first.column);
  }
  return { yaml, end };
}

/** Adds the lines of a block scalar that `owner` begins. Returns where they end. */
function skipText(lines: readonly string[], start: number, owner: Line, yaml: string[], margin: number): number {
  let at = start;
  if (!/[|>][-+]?$/.test(owner.text)) return at;
  for (let line = uncomment(lines[at]); line !== null && line.column > owner.column; line = uncomment(lines[(at += 1)])) {
    yaml.push(" ".repeat(line.column - margin) + line.text);
  }
  return at;
}

/** Returns the path that a commented line would set. `parents` are the last key and the keys that contain it. */
function pathOf(line: Line, isDirectlyBelow: boolean, parents: readonly Key[], values: Json): string | null {
  const last = parents.at(-1);
  if (last === undefined) return null;
  const lastValue = valueAt(values, last.path);
  const isBelowEmpty = isDirectlyBelow && isEmptyValue(lastValue) && lastValue !== "" && line.column >= last.column;
  if (isItem(line)) return isBelowEmpty && !isObject(lastValue) && ENTRY.test(line.text) ? last.path : null;
  const { key } = readKey(line) ?? {};
  if (key === undefined) return null;
  // The examples for Kubernetes' own mappings often aren't indented.
  const isPart = !NAME.test(key) || (KUBERNETES_MAPPING.test(last.path) && !KUBERNETES_MAPPING.test(key));
  if (isBelowEmpty && !Array.isArray(lastValue) && isPart) return last.path + pointer([key]);
  // The comment is a part of a text or a list.
  if (line.column > last.column + 1 && !isEmptyValue(lastValue) && !isObject(lastValue)) return null;
  const parent = parents.findLast(({ path, column }) => column < line.column && isObject(valueAt(values, path) ?? {}));
  return parent === undefined || !/^[a-z][\w-]*$|^[A-Z\d]+_/.test(key) ? null : parent.path + pointer([key]);
}

/** Whether a word with a colon introduces the next line of a comment, and isn't a key without a value. */
const isHeading = (line: Line, next: Line | null): boolean =>
  HEADING.test(line.text) || (/^[a-z]+:$/.test(line.text) && next !== null && next.text !== "" && (next.column > line.column || /^[-*] /.test(next.text)));

interface Block extends Omit<CommentedKey, "value"> {
  yaml: string[];
}

function findBlocks({ text, comments, values }: OwnChart): Block[] {
  const lines = text.split(/\r?\n/);
  const paths = new Map(comments.map(({ line, path }) => [line, path]));
  const blocks: Block[] = [];
  let [parents, above] = [[] as Key[], [] as string[]];
  let [isSchema, isDirectlyBelow] = [false, false];
  for (let at = 0; at < lines.length && blocks.length < MAX_KEYS; at += 1) {
    const [source = "", ownPath, line] = [lines[at], paths.get(at), uncomment(lines[at])];
    if (ownPath !== undefined) parents = [...parents.filter(({ column }) => column < indentOf(source)), { path: ownPath, column: indentOf(source) }];
    isDirectlyBelow = ownPath !== undefined || (isDirectlyBelow && line !== null);
    // helm-schema reads the lines between two of these.
    isSchema = line !== null && isSchema !== (line.text === "@schema");
    const path = line === null || isSchema ? null : pathOf(line, isDirectlyBelow, parents, values);
    if (line === null || (path === null && !(isItem(line) && ENTRY.test(line.text)))) {
      above = line === null ? [] : [...above.slice(-20), source.trim()];
      continue;
    }
    const { yaml, end } = readBlock(lines, at, line);
    if (path !== null && (yaml.length > 1 || !isHeading(line, uncomment(lines[at + 1])))) blocks.push({ path, yaml, above });
    [at, above] = [end - 1, []];
  }
  return blocks;
}

async function parseBlock({ yaml, ...key }: Block): Promise<CommentedKey> {
  const { value: example } = await parseLines(yaml);
  return { ...key, value: isObject(example) ? (Object.values(example)[0] ?? null) : example };
}

export const readCommentedKeys = async (chart: OwnChart): Promise<CommentedKey[]> => Promise.all(findBlocks(chart).map(parseBlock));
