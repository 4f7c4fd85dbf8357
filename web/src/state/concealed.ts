// The copy of a work that other tabs get. It outlasts the browser's session, so it has neither passwords nor text that the engine can't check.
import { ask } from "../engine/client.ts";
import type { Json, ReleaseTarget } from "../engine/types.ts";
import { INCOMPLETE, omittedIn } from "./omitted.ts";
import type { Cluster, Origin, Work } from "./work.ts";
import { type StoredWork, toStored } from "./work-format.ts";

const conceal = async (release: ReleaseTarget, text: string) => ask("conceal", { release, text });

/** These parts stay the same while the user types, so each is concealed once. */
function once<T extends object, R>(make: (part: T, release: ReleaseTarget) => Promise<R>): typeof make {
  const made = new WeakMap<T, R>();
  return async (part, release) => {
    const result = made.get(part) ?? (await make(part, release));
    made.set(part, result);
    return result;
  };
}

const concealOrigin = once(async (origin: Origin, release): Promise<Origin> => ({ ...origin, text: (await conceal(release, origin.text))?.text ?? "" }));
const concealValues = once(async (values: Json & object, release) => conceal(release, JSON.stringify(values)));

async function concealCluster(cluster: Cluster, release: ReleaseTarget): Promise<Cluster> {
  if (!("values" in cluster) || cluster.values === null) return cluster;
  const concealed = typeof cluster.values === "object" ? await concealValues(cluster.values, release) : null;
  // Without their passwords, the values aren't those that run.
  return concealed?.omitted.length === 0 ? cluster : { ...cluster, values: null };
}

/** `before` is the last copy. It stands in for a text that doesn't parse. */
export async function withoutPasswords(work: Work, before: StoredWork | null): Promise<StoredWork> {
  const stored = { ...toStored(work), isEarlier: false };
  const { release } = stored;
  const concealed = await conceal(release, stored.text);
  const rest = { ...stored, origin: await concealOrigin(stored.origin, release), cluster: await concealCluster(stored.cluster, release) };
  if (concealed !== null) return { ...rest, text: concealed.text, omitted: { ...stored.omitted, ...omittedIn(concealed) } };
  const { text = "", omitted = {} } = before?.id === work.id && !before.isEarlier ? before : {};
  return { ...rest, text, omitted, isIncomplete: true, accepted: stored.accepted.filter((doubt) => doubt !== INCOMPLETE) };
}

/** The IDs of the earlier works whose passwords needn't be kept any longer. */
const released = new Set<string>();
export const releasePasswords = ({ id }: Work): void => void released.add(id);
/** A draft that an earlier version has stored may be the only copy of its passwords. */
const keepsPasswords = ({ id, isEarlier }: Work): boolean => isEarlier && !released.has(id);

export const forThisTab = (work: Work): StoredWork => ({ ...toStored(work), isEarlier: keepsPasswords(work) });
export const forOtherTabs = async (work: Work, before: StoredWork | null = null): Promise<StoredWork> => (keepsPasswords(work) ? toStored(work) : withoutPasswords(work, before));

/** An earlier draft without passwords is like a new one. */
export async function checkEarlier(work: Work): Promise<void> {
  if (keepsPasswords(work) && (await conceal(work.draft.release, work.draft.text))?.omitted.length === 0) releasePasswords(work);
}
