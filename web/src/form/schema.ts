// Reads the JSON Schema of the values as a tree of settings. The engine provides the schema. This module knows nothing about rqlite.
import type { Effect, Json } from "../engine/types.ts";
import type { LoadedChart } from "../state/charts.ts";
import { isEmptyValue, isObject, type JsonObject, objectOf, pointer, valueAt } from "../state/json.ts";
import { TEXT } from "../text.ts";
import { type Completion, completionFor, GUESSED, PUBLIC, UNKNOWN } from "./own/complete.ts";
import { isSentence, plainText } from "./own/descriptions.ts";
import { hasNamedSecret } from "./secrets.ts";

type Kind = "object" | "boolean" | "enum" | "integer" | "text" | "list" | "map" | "any";
type Level = "essential" | "advanced" | "expert";

interface Option {
  value: string;
  /** The same as it is written: a text, a number or a boolean. */
  json: Json;
  description: string;
}

/** The type of a setting, of the entries of a list, or of the values of a map. */
export interface ValueType {
  kind: Kind;
  nullable: boolean;
  isSecret: boolean;
  /** Whether the chart's author has said that it is no secret, whatever its name. */
  isPublic: boolean;
  /** Whether it is a text that usually has several lines, such as SQL. */
  isDocument: boolean;
  description: string;
  default: Json | undefined;
  /** The value of an emptied field, if it has a chart's default as its text. rqchart's own defaults are placeholders. */
  emptied: Json | undefined;
  /** The value to begin with in values.yaml, if there is no default. */
  blank: Json;
  /** Whether it is one of a chart's own values. */
  isOwn: boolean;
  /** Whether only its default tells its type. */
  isGuessed: boolean;
  /** Whether only its value tells its type. */
  isFree: boolean;
  example: string | undefined;
  options: Option[];
  /** The fields of an object. */
  children: Setting[];
  /** Whether an object can have more fields than its children. */
  isOpen: boolean;
  /** The type of a list's entries or a map's values. */
  item: ValueType | undefined;
  takesBooleans: boolean;
  takesNumbers: boolean;
  takesDecimals: boolean;
  /** Whether it is a quantity or a duration, such as `50Gi` or `90s`. */
  hasUnit: boolean;
  minimum: number;
  maximum: number;
}

export interface Setting extends ValueType {
  key: string;
  path: string;
  title: string;
  /** The title with those of its parents: `Storage › Size`. */
  name: string;
  level: Level;
  group: string;
  effect: Effect | undefined;
  unit: string | undefined;
  flag: string | undefined;
  docs: string | undefined;
  required: boolean;
  /** Title, path, flag and other names, in lower case for the search. */
  nameWords: string;
  /** The same with all descriptions, including those of its parents. */
  allWords: string;
}

/** What a setting takes over from its parent. */
type Inherited = Pick<Setting, "level" | "group" | "name" | "allWords">;

/** Deeper levels aren't read: the schema of Kubernetes objects is recursive. */
const MAX_DEPTH = 12;
/** This many references are followed for one type. */
const MAX_REFERENCES = 8;

const textOr = <T>(value: Json | undefined, otherwise: T): string | T => (typeof value === "string" ? value : otherwise);
const numberOr = (value: Json | undefined, otherwise: number): number => (typeof value === "number" ? value : otherwise);
const arrayOf = (value: Json | undefined): Json[] => (Array.isArray(value) ? value : []);

const ACRONYMS = /\b(api|ca|cdc|cidr|cpu|dns|gcs|http|id|ip|json|ldap|oidc|otlp|rbac|smtp|sql|ssl|sso|tls|url|wal)\b/gi;

