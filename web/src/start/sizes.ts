// The sizes that follow the disk in the quick start, because a backup can be as large as the database.
import type { BackupSizes, Json } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { existingValues } from "../state/existing.ts";
import { has, isFilled } from "../state/features.ts";
import { applyEdit, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import type { Change } from "./changes.ts";

export const DISK_SIZE = "/storage/size";

interface Follower {
  path: string;
  /** Returns its size in thousandths of the disk. */
  share: (values: Json, sizes: BackupSizes) => number;
}

const hasStore = (all: Json): boolean => has(all, "scheduled-s3", "scheduled-remote");
const hasSchedule = (all: Json): boolean => isFilled(all, "/backup/scheduled/schedule");
const settingAt = (all: Json, path: string): Json | undefined => valueAt(all, path) ?? valueAt(about.peek()?.defaults, path);
const hasVolume = (all: Json): boolean => !hasStore(all) && !isFilled(all, "/backup/scheduled/volume/existingClaim");
const FOLLOWERS: readonly Follower[] = [
  {
    path: "/backup/scheduled/volume/size",
    share: (all, { volume, keptBackup }) => (hasVolume(all) ? volume + keptBackup * Number(settingAt(all, "/backup/scheduled/keep")) : 0),
  },
  { path: "/backup/scheduled/resources/limits/ephemeral-storage", share: (all, { job, jobWithStore }) => (hasStore(all) ? jobWithStore : job) },
];

const GIBIBYTE = 2 ** 30;

/** Returns the bytes of a size in the values, or of its default. NaN if it is no size. */
function bytesAt(all: Json, path: string): number {
  const size = settingAt(all, path);
  const [, number, prefix = "", binary] = /^([\d.]+)(?:([kKMGTPE])(i)?)?$/.exec(String(size)) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** (prefix === "" ? 0 : "KMGTPE".indexOf(prefix.toUpperCase()) + 1);
}

/** Returns the size that goes with some values: the existing one or the default, unless the disk has outgrown it. */
function fittingSize(follower: Follower, all: Json): Json | undefined {
  const existing = existingValues.peek();
  const [usual, room] = [valueAt(existing, follower.path), bytesAt(existing, follower.path)];
  const sizes = about.peek()?.backupSizes;
  if (sizes === undefined || follower.share(all, sizes) === 0) return undefined;
  const neededFor = (some: Json): number => (hasSchedule(some) ? (follower.share(some, sizes) * bytesAt(some, DISK_SIZE)) / 1000 : 0);
  const [needed, neededBefore, enough] = [neededFor(all), neededFor(existing), room * sizes.tolerance];
  // The owner of a cluster may know that the database stays much smaller than its disk.
  const isSmallOnPurpose = usual !== undefined && enough < neededBefore;
  return needed > Math.max(enough, neededBefore) && !isSmallOnPurpose ? `${Math.ceil(needed / GIBIBYTE)}Gi` : usual;
}

/** Returns the changes of sizes that follow from other changes. A size that the user has chosen stays. */
export function followingSizes(changes: readonly Change[]): Change[] {
  const before = values.peek();
  const after = changes.reduce<Json>((all, change) => applyEdit(all, change) ?? {}, before);
  if (!hasSchedule(after)) return [];
  return FOLLOWERS.flatMap((follower) => {
    const { path } = follower;
    const [size, value] = [valueAt(after, path), fittingSize(follower, after)];
    const isChosen = ![undefined, valueAt(existingValues.peek(), path), fittingSize(follower, before)].includes(size);
    return isChosen || size === value ? [] : [{ path, value }];
  });
}
