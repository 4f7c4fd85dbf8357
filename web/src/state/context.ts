// What the user has said about a draft, besides its settings. Undo covers it together with the draft.
import type { Json } from "../engine/types.ts";
import { isObject, type JsonObject } from "./json.ts";

/** The answers about the user's data. Each source has a name of its own, which stays when another one is chosen. */
export const NO_DATA = { amount: "", unit: "MB", source: "none", file: "", dump: "", store: "" };
export type Data = typeof NO_DATA;
export const isData = (value: unknown): value is Data => isObject(value) && Object.keys(NO_DATA).every((key) => typeof value[key] === "string");

/** Imported values that don't say whether they run. */
interface Import {
  readonly id: string;
  readonly values: Json;
}
const isImport = (value: unknown): value is Import => isObject(value) && typeof value["id"] === "string" && "values" in value;

export interface Context {
  readonly data: Data;
  /** The import that the draft has grown from. */
  readonly import: Import | null;
  /** The paths that a link has left out, unless the user goes on without them. Each has what the link has in its place, or null. */
  readonly omitted?: Readonly<JsonObject> | undefined;
  /** The IDs of the doubts about which the user has said that the values are right. */
  readonly accepted?: readonly string[];
}
export const isContext = (value: unknown): value is Context =>
  isObject(value) && isData(value["data"]) && (value["import"] === null || isImport(value["import"])) && isObject(value["omitted"] ?? {}) &&
  Array.isArray(value["accepted"] ?? []);