/** Makes a title of a key: `storageClassName` → `Storage class name`, `httpPort` → `HTTP port`. */
export function titleOf(key: string): string {
  const words = key.replace(/[a-z0-9](?=[A-Z])|[A-Z](?=[A-Z][a-z]{2})/g, "$& ").replace(/[-_]/g, " ");
  const small = words.replace(/\b[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase());
  const title = small.charAt(0).toUpperCase() + small.slice(1);
  return title.replace(ACRONYMS, (word) => word.toUpperCase()).replace("Gitops", "GitOps").replace("Openshift", "OpenShift");
}

/** Generated schemas repeat the key as the title, or have a whole sentence there, which becomes the description. */
function ownTitle(key: string, schema: JsonObject): string {
  const title = textOr(schema["title"], key);
  return title === key || title === "" || isSentence(title) ? titleOf(key) : plainText(title);
}

/** Returns all descriptions of a type and of the values in it. */
function describe({ description, options, item }: ValueType): string {
  const inner = item === undefined ? [] : [describe(item), ...item.children.map((child) => child.allWords)];
  return [description, ...options.flatMap((option) => [option.value, option.description]), ...inner].join(" ");
}

/** Returns the settings of a schema. `defaults` are a chart's values, which replace those of the schema. */
export function readSettings(schema: Json, defaults: Json = {}): Setting[] {
  return new SchemaReader(objectOf(schema), defaults).settings("");
}

/** Returns a chart's own values as one setting, in a group with the name of its key. */
export function readOwnSettings(chart: LoadedChart, key: string): Setting[] {
  const { name, schema, values } = chart;
  return isObject(schema) ? new SchemaReader({ properties: { [key]: { ...schema, title: name } } }, values, completionFor(chart)).settings(key) : [];
}

class SchemaReader {
  readonly #root: JsonObject;
  readonly #definitions: JsonObject;
  readonly #defaults: Json;
  /** Whether a stranger has written the schema. Then only the level in `x-rqchart` counts, because that annotation also has links. */
  readonly #isForeign: boolean;
  readonly #complete: Completion | undefined;

  constructor(root: JsonObject, defaults: Json, complete?: Completion) {
    this.#root = root;
    this.#definitions = objectOf(root["$defs"] ?? root["definitions"]);
    this.#defaults = defaults;
    this.#isForeign = complete !== undefined;
    this.#complete = complete;
  }

  settings(group: string): Setting[] {
    return this.#children(this.#root, [], { level: this.#isForeign ? "advanced" : "essential", group, name: "", allWords: "" }, 0);
  }

  /** Merges a schema with those that it refers to. Returns whether null is allowed, too. */
  #resolve(schema: JsonObject): { schema: JsonObject; nullable: boolean } {
    let merged = schema;
    let nullable = false;
    let mixedTypes: Json[] = [];
    for (let count = 0; count < MAX_REFERENCES; count += 1) {
      const { $ref, allOf, anyOf, ...own } = merged;
      const choices = arrayOf(this.#isForeign ? (anyOf ?? own["oneOf"]) : anyOf).filter(isObject);
      if (choices.some((choice) => choice["type"] === "null")) nullable = true;
      const isAmbiguous = this.#isForeign && choices.filter((choice) => choice["type"] !== "null").length > 1;
      if (isAmbiguous) mixedTypes = [...new Set(choices.flatMap((choice) => choice["type"] ?? "object"))];
      const parts = [...arrayOf(allOf).filter(isObject), ...(isAmbiguous ? [] : choices)];
      if (this.#isForeign && !isAmbiguous) delete own["oneOf"];
      const definition = typeof $ref === "string" ? this.#definitions[$ref.split("/").at(-1) ?? ""] : undefined;
      const base = isObject(definition) ? definition : parts.find((part) => part["type"] !== "null");
      if (base === undefined) break;
      merged = { ...base, ...own };
    }
    if (mixedTypes.length > 0) merged = { type: mixedTypes, ...merged };
    return { schema: merged, nullable: nullable || arrayOf(merged["type"]).includes("null") || arrayOf(merged["enum"]).includes(null) };
  }

  #type(raw: JsonObject, path: string[], parent: Inherited, depth: number): ValueType {
    const { schema: resolved, nullable } = this.#resolve(raw);
    const schema = this.#complete?.(resolved, path) ?? resolved;
    const declared = schema["type"];
    const types = (Array.isArray(declared) ? declared : [declared]).filter((type) => type !== "null");
    const chartDefault = valueAt(this.#defaults, pointer(path));
    const isGuessed = schema[GUESSED] === true;
    const options = optionsOf(schema, this.#isForeign ? plainText : String);
    const kind = options.length > 0 ? "enum" : kindOf(schema, types, this.#isForeign, depth);
    const description = textOr(schema["description"], "");
    const itemType = (item: Json | undefined, key: string): ValueType => this.#type(objectOf(item), [...path, key], { ...parent, allWords: "" }, depth + 1);
    const allWords = `${parent.allWords} ${description}`.toLowerCase();
    return {
      kind,
      nullable: nullable || (isGuessed && arrayOf(declared).includes("null")),
      isSecret: schema["writeOnly"] === true || schema["format"] === "password",
      isPublic: schema[PUBLIC] === true,
      isDocument: schema["contentMediaType"] !== undefined,
      description,
      default: chartDefault ?? schema["default"],
      emptied: this.#emptied(chartDefault, schema["default"], nullable),
      blank: types.includes("array") ? [] : types.includes("string") ? "" : {},
      isOwn: this.#isForeign,
      isGuessed,
      isFree: this.#isForeign && path.length > 1 && (kind === "any" || (kind === "text" && schema[UNKNOWN] === true)) && isEmptyValue(chartDefault ?? schema["default"]),
      example: textOr(arrayOf(schema["examples"])[0], undefined),
      options,
      children: kind === "object" ? this.#children(schema, path, { ...parent, allWords }, depth + 1) : [],
      isOpen: schema["additionalProperties"] === true,
      item: kind === "list" ? itemType(schema["items"], "-") : kind === "map" ? itemType(mapValueOf(schema), "*") : undefined,
      takesBooleans: types.includes("boolean"),
      takesNumbers: types.includes("integer") || types.includes("number"),
      takesDecimals: types.includes("number") && !types.includes("string") && !isGuessed,
      hasUnit: schema["x-form"] === "a quantity" || schema["x-form"] === "a duration",
      minimum: numberOr(schema["minimum"], -Infinity),
      maximum: numberOr(schema["maximum"], Infinity),
    };
  }

  #emptied(chartDefault: Json | undefined, schemaDefault: Json | undefined, nullable: boolean): Json | undefined {
    const shown = this.#isForeign ? (chartDefault ?? schemaDefault) : chartDefault;
    if ((shown ?? "") === "") return undefined;
    if (this.#isForeign) return typeof shown === "string" ? "" : null;
    return nullable ? null : (schemaDefault ?? "");
  }

  #children(schema: JsonObject, path: string[], parent: Inherited, depth: number): Setting[] {
    const required = arrayOf(schema["required"]);
    const entries = Object.entries(objectOf(schema["properties"])).filter(([, raw]) => isObject(raw) || raw === true);
    const titleAt = (key: string, raw: Json): string => (this.#isForeign && path.length > 0 ? ownTitle(key, objectOf(raw)) : textOr(objectOf(raw)["title"], titleOf(key)));
    const titles = entries.map(([key, raw]) => titleAt(key, raw));
    const counts = new Map<string, number>();
    for (const title of titles) counts.set(title, (counts.get(title) ?? 0) + 1);
    return entries.map(([key, raw], index) => {
      const title = titles[index] ?? key;
      // Only their keys tell two values with one title apart.
      return this.#setting(key, counts.get(title) === 1 ? title : key, objectOf(raw), [...path, key], parent, depth, required.includes(key));
    });
  }

  #setting(key: string, title: string, raw: JsonObject, path: string[], parent: Inherited, depth: number, required: boolean): Setting {
    const annotation = objectOf(raw["x-rqchart"]);
    const notes: JsonObject = this.#isForeign ? { level: textOr(annotation["level"], parent.level) } : annotation;
    const { level = parent.level, effect } = notes as { level?: Level; effect?: Effect };
    // Parts of an object stay in its group, where users look for them.
    const group = parent.group === "" ? textOr(notes["group"], "") : parent.group;
    const flag = textOr(notes["flag"], undefined);
    const name = parent.name === "" ? title : `${parent.name} › ${title}`;
    const otherNames = arrayOf(notes["also"]).join(" ");
    // Kubernetes writes some paths as one word, such as imagePullSecrets.
    const nameWords = `${title} ${path.join(".")} ${path.join("")} ${flag ?? ""} ${otherNames}`.toLowerCase();
    const type = this.#type(raw, path, { level, group, name, allWords: `${parent.allWords} ${otherNames}` }, depth);
    return {
      ...type,
      key,
      path: pointer(path),
      title,
      name,
      level,
      group,
      effect,
      unit: textOr(notes["unit"], undefined),
      flag,
      docs: textOr(notes["docs"], undefined),
      required: required || (type.isOwn && type.default === "" && numberOr(raw["minLength"], 0) > 0),
      nameWords,
      allWords: `${nameWords} ${parent.allWords} ${describe(type)}`.toLowerCase(),
    };
  }
}

const mapValueOf = (schema: JsonObject): Json | undefined => [...Object.values(objectOf(schema["patternProperties"])), schema["additionalProperties"]].find(isObject);

function kindOf(schema: JsonObject, types: readonly (Json | undefined)[], isForeign: boolean, depth: number): Kind {
  // A text field can take any scalar, but no editor can also take a list or a mapping.
  if (isForeign && types.length > 1) return types.includes("array") || types.includes("object") ? "any" : "text";
  if (types.includes("boolean")) return "boolean";
  if (types.includes("string")) return "text";
  if (types.includes("integer") || types.includes("number")) return "integer";
  if (types.includes("array") && isObject(schema["items"])) return "list";
  if (Object.keys(objectOf(schema["properties"])).length > 0 && depth < MAX_DEPTH) return "object";
  return mapValueOf(schema) === undefined ? "any" : "map";
}

function optionsOf(schema: JsonObject, clean: (description: string) => string): Option[] {
  const choices = arrayOf(schema["oneOf"] ?? schema["anyOf"]).map(objectOf).filter((choice) => choice["type"] !== "null");
  const plain = "const" in schema ? [schema] : arrayOf(schema["enum"]).map((value): JsonObject => ({ const: value }));
  const all = (choices.length > 0 && choices.every((choice) => "const" in choice) ? choices : plain).filter((choice) => choice["const"] !== null);
  if (all.some((choice) => typeof choice["const"] === "object")) return [];
  return all.map(({ const: json = "", description, title }) => ({ value: String(json), json, description: clean(textOr(description ?? title, "")) }));
}

/** Returns all settings that hold a value themselves, which objects don't. */
export const leaves = (settings: readonly Setting[]): Setting[] =>
  settings.flatMap((setting) => (setting.kind === "object" ? leaves(setting.children) : [setting]));

/** Returns the name of a chart's own value without that of the chart. */
export const nameInChart = ({ name }: Setting): string => name.slice(name.indexOf(" › ") + " › ".length);

const MAX_VALUE_LENGTH = 80;

/** Writes a value in one line. */
export function formatValue(value: Json | undefined): string {
  if (value === undefined) return "";
  if (value === null) return "null";
  if (typeof value === "string") return value;
  const json = JSON.stringify(value);
  return json.length > MAX_VALUE_LENGTH ? `${json.slice(0, MAX_VALUE_LENGTH - 1)}…` : json;
}

const containsSecret = ({ isSecret = false, item, children = [] }: Partial<ValueType>): boolean => isSecret || [...children, ...(item ? [item] : [])].some(containsSecret);

/** The same, unless the value may have a secret. */
export function formatPublic(value: Json | undefined, type: Partial<ValueType>): string {
  const text = formatValue(value);
  const isEmpty = ["", "null", "[]", "{}"].includes(text);
  return !isEmpty && (containsSecret(type) || hasNamedSecret(value)) ? TEXT.form.hidden : text;
}
