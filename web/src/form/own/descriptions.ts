// Makes plain descriptions of a chart's comments, and of the Markdown in its schema.
import type { KeyComments } from "../../engine/types.ts";

/** A key that is commented out has no comment beside it. */
export type Comments = Pick<KeyComments, "path" | "above"> & { beside?: string };

/** How helm-docs and Bitnami's readme generator begin the description of a key. Both can name its type. */
const MARKER = /^(--( +|$)(\(\S+\) +)?|@param +\S+ *(\[.*?\] *)?)/;
/** A line of YAML that is commented out. `ref:` begins a link. */
const YAML = /^( *- |(?!refs?:|note:)[a-z][\w./-]*:( \S*| ["'[{].*)?$| +\S+:( |$))/;

const withoutSigns = (line: string): string => line.replace(/^(#+ ?)+/, "").trimEnd();

/** Returns the lines that describe a key. Lines above it can also be an example for the key before it, or describe one that is commented out. */
function linesAbout(key: string, lines: readonly string[]): string[] {
  const marked = lines.findLastIndex((line) => MARKER.test(line));
  if (marked < 0 && !lines.some((line) => line.trim().startsWith(`${key}:`))) return lines.slice(lines.findLastIndex((line) => YAML.test(line)) + 1);
  const own = lines.slice(Math.max(marked, 0));
  const example = own.findIndex((line) => YAML.test(line));
  return example < 0 ? own : own.slice(0, example);
}

/** Returns the description in the comments of a key, as Markdown. */
export function descriptionIn({ path, above, beside = "" }: Comments): string {
  const key = path.slice(path.lastIndexOf("/") + 1);
  const isOtherParam = (line: string): boolean => line.startsWith("@param ") && !`.${line.split(" ")[1]}`.endsWith(`.${key}`);
  const text = above.map(withoutSigns).filter((line) => !isOtherParam(line)).join("\n");
  const lines = linesAbout(key, text.replace(/^@schema\n[^@]*^@schema$/gm, "").split("\n"));
  return lines.join("\n").trim() || withoutSigns(beside);
}

/** Longer descriptions are cut, which also limits the time for the patterns. */
const MAX_LENGTH = 2000;

/** Removes Markdown, except for the backticks around code. A line break stays only where a new thought begins. */
export function plainText(markdown: string): string {
  const text = markdown
    .slice(0, MAX_LENGTH)
    .replace(/<!--.*?(-->|$)|```.*?(```|$)/gs, "")
    .replace(/<\/?br ?\/?>/g, "\n")
    .replace(/\[+([^[\]]*)\]+\(([^()\s]*)\)/g, (_, title: string, url: string) => (url.startsWith("http") && url !== title ? `${title} (${url})` : title))
    .replace(/<(https?:[^\s<>]+)>/g, "$1")
    .replace(/(^|[\s(])(\*\*?|__?)([\w`][^*_\n]*)\2(?![\w*])/g, "$1$3");
  const lines = text.split("\n").map((line) => withoutSigns(line.trim()).replace(MARKER, "").replace(/^> /, ""));
  const sentences = lines.filter((line) => /[\p{L}\d]/u.test(line) && !/^@|^(e\.?g\.?|examples?):?$/i.test(line));
  return sentences.join("\n").replace(/\n(?!refs?:)(?=[a-z`(])/g, " ");
}

/** Whether a title is too long for a field. */
export const isSentence = (title: string): boolean => title.split(" ").length > 3;
