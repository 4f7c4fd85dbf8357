// The sizes that follow the disk in the quick start, because a backup can be as large as the database.
import type { Json } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { existingValues } from "../state/existing.ts";
import { has, isFilled } from "../state/features.ts";
import { applyEdit, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import type { Change } from "./changes.ts";

export const DISK_SIZE = "/storage/size";

interface Follower {
  path: string;
  /** Returns how many copies of the database must fit. The rule `room` in crates/core/src/rules/backup.rs has the same numbers. */
  copies: (values: Json) => number;
}

const hasStore = (all: Json): boolean => has(all, "scheduled-s3", "scheduled-remote");
const hasSchedule = (all: Json): boolean => isFilled(all, "/backup/scheduled/schedule");
const FOLLOWERS: readonly Follower[] = [
  { path: "/backup/scheduled/volume/size", copies: (all) => (hasStore(all) || isFilled(all, "/backup/scheduled/volume/existingClaim") ? 0 : 1) },
  { path: "/backup/scheduled/resources/limits/ephemeral-storage", copies: (all) => (hasStore(all) ? 5 : 3) },
];

const GIBIBYTE = 2 ** 30;

/** Returns the bytes of a size in the values, or of its default. NaN if it is no size. */
function bytesAt(all: Json, path: string): number {
  const size = valueAt(all, path) ?? valueAt(about.peek()?.defaults, path);
  const [, number, prefix = "", binary] = /^([\d.]+)(?:([kKMGTPE])(i)?)?$/.exec(String(size)) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** (prefix === "" ? 0 : "KMGTPE".indexOf(prefix.toUpperCase()) + 1);
}

const neededBytes = ({ copies }: Follower, all: Json): number => (hasSchedule(all) ? copies(all) * bytesAt(all, DISK_SIZE) : 0);

/** Returns the size that goes with some values: the existing one or the default, unless the disk has outgrown it. */
function fittingSize(follower: Follower, all: Json): Json | undefined {
  const existing = existingValues.peek();
  const [usual, room] = [valueAt(existing, follower.path), bytesAt(existing, follower.path)];
  if (follower.copies(all) === 0) return undefined;
  const [needed, neededBefore] = [neededBytes(follower, all), neededBytes(follower, existing)];
  // The owner of a cluster may know that the database stays much smaller than its disk.
  const isSmallOnPurpose = usual !== undefined && room < neededBefore;
  return needed > Math.max(room, neededBefore) && !isSmallOnPurpose ? `${Math.ceil(needed / GIBIBYTE)}Gi` : usual;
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
