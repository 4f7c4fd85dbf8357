// Tells secrets by their names. The engine hides more in reports, but a field for the name of a Secret must not offer to generate a password.
import type { Json } from "../engine/types.ts";
import { objectOf } from "../state/json.ts";

/** The last words of a secret's name. */
const SECRET = /(password|passwd|passphrase|\bpass|\bpwd?|secret|token|credential|authorization|(api|access|private|secret|encryption|license|signing|tls|auth|ssh|gpg|pgp|rsa|host|deploy|master|account) ?key)s?( value| base| hash| pem| data)?$| key value$/;
/** Names of Kubernetes Secrets, and of their keys. */
const REFERENCE = /\bexisting\b|\b(tls|pull|from|vars|ca|cert) secrets?$/;

/** Whether a key or a dotted path names a secret: `API_TOKEN` and `adminPassword.value`, but not `tokenFile` or `existingSecret`. */
export function isSecretName(name: string): boolean {
  const words = name.replace(/[a-z\d](?=[A-Z])/g, "$& ").toLowerCase().replace(/[^a-z\d]+/g, " ").trim();
  return SECRET.test(words) && !REFERENCE.test(words);
}

export const isPrivateKey = (value: Json | undefined): boolean => typeof value === "string" && /PRIVATE KEY( BLOCK)?-----/.test(value);

/** Whether a key of a mapping has a secret, also as the `value` of a variable with such a name. */
export function isSecretEntry(key: string, mapping: Json | undefined): boolean {
  const { name, key: other } = objectOf(mapping);
  return isSecretName(key) || (key === "value" && [name, other].some((one) => typeof one === "string" && isSecretName(one)));
}

/** Whether a value has a secret in it. */
export function hasNamedSecret(value: Json | undefined): boolean {
  if (typeof value !== "object" || value === null) return isPrivateKey(value);
  return Object.entries(value).some(([key, child]) => isSecretEntry(key, value) || hasNamedSecret(child));
}
