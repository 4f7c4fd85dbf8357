// The work as the browser stores it. Pasted objects and the Secrets of a move are never stored.
import type { Json } from "../engine/types.ts";
import { areTexts, isObject, isText } from "./json.ts";
import { type Data, type Draft, NO_DATA, withoutObjects, type Work } from "./work.ts";

/** `link` is that of exactly this draft. */
export type StoredWork = Draft & Omit<Work, "draft"> & { readonly link?: string | undefined };

/** Longer texts aren't stored a second time. */
export const MAX_COPY = 200_000;

export function toStored(work: Work): StoredWork {
  const { draft, origin, ...rest } = work;
  const cluster = withoutObjects(work);
  return {
    ...draft,
    ...rest,
    cluster: cluster.kind === "move" ? { ...cluster, secrets: "" } : cluster,
    origin: origin.text.length < MAX_COPY ? origin : { kind: "page", text: "" },
  };
}

export function fromStored(stored: StoredWork): Work {
  const { release, text, link: _, ...rest } = stored;
  return { ...rest, draft: { release, text } };
}

const isOptionalText = (value: Json | undefined): boolean => value === undefined || isText(value);

export function isDraft(value: unknown): value is Draft {
  if (!isObject(value) || !isText(value["text"]) || !isObject(value["release"])) return false;
  const { name, namespace, kubeVersion, apiVersions, chart } = value["release"];
  const areVersionsValid = apiVersions === undefined || areTexts(apiVersions);
  return isText(name) && isText(namespace) && isOptionalText(kubeVersion) && isOptionalText(chart) && areVersionsValid;
}

export const isData = (value: unknown): value is Data => isObject(value) && Object.keys(NO_DATA).every((key) => isText(value[key]));

export function isStoredWork(value: unknown): value is StoredWork {
  if (!isObject(value)) return false;
  const { id, cluster, origin, data, omitted, accepted } = value;
  return isDraft(value) && isText(id) && [cluster, origin, omitted].every(isObject) && isData(data) && areTexts(accepted);
}

/** A work in a list, with the key that it has there. */
export type Keyed = readonly [key: string, work: StoredWork];
export const areKeyed = (value: unknown): value is Keyed[] => Array.isArray(value) && value.every((one) => Array.isArray(one) && isText(one[0]) && isStoredWork(one[1]));
