// The values that tell the type of a chart's own value: its defaults, the examples in its comments, and what all charts have under such a key.
import type { Json } from "../../engine/types.ts";
import type { CommentedKey } from "../../state/commented-keys.ts";
import { applyEdit, isEmptyValue, isObject, objectOf, valueAt } from "../../state/json.ts";

/** This many entries of a list tell the type of its entries. */
const MAX_SAMPLES = 50;

/** Keys of environment variables. */
export const ENV = /(^env|Env|^environment|Environment)(s|Vars?|Variables)?(Raw|Extra)?$|^(extraVars|variables)$/;
const RESOURCES = /^resources$|Resources$/;
/** Keys of lists of texts. */
const TEXT_LIST = /(args|arguments|flags|command|hosts|names|domains|ranges|ips|cidrs|modes|origins|urls|scopes)$/i;

/** The key `-` is each entry of a list, and `*` each value of a map. */
function childrenAt(parent: Json, key: string): Json[] {
  if (Array.isArray(parent)) return key === "-" ? parent : [];
  if (isObject(parent) && Object.hasOwn(parent, key)) return [parent[key] ?? null];
  return key === "*" ? Object.values(objectOf(parent)) : [];
}

const below = (parents: readonly Json[], key: string): Json[] => parents.flatMap((parent) => childrenAt(parent, key)).slice(0, MAX_SAMPLES).filter((value) => value !== null);

/** Returns the examples for a key. Kubernetes decides the form of some, so these get its example. */
function examplesFor(key: string, defaults: readonly Json[], commented: Json[]): Json[] {
  const all = [...defaults, ...commented];
  if (RESOURCES.test(key) && all.every((one) => isObject(one) && valueAt(one, "/requests/storage") === undefined)) {
    return [{ requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "1", memory: "512Mi" } }];
  }
  if (!all.every(Array.isArray)) return commented;
  const areVariables = all.flat().every((entry) => isObject(entry) && "name" in entry && Object.keys(entry).every((name) => /^(name|value|valueFrom)$/.test(name)));
  if (ENV.test(key) && areVariables && (all.length > 0 || key !== "environment")) return [[{ name: "", value: "" }]];
  return TEXT_LIST.test(key) && all.length > 0 && all.every(isEmptyValue) ? [[""]] : commented;
}

export interface Samples {
  defaults: Json[];
  examples: Json[];
}

function step(parents: Samples, key: string): Samples {
  const defaults = below(parents.defaults, key);
  return { defaults, examples: examplesFor(key, defaults, below(parents.examples, key)) };
}

/** Returns a function that finds the samples at some keys. */
export function samplesOf(values: Json, commented: readonly CommentedKey[]): (keys: readonly string[]) => Samples {
  let examples: Json = {};
  for (const { path, value } of commented) {
    const known = valueAt(examples, path);
    if (isEmptyValue(known) || isObject(known)) examples = applyEdit(examples, { path, value: isObject(known) ? { ...objectOf(value), ...known } : value }) ?? {};
  }
  return (keys) => keys.reduce(step, { defaults: [values], examples: [examples] });
}
