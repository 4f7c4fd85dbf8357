// Lets links treat a number below `custom` like a text, if its name looks secret: a PIN, or a password of digits.
import { ask } from "../engine/client.ts";
import type { Json } from "../engine/types.ts";
import { defaultAt } from "../form/own/passwords.ts";
import { isSecretName } from "../form/secrets.ts";
import { typeAt } from "../form/visible.ts";
import { CUSTOM } from "../state/chart.ts";
import type { Draft } from "../state/draft.ts";
import { isWithin, keysOf, leafValues, parentOf, valueAt } from "../state/json.ts";

/** The last words of names that are secrets only sometimes. */
const MAYBE_SECRET = /(^|[^a-zA-Z])(pin|otp|code|key|seed|salt)s?$|[a-z\d](Pin|PIN|Otp|OTP|Code|Key|Seed|Salt)s?$|(^|_)(PIN|OTP|CODE|KEY|SEED|SALT)S?$/;
const looksSecret = (name: Json | undefined): boolean => typeof name === "string" && (isSecretName(name) || MAYBE_SECRET.test(name));

function hasSecretName(values: Json, path: string): boolean {
  const keys = keysOf(path);
  const variable = keys.at(-1) === "value" ? ["name", "key"].map((key) => valueAt(values, `${parentOf(path)}/${key}`)) : [];
  return typeAt(keys)?.isPublic !== true && [...keys, ...variable].some(looksSecret);
}

/** Returns the draft with these numbers in quotes, unless the user has `chosen` them for the link. */
export async function quoteSecretNumbers(draft: Draft, chosen: readonly string[] = []): Promise<Draft> {
  if (draft.release.chart === undefined) return draft;
  const [values = null] = await ask("parse", draft.text);
  let { text } = draft;
  for (const [path, value] of leafValues(valueAt(values, `/${CUSTOM}`), `/${CUSTOM}`, true)) {
    const isPrivate = typeof value === "number" && value !== defaultAt(path) && hasSecretName(values, path) && !chosen.some((one) => isWithin(path, one));
    if (isPrivate) ({ text } = await ask("edit", { text, path, value: String(value) }));
  }
  return { ...draft, text };
}
