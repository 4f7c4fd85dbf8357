// Adds to the schema of a chart what only its values.yaml says: keys, their order, types and descriptions. Only the form uses the result.
import type { Json } from "../../engine/types.ts";
import type { LoadedChart } from "../../state/charts.ts";
import { isEmptyValue, isObject, type JsonObject, objectOf, pointer } from "../../state/json.ts";
import { isPrivateKey, isSecretName } from "../secrets.ts";
import { type Comments, descriptionIn, isSentence, plainText } from "./descriptions.ts";
import { ENV, type Samples, samplesOf } from "./samples.ts";

/** The keyword for a type that no schema demands. */
export const GUESSED = "x-guessed";
/** The keyword for a value of which nothing says the type. */
export const UNKNOWN = "x-unknown";
/** The keyword for a text that the chart's author has unmasked. */
export const PUBLIC = "x-public";

/** Keys of Kubernetes' maps of texts. */
const TEXT_MAP = /(labels|annotations|nodeSelector)$/i;
/** Keys whose default `""` stands for a number that isn't set. */
const NUMBER = /^(port|replicas)$|(Port|Replicas|Count|Seconds|Percentage|[aA]vailable)$/;
/** Keys of texts that can look like numbers. */
const VERSION = /(tag|version)$/i;
const ANY_SCALAR = ["string", "number", "boolean"];

const typeOf = (value: Json): string => (Array.isArray(value) ? "array" : typeof value);
const isQuantity = (path: readonly string[]): boolean => /\/(requests|limits)\/(cpu|memory)$/.test(pointer(path));

function guessTypes(path: readonly string[], { defaults, examples }: Samples): string[] {
  const key = path.at(-1) ?? "";
  const samples = defaults.length > 0 ? defaults : examples;
  const types = [...new Set(samples.map(typeOf))];
  if (isQuantity(path)) return ["string", "number"];
  if (types.length === 0 && TEXT_MAP.test(key)) return ["object"];
  if (defaults.length === 0 && !types.includes("object") && !types.includes("array") && (VERSION.test(key) || (isSecretName(key) && !types.includes("boolean")))) return ["string"];
  if (types.length === 0) return ANY_SCALAR;
  // A template may take a missing switch as on.
  if (defaults.length === 0 && types.join() === "boolean") return ["boolean", "null"];
  return NUMBER.test(key) && samples.every((sample) => sample === "") ? ["string", "number"] : types;
}

const completeList = (schema: JsonObject, { defaults, examples }: Samples): JsonObject =>
  !("items" in schema) && [...defaults, ...examples].some((list) => Array.isArray(list) && list.length > 0) ? { items: {} } : {};

/** Returns the schema of a mapping's values if its user chooses the keys, as with labels and variables. */
function valuesOfMap(path: readonly string[], defaults: readonly JsonObject[], examples: readonly JsonObject[]): JsonObject | null {
  const [keys, key = ""] = [defaults.flatMap(Object.keys), path.at(-1)];
  const hasOnlyTexts = defaults.flatMap(Object.values).every((value) => typeof value === "string");
  if (TEXT_MAP.test(key) && hasOnlyTexts) return { type: "string" };
  const isEnv = ENV.test(key) || (ENV.test(path.at(-2) ?? "") && key !== "-" && keys.length > 0);
  if (isEnv && keys.every((name) => /^[A-Z][A-Z\d_]*$/.test(name))) return hasOnlyTexts && !examples.flatMap(Object.values).some(isObject) ? { type: "string" } : {};
  // Such as file names and flags.
  return keys.length === 0 && examples.flatMap(Object.keys).some((name) => !/^[a-z]\w*$/.test(name)) ? {} : null;
}

function completeObject(schema: JsonObject, samples: Samples, path: readonly string[]): JsonObject {
  const [defaults, examples] = [samples.defaults.filter(isObject), samples.examples.filter(isObject)];
  const declared = objectOf(schema["properties"]);
  const others = objectOf(schema["additionalProperties"]);
  const isOpen = schema["additionalProperties"] !== false;
  if (Object.keys(declared).length === 0) {
    if (Object.keys(others).length > 0 || "patternProperties" in schema) return {};
    const values = valuesOfMap(path, defaults, examples);
    if (values !== null) return { additionalProperties: values };
  }
  const keys = [...new Set([...defaults, ...(isOpen ? examples : [])].flatMap(Object.keys))];
  // An entry of a list has no defaults, and templates expect the keys that all of its samples have. Mappings in examples are often alternatives.
  const isUsual = (key: string): boolean =>
    defaults.length > 0 ? defaults.every((one) => Object.hasOwn(one, key)) : examples.every((one) => Object.hasOwn(one, key) && !isObject(one[key]));
  return {
    properties: { ...Object.fromEntries(keys.map((key) => [key, others])), ...declared },
    required: schema["required"] ?? (path.includes("-") && !("properties" in schema) ? keys.filter(isUsual) : []),
    additionalProperties: isOpen,
  };
}

function describe({ description, title }: JsonObject, comments: Comments | undefined): string {
  const sentences = [typeof title === "string" && isSentence(title) && title, description].filter((text) => typeof text === "string");
  return sentences.join("\n") || (comments === undefined ? "" : descriptionIn(comments));
}

/** Completes the schema at a path, but not those of its children. */
export type Completion = (schema: JsonObject, path: readonly string[]) => JsonObject;

export function completionFor(chart: LoadedChart): Completion {
  const allComments = new Map<string, Comments>([...chart.commented, ...chart.comments].map((comments) => [comments.path, comments]));
  const samplesAt = samplesOf(chart.values, chart.commented);
  return (schema, path) => {
    const samples = samplesAt(path);
    const { defaults, examples } = samples;
    // The schema's default isn't merged with the values, so a field for one of its keys would remove the others.
    const isIndivisible = path.length > 1 && defaults.length === 0 && Object.keys(objectOf(schema["default"])).length > 0;
    if (defaults.length === 0 && schema["default"] !== undefined && schema["default"] !== null) defaults.push(schema["default"]);
    const isMapping = path.length === 1 || ["properties", "additionalProperties", "patternProperties"].some((keyword) => keyword in schema);
    const declared = schema["type"] ?? (isMapping ? "object" : "items" in schema ? "array" : undefined);
    const types = declared === undefined ? guessTypes(path, samples) : [declared].flat();
    const hasKey = [...defaults, ...examples].some(isPrivateKey);
    const example = examples.find((one) => typeof one !== "object" && !isEmptyValue(one) && !String(one).includes("\n"));
    return {
      ...(example !== undefined && { examples: [String(example)] }),
      ...(isQuantity(path) && { "x-form": "a quantity" }),
      ...schema,
      type: types,
      [GUESSED]: declared === undefined,
      [UNKNOWN]: types === ANY_SCALAR || (declared === undefined && path.at(-1) === "*"),
      [PUBLIC]: schema["writeOnly"] === false,
      description: plainText(describe(schema, allComments.get(pointer(path)))),
      writeOnly: schema["writeOnly"] ?? (types.includes("string") && (hasKey || isSecretName(path.slice(1).join(".")))),
      ...(types.includes("array") && completeList(schema, samples)),
      ...(types.includes("object") && completeObject(schema, samples, path)),
      ...(isIndivisible && { properties: {} }),
    };
  };
}
