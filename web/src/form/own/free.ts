// The types of values whose structure only they tell, such as YAML that the user has pasted.
import type { Json } from "../../engine/types.ts";
import { isObject, pointer, valueAt } from "../../state/json.ts";
import { parseLines } from "../../state/yaml.ts";
import { type Setting, titleOf, type ValueType } from "../schema.ts";

/** Returns the type of something in a value. It is a text until its own value says otherwise. */
const partOf = (type: ValueType): ValueType => ({
  ...type,
  kind: "text",
  default: undefined,
  emptied: undefined,
  example: undefined,
  description: "",
  children: [],
  item: undefined,
  nullable: false,
  isFree: true,
  isGuessed: true,
  isOpen: false,
  takesBooleans: true,
  takesNumbers: true,
});

/** Returns the type whose editor can show a value. */
export function typeFor(type: ValueType, value: Json | undefined): ValueType {
  if (!type.isFree) return type;
  const shown = value ?? type.default ?? (type.kind === "any" ? type.blank : "");
  if (typeof shown === "object" && shown !== null) return { ...type, kind: Array.isArray(shown) ? "list" : "map", item: partOf(type) };
  // A number in quotes stays a text.
  const isQuoted = typeof shown === "string" && /^(-?\d+|true|false)$/.test(shown);
  return { ...type, kind: "text", ...(isQuoted && { takesNumbers: false, takesBooleans: false }) };
}

/** Returns a new entry for a list, with the keys of an entry that it has. */
export const entryLike = (entry: Json): Json =>
  isObject(entry) ? Object.fromEntries(Object.entries(entry).map(([key, value]) => [key, entryLike(value)])) : Array.isArray(entry) ? [] : "";

/** Returns the setting for a key that the user's values add to a mapping. */
export function addedSetting(parent: Setting, key: string, isSecret: boolean): Setting {
  const title = titleOf(key);
  return { ...parent, ...partOf(parent), isSecret, key, path: parent.path + pointer([key]), title, name: `${parent.name} › ${title}`, required: false };
}

export const looksLikeYaml = (text: string): boolean => /^\s*(- |[[{]|["']?[\w./-]+["']?:(\s|$))/.test(text.replace(/^\s*(#.*|---)\r?\n/gm, ""));

/** Returns the list or mapping in a text, which may begin with the key that it is for. The value is null if it has none. */
export async function parseCollection(text: string, key: string): ReturnType<typeof parseLines> {
  const { value: whole, source } = await parseLines(text.split(/\r?\n/).filter((line) => line !== "---"));
  const below = isObject(whole) && Object.keys(whole).join() === key ? pointer([key]) : "";
  const value = valueAt(whole, below);
  return { value: typeof value === "object" ? value : null, source: { ...source, path: source.path + below } };
}
