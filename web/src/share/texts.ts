// The free texts that start ticked in the dialog Share: the image's tag, and host names.
import type { FreeText, Json } from "../engine/types.ts";
import { isHostKey, isTagPath } from "../form/own/names.ts";
import { defaultAt } from "../form/own/passwords.ts";
import { isEqual, keysOf, leafValues } from "../state/json.ts";

/** A host name, or an address that has nothing else. */
const HOST = /^(https?:\/\/)?(\*\.)?[a-z\d-]+(\.[a-z\d-]+)*(:\d+)?\/?$/i;
const withoutTag = (image: Json | undefined): string => String(image).replace(/:[\w.-]+$/, "");

function isUsualAt([path, value]: [string, Json]): boolean {
  const [key = "", parent = ""] = keysOf(path).filter((one) => !/^\d+$/.test(one)).toReversed();
  const isTag = isTagPath(path) || (key === "image" && withoutTag(value) === withoutTag(defaultAt(path)));
  const isHost = (isHostKey(key) || (key === "name" && isHostKey(parent))) && typeof value === "string" && HOST.test(value);
  return isTag || isHost || isEqual(value, defaultAt(path));
}

export const isUsual = ({ path, value }: FreeText): boolean => leafValues(value, path, true).every(isUsualAt);
