// The settings that the quick start names after the release. They follow when the user types another release name.
import type { Json } from "../engine/types.ts";
import { source } from "../state/data.ts";
import { origin, release, setRelease } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { existingValues, hasPastedManifests } from "../state/existing.ts";
import { keysOf, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import type { Change } from "./changes.ts";

interface NamedSetting {
  path: string;
  nameFor: (release: string) => string;
}
const named = (path: string, suffix: string): NamedSetting => ({ path, nameFor: (name) => name + suffix });

export const NAMED = {
  users: named("/auth/existingSecret", "-users"),
  s3Keys: named("/backup/scheduled/s3/credentialsSecret/name", "-s3"),
  s3Folder: named("/backup/scheduled/s3/folder", ""),
  storeKeys: named("/backup/scheduled/remote/secretName", "-store"),
  backupKey: named("/backup/scheduled/encryption/secretName", "-backup-key"),
  ingressCertificate: named("/ingress/tls/0/secretName", "-ingress-tls"),
  certificate: named("/tls/client/secretName", "-tls"),
};

/** Whether a name may stand for something that exists, because it came with a cluster, a file or a link, or is the folder of an old backup. */
export function mayExist(path: string, name: string): boolean {
  if (path === NAMED.s3Folder.path && source.peek()?.kind === "store") return true;
  const existing = existingValues.peek();
  const isOfCluster = existing === null ? hasPastedManifests.peek() : valueAt(existing, path) === name;
  const { kind, text } = origin.peek();
  const isBrought = kind !== "page" && kind !== "example";
  return isOfCluster || (isBrought && text.includes(`${keysOf(path).at(-1)}: ${name}`));
}

/** Returns the changes of values that follow from another release name. */
export const renaming = (all: Json, from: string, to: string): Change[] =>
  Object.values(NAMED)
    .filter(({ path, nameFor }) => to !== "" && valueAt(all, path) === nameFor(from) && !mayExist(path, nameFor(from)))
    .map(({ path, nameFor }) => ({ path, value: nameFor(to) }));

/** The last release name that wasn't empty. */
let lastName = "";

export function renameRelease(name: string): void {
  lastName = release.peek().name || lastName;
  setRelease({ name }, "name");
  editTogether(renaming(values.peek(), lastName, name), "name");
}
