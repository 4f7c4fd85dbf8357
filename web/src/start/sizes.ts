// The sizes that the quick start sets: the disk follows the data, and the other sizes follow both. The engine says what each needs.
// A size that the user has chosen stays, and none of an existing cluster shrinks. The disks of running pods grow only on request.
import { computed, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import type { Json, NeededSize } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { chartValues, withChartValues } from "../state/chart.ts";
import { dataBytes, isNewCluster, SIZE_STEP } from "../state/data.ts";
import { workId } from "../state/draft.ts";
import { editLater } from "../state/edits.ts";
import { existingValues, mayRun } from "../state/existing.ts";
import { has } from "../state/features.ts";
import { areTexts, isWithin, valueAt } from "../state/json.ts";
import { bytesOf, GIBIBYTE } from "../state/quantity.ts";
import { allValues, values } from "../state/results.ts";
import { load, onChange, save } from "../state/store.ts";
import { type Change, copying } from "./changes.ts";

export const DISK_SIZE = "/storage/size";
const BACKUP_VOLUME = "/backup/scheduled/volume/size";
const MAX_PROPOSALS = 200;

/** The sizes that the page has set, as `PATH=SIZE`. Earlier ones stay, because undo can bring them back. */
const proposals = signal(load("sizes", areTexts) ?? []);
onChange(proposals, (all) => save("sizes", all));
onChange(workId, () => {
  proposals.value = [];
});

/** The sizes in the values that the page has set. */
export const proposedSizes = computed(() => {
  const all = proposals.value.toSorted().toReversed().map((one) => one.split("="));
  return all.flatMap(([path = "", size]) => (valueAt(values.value, path) === size ? [{ path, size }] : []));
});

// If the cluster turns out to run, it keeps its own sizes instead of those that were proposed for a new one.
onChange(computed(() => mayRun.value && existingValues.value !== null), (runs) => {
  if (runs) editLater(SIZE_STEP, async () => copying(existingValues.peek(), proposedSizes.peek().map(({ path }) => path)));
});

const defaultsAt = (path: string): Json | undefined => (valueAt(chartValues.peek(), path) === undefined ? about.peek()?.defaults : chartValues.peek());
/** Returns the bytes of a size in the values, or of its default. NaN if it is no size. */
const bytesAt = (all: Json, path: string): number => bytesOf(valueAt(valueAt(all, path) === undefined ? defaultsAt(path) : all, path));

/** Returns the bytes that a setting should get, or 0 if the existing size or the default is right. */
function fittingBytes({ setting, forDatabase, forVolume }: NeededSize, forExistingVolume: number): number {
  const existing = existingValues.peek();
  const [room, forBoth] = [bytesAt(existing, setting), Math.max(forDatabase, forVolume)];
  // Volumes cost money, so they may be smaller than their defaults.
  if (isNewCluster.peek() && forDatabase > 0) return setting.endsWith("/size") || forBoth > room ? forBoth : 0;
  const enough = room * (about.peek()?.backupTolerance ?? 1);
  // The owner of a cluster may know that the database stays much smaller than its disk.
  const isSmallOnPurpose = valueAt(existing, setting) !== undefined && enough < forExistingVolume;
  if (forVolume > Math.max(enough, forExistingVolume) && !isSmallOnPurpose) return forBoth;
  return forDatabase > room ? forDatabase : 0;
}

/** Returns the change that gives a setting its size. With `isForced` it also raises a size of the user. */
function resizing(need: NeededSize, forExistingVolume: number, isForced: boolean): Change[] {
  const { setting: path, forDatabase } = need;
  // Kubernetes can't change the claim template of a StatefulSet in place.
  if (path.endsWith(DISK_SIZE) && mayRun.peek() && !isForced) return [];
  const [size, usual] = [valueAt(values.peek(), path), valueAt(existingValues.peek(), path)];
  // A running cluster whose settings are unknown may have an earlier proposal.
  const isProposed = proposals.peek().includes(`${path}=${String(size)}`) && (isNewCluster.peek() || existingValues.peek() !== null);
  const isChosen = size !== undefined && size !== usual && !isProposed;
  if (isChosen && !(isForced && bytesAt(values.peek(), path) < forDatabase)) return [];
  const bytes = fittingBytes(need, forExistingVolume) || (isChosen && isNewCluster.peek() ? forDatabase : 0);
  const value = bytes === 0 ? usual : `${Math.ceil(bytes / GIBIBYTE)}Gi`;
  if (bytes > 0) proposals.value = [...new Set([`${path}=${String(value)}`, ...proposals.peek()])].slice(0, MAX_PROPOSALS);
  return value === size ? [] : [{ path, value }];
}

/** Whether the values still use a size. The user may have chosen other backups, and the engine doesn't see a store with a mistake. */
const hasUse = (path: string): boolean =>
  !isWithin(path, "/backup") || has(allValues.peek(), "scheduled-volume", ...(path === BACKUP_VOLUME ? [] : ["scheduled-s3", "scheduled-remote"]));

function fit(isWanted: (path: string) => boolean, undoStep: string, isForced = false): void {
  editLater(undoStep, async () => {
    const existing = existingValues.peek();
    const before = existing === null ? [] : await ask("sizes", { values: withChartValues(existing), database: 0 });
    const needs = await ask("sizes", { values: allValues.peek(), database: dataBytes.peek() });
    return needs
      .filter(({ setting }) => isWanted(setting) && hasUse(setting))
      .flatMap((need) => resizing(need, before.find(({ setting }) => setting === need.setting)?.forVolume ?? 0, isForced));
  });
}

/** Fits all sizes to the data. */
export function followData({ isForced = false } = {}): void {
  fit((path) => path === DISK_SIZE, SIZE_STEP, isForced);
  fit((path) => path !== DISK_SIZE, SIZE_STEP, isForced);
}

/** Fits the sizes that depend on a setting that the user has changed, in the same undo step. */
export function followSetting(changed: string, undoStep: string): void {
  const others = proposals.peek().filter((one) => !one.startsWith(`${changed}=`));
  if (others.length < proposals.peek().length) proposals.value = others;
  if (changed === DISK_SIZE) fit((path) => path !== DISK_SIZE, undoStep);
  else if (isWithin("/backup/scheduled/keep", changed)) fit((path) => isWithin(path, "/backup"), undoStep);
}
