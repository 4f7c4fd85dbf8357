const PASSWORD_BYTES = 20;

/** Returns a password that needs no quotes anywhere. */
export function randomPassword(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(PASSWORD_BYTES));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Returns passwords for the users that probes, members and backups log in as. */
export const podPasswords = (): [string, string, string] => [randomPassword(), randomPassword(), randomPassword()];
