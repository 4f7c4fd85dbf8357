// The Secrets that the user fills in. What is typed here stays in this tab's memory: it is never stored and in no link.
import { signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import type { Requirement, SecretsRequest } from "../engine/types.ts";
import { randomPassword } from "../state/password.ts";
import { TEXT } from "../text.ts";
import { download } from "../ui/download.ts";

/** The key of a Secret with users. It holds a file, which the engine writes. */
const USERS_FILE = "users.json";

interface SecretField {
  secret: string;
  key: string;
  title: string;
  isSecret: boolean;
  initial: string;
}

export const hasUsers = ({ keys }: Requirement): boolean => keys.includes(USERS_FILE);
/** Whether the user can fill in a Secret here. Files, such as certificates, are for the command line. */
export const canFillIn = (one: Requirement): boolean => one.kind === "Secret" && one.keys.length > 0 && (one.command ?? null) === null;

/** What was typed, by Secret and key. */
const typed = signal<ReadonlyMap<string, string>>(new Map());
const idOf = ({ secret, key }: Pick<SecretField, "secret" | "key">): string => `${secret}/${key}`;
export const textOf = (field: SecretField): string => typed.value.get(idOf(field)) ?? field.initial;
export function type(field: SecretField, text: string): void {
  typed.value = new Map(typed.peek()).set(idOf(field), text);
}

const firstPassword = randomPassword();

/** Returns the fields of a Secret. */
export function fieldsOf(requirement: Requirement): SecretField[] {
  const { name: secret, keys } = requirement;
  if (!hasUsers(requirement)) return keys.map((key) => ({ secret, key, title: key, isSecret: true, initial: "" }));
  const { username, password } = TEXT.install.users;
  return [
    { secret, key: "username", title: username, isSecret: false, initial: "app" },
    { secret, key: "password", title: password, isSecret: true, initial: firstPassword },
  ];
}

/** Downloads the manifests of all Secrets that were filled in. Throws the engine's message if a text isn't allowed. */
export async function downloadSecrets(name: string, namespace: string, requirements: readonly Requirement[]): Promise<void> {
  const request: SecretsRequest = { namespace, secrets: {} };
  for (const one of requirements) {
    const texts = Object.fromEntries(fieldsOf(one).map((field) => [field.key, textOf(field)]));
    const { username = "", password = "" } = texts;
    if (hasUsers(one)) {
      request.users = { secret: one.name, username, password, others: [randomPassword(), randomPassword(), randomPassword()] };
    } else request.secrets[one.name] = texts;
  }
  download(name, await ask("secrets", request), "application/yaml");
}
