// Converts between the text of a field and its value.
import type { Json } from "../engine/types.ts";
import { hasRoundedNumber } from "../state/json.ts";
import type { ValueType } from "./schema.ts";

/** JavaScript's numbers keep this many digits. */
const MAX_DIGITS = 15;

function isNumber(text: string, { takesNumbers, takesDecimals, isGuessed }: ValueType): boolean {
  if (!takesNumbers || !/^-?(\d+(\.\d*)?|\.\d+)$/.test(text) || text.replace(/\D/g, "").length > MAX_DIGITS) return false;
  // Where text is possible too, `1.10` and `007` keep their zeros.
  return takesDecimals || (String(Number(text)) === text && (isGuessed || !text.includes(".")));
}

/** Returns the value for a typed text. It becomes a number or a boolean only if the type allows that. Undefined removes the value. */
export function parseTyped(text: string, type: ValueType): Json | undefined {
  if (text === "") return type.emptied;
  if (type.takesBooleans && (text === "true" || text === "false")) return text === "true";
  return isNumber(text, type) ? Number(text) : text;
}

/** Returns the value that a field has as its text. */
export const shownValue = (value: Json | undefined, type: ValueType): Json => (value === undefined && type.emptied !== undefined ? type.default : value) ?? "";

/** Whether a text field can have a value unchanged. Browsers remove carriage returns. */
export const fitsTextField = (value: Json): boolean => typeof value !== "object" && !hasRoundedNumber(value) && !String(value).includes("\r");
