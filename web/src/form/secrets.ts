// Tells secrets by their names. The engine hides more in reports, but a field for the name of a Secret must not offer to generate a password.
import type { Json } from "../engine/types.ts";

/** The last words of a secret's name. */
const SECRET = /(password|passwd|passphrase|\bpass|\bpwd|secret|token|credential|authorization|(api|access|private|secret|encryption|license|signing|tls|auth) ?key)s?( value| base| hash)?$| key value$/;
/** Names of Kubernetes Secrets, and of their keys. */
const REFERENCE = /\bexisting\b|\b(tls|pull|from|vars|ca|cert) secrets?$/;

/** Whether a key or a dotted path names a secret: `API_TOKEN` and `adminPassword.value`, but not `tokenFile` or `existingSecret`. */
export function isSecretName(name: string): boolean {
  const words = name.replace(/[a-z\d](?=[A-Z])/g, "$& ").toLowerCase().replace(/[^a-z\d]+/g, " ").trim();
  return SECRET.test(words) && !REFERENCE.test(words);
}

/** Whether a value has a secret in it, also as a variable with `name` and `value`. */
export function hasNamedSecret(value: Json | undefined): boolean {
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([key, child]) => isSecretName(key === "name" && typeof child === "string" ? child : key) || hasNamedSecret(child));
}
