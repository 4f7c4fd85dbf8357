// JSON values and JSON pointers, such as `/storage/size`.
import type { Json, ValueSource } from "../engine/types.ts";

export type JsonObject = { [key: string]: Json };

export const isObject = (value: unknown): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const objectOf = (value: Json | undefined): JsonObject => (isObject(value) ? value : {});

/** Whether a value is absent, null, or a text, list or mapping with nothing in it. */
export const isEmptyValue = (value: Json | undefined): boolean => (value ?? "") === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);

const escape = (key: string): string => key.replaceAll("~", "~0").replaceAll("/", "~1");
const unescape = (key: string): string => key.replaceAll("~1", "/").replaceAll("~0", "~");

export const pointer = (keys: readonly (string | number)[]): string => keys.map((key) => `/${escape(String(key))}`).join("");

const parsed = new Map<string, readonly string[]>();
/** Returns the keys of a pointer. They are cached, because the form reads hundreds of pointers at every keystroke. */
export function keysOf(path: string): readonly string[] {
  let keys = parsed.get(path);
  if (keys === undefined) {
    keys = path === "" ? [] : path.slice(1).split("/").map(unescape);
    parsed.set(path, keys);
  }
  return keys;
}

/** Writes a pointer as the engine's messages do: `storage.size`, `tolerations[0].key`, `labels["example.com/team"]`. */
export const dotted = (path: string): string =>
  keysOf(path)
    .map((key, index) => {
      if (/^\d+$/.test(key)) return `[${key}]`;
      if (/^$|[./ "[=]/.test(key)) return `[${JSON.stringify(key)}]`;
      return index === 0 ? key : `.${key}`;
    })
    .join("");

/** Returns the pointer to the object or list that contains a value. */
export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/"));

/** Returns the pointers on the way to a value: `/a` and `/a/b` for `/a/b`. */
export const pathsTo = (path: string): string[] => keysOf(path).map((_, index, keys) => pointer(keys.slice(0, index + 1)));

/** Whether `path` is `parent` or lies below it. */
export const isWithin = (path: string, parent: string): boolean => path === parent || path.startsWith(`${parent}/`);

/** Returns the value at a pointer, or undefined if there is none. */
export function valueAt(root: Json | undefined, path: string): Json | undefined {
  let value: Json | undefined = root;
  for (const key of keysOf(path)) {
    if (Array.isArray(value)) value = value[Number(key)];
    else if (isObject(value) && Object.hasOwn(value, key)) value = value[key];
    else return undefined;
  }
  return value;
}

/** Whether the values set a path, or set an object that contains it to null. */
export function isSet(values: Json | undefined, path: string): boolean {
  let value: Json | undefined = values;
  for (const key of keysOf(path)) {
    if (value === null) return true;
    value = isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  }
  return value !== undefined;
}

/** The index of a list entry, or the key of a map entry. */
export type EntryKey = number | string;

export interface Edit {
  readonly path: string;
  /** The new value; undefined removes the setting. */
  readonly value: Json | undefined;
  /** Moves the entry with this key of the same list or map to `path`. */
  readonly from?: EntryKey | undefined;
  /** Where `value` is written. The engine copies that text, so the value keeps its spelling and its findings. */
  readonly source?: ValueSource;
  /** Edits with the same name are undone together. */
  readonly undoStep?: string;
}

/** Applies an edit to values. The engine makes the same edit in the text; this shows it before the engine has answered. */
export const applyEdit = (values: Json | undefined, edit: Edit): Json | undefined => applyBelow(values, keysOf(edit.path), edit);

function applyBelow(parent: Json | undefined, [key, ...rest]: readonly string[], edit: Edit): Json | undefined {
  if (key === undefined) return edit.value;
  const { from } = edit;
  const isMove = from !== undefined && rest.length === 0;
  if (Array.isArray(parent)) {
    const index = Number(key);
    if (isMove) {
      const others = parent.toSpliced(Number(from), 1);
      return others.toSpliced(index, 0, ...parent.slice(Number(from), Number(from) + 1));
    }
    const entry = applyBelow(parent[index], rest, edit);
    return parent.toSpliced(index, 1, ...(entry === undefined ? [] : [entry]));
  }
  const entries = Object.entries(objectOf(parent));
  if (isMove) return Object.fromEntries(entries.map(([name, value]) => [name === from ? key : name, value]));
  const value = applyBelow(valueAt(parent, pointer([key])), rest, edit);
  return Object.fromEntries(value === undefined ? entries.filter(([name]) => name !== key) : [...entries, [key, value]]);
}

const MISSING = Symbol();

/** Returns the new value, but reuses equal parts of the old one, so that signals that depend on these parts don't change. */
export function reuse<T>(old: T, fresh: T): T {
  if (Object.is(old, fresh) || typeof old !== "object" || typeof fresh !== "object") return fresh;
  if (old === null || fresh === null || Array.isArray(old) !== Array.isArray(fresh)) return fresh;
  const before = old as Record<string, unknown>;
  const after = fresh as Record<string, unknown>;
  const names = Object.keys(after);
  let isSame = names.length === Object.keys(before).length;
  for (const name of names) {
    const known = Object.hasOwn(before, name) ? before[name] : MISSING;
    if (known === after[name]) continue;
    after[name] = reuse(known, after[name]);
    isSame &&= known === after[name];
  }
  return isSame ? old : fresh;
}

/** Whether two values are equal, whatever the order of their keys. */
export function isEqual(one: Json | undefined, other: Json | undefined): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return one === other;
  const keys = Object.keys(one);
  const isSameAt = (key: string): boolean => isEqual(valueAt(one, pointer([key])), valueAt(other, pointer([key])));
  return Array.isArray(one) === Array.isArray(other) && keys.length === Object.keys(other).length && keys.every(isSameAt);
}

/** Whether a value has an integer that JavaScript has rounded, such as an ID of 64 bits. */
export function hasRoundedNumber(value: Json | undefined): boolean {
  if (typeof value === "number") return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === "object" && value !== null && Object.values(value).some(hasRoundedNumber);
}

/** Returns the pointers and the values of all that contain no others. Unless `entersLists`, a list is one value. */
export function leafValues(value: Json | undefined, path: string, entersLists: boolean): [path: string, value: Json][] {
  if (value === undefined) return [];
  if (typeof value !== "object" || value === null || isEmptyValue(value) || (Array.isArray(value) && !entersLists)) return [[path, value]];
  return Object.entries(value).flatMap(([key, child]) => leafValues(child, path + pointer([key]), entersLists));
}

export const isText = (value: unknown): value is string => typeof value === "string";
export const areTexts = (value: unknown): value is string[] => Array.isArray(value) && value.every(isText);
