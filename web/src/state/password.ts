const PASSWORD_BYTES = 20;

/** Returns a password that needs no quotes anywhere. */
export function randomPassword(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(PASSWORD_BYTES));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Returns passwords for the users that probes, members and backups log in as. */
export const podPasswords = (): [string, string, string] => [randomPassword(), randomPassword(), randomPassword()];

/** Some applications need a key of exactly the length that their sample has. */
const KEY_LENGTHS = [16, 24, 32, 64];
const CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/** Returns a password that can replace a chart's sample. */
export function passwordLike(sample: string): string {
  if (!KEY_LENGTHS.includes(sample.length)) return randomPassword();
  return Array.from(crypto.getRandomValues(new Uint32Array(sample.length)), (number) => CHARACTERS[number % CHARACTERS.length]).join("");
}
