// Whether one of a chart's own values is masked in the form.
import type { Json } from "../../engine/types.ts";
import { keysOf, parentOf, pathsTo, valueAt } from "../../state/json.ts";
import { hasNamedSecret, isPrivateKey, isSecretEntry, isSecretName } from "../secrets.ts";
import { typeAt } from "../visible.ts";

/** Whether the form decides by a key alone: in a map, below a value without fields, and for the value of a variable. */
const isEntry = (path: string): boolean => !("key" in (typeAt(keysOf(path)) ?? {})) || path.endsWith("/value");

export function isMaskedAt(values: Json, path: string): boolean {
  const [keys, value] = [keysOf(path), valueAt(values, path)];
  const type = typeAt(keys);
  if (isPrivateKey(value) || hasNamedSecret(value) || type?.isSecret === true || type?.item?.isSecret === true) return true;
  if (type?.isPublic === true) return false;
  const isMaskedEntry = (place: string): boolean => isEntry(place) && isSecretEntry(keysOf(place).at(-1) ?? "", valueAt(values, parentOf(place)));
  return pathsTo(path).some((place) => isMaskedEntry(place) || typeAt(keysOf(place))?.isSecret === true) || (type === undefined && isSecretName(keys.join(".")));
}
