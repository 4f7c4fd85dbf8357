// Returns another value for a setting, with which the quick start tries whether that setting has an effect.
import type { Json } from "../engine/types.ts";
import { isHostKey } from "../form/own/names.ts";
import type { ValueType } from "../form/schema.ts";
import { objectOf } from "../state/json.ts";
import { similarText } from "../state/trials.ts";

export const TRIED_HOST = "tried.test";

function otherText(key: string, text: string): string {
  if (isHostKey(key)) return (/^https?:\/\//.exec(text)?.[0] ?? "") + TRIED_HOST;
  if (text === "") return /^paths?$/.test(key) ? "/" : "tried";
  return similarText(text);
}

/** `key` is that of the setting, also for the entries of its list. */
export function variant(type: ValueType, key: string, value: Json | undefined): Json {
  const { kind, item, options, children, maximum } = type;
  if (kind === "boolean") return value !== true;
  if (kind === "enum") return options.find(({ json }) => json !== value)?.json ?? null;
  if (kind === "integer" || typeof value === "number") return typeof value !== "number" ? 1 : value + (value + 1 > maximum ? -1 : 1);
  if (kind === "list" && item !== undefined) return Array.isArray(value) ? [variant(item, key, value[0]), ...value] : [variant(item, key, undefined)];
  if (kind === "map" && item !== undefined) return { ...objectOf(value), TRIED: variant(item, "", undefined) };
  if (kind !== "object") return otherText(key, typeof value === "string" ? value : "");
  const entry = objectOf(value);
  const changed = children.filter((child) => isHostKey(child.key) || (child.key === "name" && isHostKey(key)) || (child.required && !(child.key in entry)));
  const variantOf = (child: (typeof children)[number]): Json => variant(child, child.key === "name" ? key : child.key, entry[child.key]);
  return { ...entry, ...Object.fromEntries(changed.map((child) => [child.key, variantOf(child)])) };
}
