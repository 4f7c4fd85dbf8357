// Adds to the schema of a chart what only its values.yaml says: keys, their order, types and descriptions. Only the form uses the result.
import type { Json, KeyComments, OwnChart } from "../../engine/types.ts";
import { isObject, type JsonObject, objectOf, pointer } from "../../state/json.ts";
import { isSecretName } from "../secrets.ts";
import { descriptionIn, isSentence, plainText } from "./descriptions.ts";

/** The keyword for a type that no schema demands. */
export const GUESSED = "x-guessed";

/** This many entries of a list tell the type of its entries. */
const MAX_SAMPLES = 50;
/** Keys of Kubernetes' maps of texts. */
const TEXT_MAP = /(labels|annotations|nodeSelector)$/i;
/** Keys whose default `""` stands for a number that isn't set. */
const NUMBER = /^(port|replicas)$|(Port|Replicas|Count|Seconds|Percentage|[aA]vailable)$/;
/** Keys of texts that can look like numbers. */
const VERSION = /(tag|version)$/i;

/** The key `-` is each entry of a list, and `*` each value of a map. */
function childrenAt(parent: Json, key: string): Json[] {
  if (Array.isArray(parent)) return key === "-" ? parent : [];
  if (isObject(parent) && Object.hasOwn(parent, key)) return [parent[key] ?? null];
  return key === "*" ? Object.values(objectOf(parent)) : [];
}

/** Returns the defaults at some keys. */
function samplesAt(values: Json, keys: readonly string[]): Json[] {
  return keys.reduce((parents, key) => parents.flatMap((parent) => childrenAt(parent, key)).slice(0, MAX_SAMPLES), [values]).filter((value) => value !== null);
}

const typeOf = (value: Json): string => (Array.isArray(value) ? "array" : typeof value);

function guessTypes(key: string, samples: readonly Json[]): string[] {
  const types = [...new Set(samples.map(typeOf))];
  if (types.length === 0 && TEXT_MAP.test(key)) return ["object"];
  if (types.length === 0) return VERSION.test(key) || isSecretName(key) ? ["string"] : ["string", "number", "boolean"];
  return NUMBER.test(key) && samples.every((sample) => sample === "") ? ["string", "number"] : types;
}

function completeList(schema: JsonObject, samples: readonly Json[], comments: KeyComments | undefined): JsonObject {
  if ("items" in schema) return {};
  if (samples.flat().length > 0) return { items: {} };
  // An example below the key, such as `# - shop.example.com`.
  return /^#+ *- +["']?[a-z*-]\S*[^\s:]$/i.test(comments?.below ?? "") ? { items: { type: "string" } } : {};
}

function completeObject(schema: JsonObject, samples: readonly JsonObject[], path: readonly string[]): JsonObject {
  const declared = objectOf(schema["properties"]);
  const others = objectOf(schema["additionalProperties"]);
  if (Object.keys(declared).length === 0) {
    if (Object.keys(others).length > 0 || "patternProperties" in schema) return {};
    const hasOnlyTexts = samples.flatMap(Object.values).every((value) => typeof value === "string");
    if (TEXT_MAP.test(path.at(-1) ?? "") && hasOnlyTexts) return { additionalProperties: { type: "string" } };
  }
  const keys = [...new Set(samples.flatMap(Object.keys))];
  // An entry of a list has no defaults, and templates expect the keys that all of its samples have.
  const usual = path.includes("-") && !("properties" in schema) ? keys.filter((key) => samples.every((sample) => Object.hasOwn(sample, key))) : [];
  return {
    properties: { ...Object.fromEntries(keys.map((key) => [key, others])), ...declared },
    required: schema["required"] ?? usual,
    additionalProperties: schema["additionalProperties"] !== false,
  };
}

function describe({ description, title }: JsonObject, comments: KeyComments | undefined): string {
  const sentences = [typeof title === "string" && isSentence(title) && title, description].filter((text) => typeof text === "string");
  return sentences.join("\n") || (comments === undefined ? "" : descriptionIn(comments));
}

/** Completes the schema at a path, but not those of its children. */
export type Completion = (schema: JsonObject, path: readonly string[]) => JsonObject;

export function completionFor(chart: OwnChart): Completion {
  const allComments = new Map(chart.comments.map((comments) => [comments.path, comments]));
  return (schema, path) => {
    const key = path.at(-1) ?? "";
    const samples = samplesAt(chart.values, path);
    // The schema's default isn't merged with the values, so a field for one of its keys would remove the others.
    const isIndivisible = path.length > 1 && samples.length === 0 && Object.keys(objectOf(schema["default"])).length > 0;
    if (samples.length === 0 && schema["default"] !== undefined && schema["default"] !== null) samples.push(schema["default"]);
    const comments = allComments.get(pointer(path));
    const isMapping = path.length === 1 || ["properties", "additionalProperties", "patternProperties"].some((keyword) => keyword in schema);
    const declared = schema["type"] ?? (isMapping ? "object" : "items" in schema ? "array" : undefined);
    const types = declared === undefined ? guessTypes(key, samples) : [declared].flat();
    return {
      ...schema,
      type: types,
      [GUESSED]: declared === undefined,
      description: plainText(describe(schema, comments)),
      writeOnly: schema["writeOnly"] ?? (types.includes("string") && isSecretName(path.slice(1).join("."))),
      ...(types.includes("array") && completeList(schema, samples, comments)),
      ...(types.includes("object") && completeObject(schema, samples.filter(isObject), path)),
      ...(isIndivisible && { properties: {} }),
    };
  };
}
