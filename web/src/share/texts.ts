// The texts of a chart that the user can put into a link.
import type { Json, OwnText } from "../engine/types.ts";
import { isMaskedAt } from "../form/own/masks.ts";
import { isHostKey, isTagPath } from "../form/own/names.ts";
import { defaultAt } from "../form/own/passwords.ts";
import { keysOf, valueAt } from "../state/json.ts";

export interface Row extends OwnText {
  value: Json;
  isMasked: boolean;
  /** Whether it starts ticked. */
  isUsual: boolean;
}

/** A host name, or an address that has nothing else. */
const HOST = /^(https?:\/\/)?(\*\.)?[a-z\d-]+(\.[a-z\d-]+)*(:\d+)?\/?$/i;
const withoutTag = (image: Json | undefined): string => String(image).replace(/:[\w.-]+$/, "");

function isUsual({ path, privacy }: OwnText, value: Json): boolean {
  const [key = "", parent = ""] = keysOf(path).filter((one) => !/^\d+$/.test(one)).toReversed();
  const isTag = isTagPath(path) || (key === "image" && withoutTag(value) === withoutTag(defaultAt(path)));
  const isHost = (isHostKey(key) || (key === "name" && isHostKey(parent))) && [value].flat().every((one) => typeof one === "string" && HOST.test(one));
  return privacy === "public" || isTag || isHost;
}

export const rowsOf = (texts: readonly OwnText[], values: Json): Row[] =>
  texts.map((text) => {
    const value = valueAt(values, text.path) ?? null;
    return { ...text, value, isMasked: text.privacy === "secret" || isMaskedAt(values, text.path), isUsual: isUsual(text, value) };
  });

/** Returns the paths for a link. A list replaces that of the chart, so it needs the texts that the user hasn't changed, too. */
export function chosenPaths(rows: readonly Row[], isTicked: (row: Row) => boolean): string[] {
  const open = rows.filter(({ isMasked }) => !isMasked);
  const ticked = open.filter((row) => !row.isDefault && isTicked(row));
  const lists = new Set(ticked.map(({ list }) => list ?? null));
  return [...ticked, ...open.filter(({ isDefault, list = null }) => isDefault && list !== null && lists.has(list))].map(({ path }) => path);
}
