// Migrates what released pages have stored: drafts, and under other keys what they knew about clusters.
import type { Json } from "../engine/types.ts";
import { areTexts, isObject, isText, type JsonObject, objectOf } from "./json.ts";
import { NEW_TABS, read, remove, save, THIS_TAB } from "./store.ts";
import { type Cluster, type Draft, isBlank, newWork, NO_CLUSTER, NO_DATA, type Work } from "./work.ts";
import { isData, isDraft, isStoredWork, toStored } from "./work-format.ts";

/** `running` stays, because a tab that isn't migrated yet may need it. */
const OLD_KEYS = ["context", "data", "running.values", "move", "import.answer", "imported", "updated", "earlier", "left"];

type Read = (key: string) => Json;
const textOf = (value: Json | undefined): string | undefined => (isText(value) ? value : undefined);

function clusterOf({ release: { name, namespace }, text }: Draft, context: JsonObject, old: Read): Cluster {
  const id = `${namespace}/${name}`;
  const runs = [old("running")].flat().includes(id);
  const { heading, values = null, secretNames } = objectOf(old("move"));
  if (!runs && isText(heading) && text.startsWith(heading) && areTexts(secretNames)) return { kind: "move", values, secretNames, secrets: "", objects: null };
  const [asked, answer] = [context["import"], objectOf(old("import.answer"))];
  if (isObject(asked) && (answer["id"] !== asked["id"] || (answer["runs"] === true && !runs))) return { kind: "undecided", values: asked["values"] ?? null };
  if (!runs) return NO_CLUSTER;
  const last = objectOf(old("running.values"));
  const known = last["id"] === id ? last : {};
  return { kind: "applied", release: { name, namespace }, values: known["values"] ?? null, chart: textOf(known["chart"]), isExact: known["isExact"] === true };
}

function workOf({ release, text }: Draft, context: JsonObject, isLinked: Json | undefined, old: Read): Work {
  const { data, omitted, accepted } = context;
  return newWork({ release, text }, { kind: "page" }, {
    cluster: clusterOf({ release, text }, context, old),
    data: isData(data) ? data : NO_DATA,
    omitted: objectOf(omitted),
    accepted: areTexts(accepted) ? accepted : [],
    isLinked: isLinked === true,
    isEarlier: !isBlank(text),
  });
}

function openWorkOf(document: Draft & JsonObject, linked: JsonObject, old: Read): Work {
  const work = workOf(document, objectOf(old("context") ?? { data: old("data") }), linked["isLinked"], old);
  const { name, text, chart } = objectOf(old("imported"));
  const origin = isText(name) && isText(text) ? { kind: name === "Link" ? ("link" as const) : ("file" as const), name, text, chart: textOf(chart) } : work.origin;
  return { ...work, origin, madeFor: textOf(old("updated")) ?? null };
}

/** Returns the new entries of a storage. A tab has read the keys that it lacked from the storage of new tabs. */
function entriesOf(storage: () => Storage): [key: string, value: unknown][] {
  const old: Read = (key) => read(storage, key) ?? read(NEW_TABS, key);
  const [document, earlier, left] = ["document", "earlier", "left"].map((key) => read(storage, key));
  const entries: [string, unknown][] = [];
  if (isObject(document) && isDraft(document) && !isStoredWork(document)) {
    const linked = objectOf(read(storage, "linked") ?? document);
    entries.push(["document", { ...toStored(openWorkOf(document, linked, old)), link: textOf(objectOf(document)["link"]) }]);
  }
  if (isDraft(earlier)) entries.push(["previous", [[`${earlier.release.name} ${earlier.text.length}`, toStored(workOf(earlier, {}, false, old))], ...[read(storage, "previous") ?? []].flat()]]);
  if (Array.isArray(left)) {
    const visits = left.map(objectOf).flatMap(({ link, document: draft, context, isLinked }) => (isDraft(draft) ? [[link, toStored(workOf(draft, objectOf(context), isLinked, old))]] : []));
    entries.push(["visits", visits]);
  }
  return entries;
}

/** The old keys stay if there is no room for the new ones. Returns the open work if it couldn't be stored. */
export function migrate(): unknown {
  const unstored = [THIS_TAB, NEW_TABS].flatMap((storage) => {
    const failed = entriesOf(storage).filter(([key, value]) => !save(key, value, [storage]));
    if (failed.length === 0) remove(OLD_KEYS, storage);
    return failed;
  });
  return unstored.find(([key]) => key === "document")?.[1];
}
