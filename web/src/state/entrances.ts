// Reads how clients outside of Kubernetes reach the release, and finds what is valid there but probably doesn't work.
import { ask } from "../engine/client.ts";
import type { Entrance, File, Finding, Json } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { chartValues, CUSTOM, withChartValues } from "./chart.ts";
import { isWithin, leafValues, valueAt } from "./json.ts";
import { isSampleDomain } from "./samples.ts";
import { hasRendered, tryValues, withValue } from "./trials.ts";
import type { Draft } from "./work.ts";

export interface ReadEntrance extends Entrance {
  namespace: string;
  /** An empty one stands for a rule that matches every host. */
  hosts: string[];
  /** The hosts of an Ingress's certificates. */
  tlsHosts: string[];
  nodePorts: number[];
}

/** Something that the page asks about once. */
export interface Doubt {
  /** It has the value, so another value is asked about again. */
  id: string;
  question: string;
  /** The value to change. Empty if the page can't find it. */
  path: string;
  /** The warning that has raised it. */
  finding?: Finding;
}

const listAt = (value: Json | undefined, path: string): Json[] => [valueAt(value, path) ?? []].flat();
const textsAt = (value: Json | undefined, path: string): string[] => listAt(value, path).filter((one) => typeof one === "string");

async function read(entrance: Entrance, files: readonly File[]): Promise<ReadEntrance> {
  const file = files.find(({ kind, name }) => kind === entrance.kind && name === entrance.name);
  const spec = file && valueAt((await ask("parse", file.text))[0], "/spec");
  const rules = entrance.kind === "Ingress" ? listAt(spec, "/rules") : [];
  return {
    ...entrance,
    namespace: file?.namespace ?? "",
    hosts: [...rules.map((rule) => textsAt(rule, "/host")[0] ?? ""), ...textsAt(spec, "/hostnames"), ...textsAt(spec, "/host")],
    tlsHosts: listAt(spec, "/tls").flatMap((one) => textsAt(one, "/hosts")),
    nodePorts: listAt(spec, "/ports").map((port) => valueAt(port, "/nodePort")).filter((port) => typeof port === "number"),
  };
}

export const readEntrances = async (entrances: readonly Entrance[], files: readonly File[]): Promise<ReadEntrance[]> => Promise.all(entrances.map(async (one) => read(one, files)));

/** The range of node ports, unless a cluster's administrator has changed it. */
const NODE_PORTS = { first: 30_000, last: 32_767 };
const TRIED = { host: "tried.test", port: 31_987 };
/** This many values are tried for each doubt. */
const MAX_TRIED = 10;

/** Returns the first of some values that an entrance is made from. */
async function findSource(paths: readonly string[], tried: string | number, entrance: Entrance, { release }: Draft, own: Json): Promise<string> {
  for (const path of paths.slice(0, MAX_TRIED)) {
    const trial = await tryValues(release, withValue(own, path, tried));
    const { hosts, tlsHosts, nodePorts } = await read(entrance, trial.files);
    if (hasRendered(trial) && [...hosts, ...tlsHosts, ...nodePorts].join().includes(String(tried))) return path;
  }
  return "";
}

const isOfChart = (path: string): boolean => isWithin(path, `/${CUSTOM}`);

/** `own` are the user's values. */
export async function findDoubts(entrances: readonly ReadEntrance[], now: Draft, own: Json): Promise<Doubt[]> {
  const all = leafValues(withChartValues(own), "", true);
  const pathsWith = (test: (value: Json, path: string) => boolean): string[] => all.filter(([path, value]) => test(value, path)).map(([path]) => path);
  const doubts = new Map<string, Doubt>();
  for (const entrance of entrances) {
    const add = async (id: string, question: string, paths: readonly string[], tried: string | number): Promise<void> => {
      if (!doubts.has(id)) doubts.set(id, { id, question, path: await findSource(paths, tried, entrance, now, own) });
    };
    for (const port of entrance.nodePorts.filter((one) => one !== 0 && (one < NODE_PORTS.first || one > NODE_PORTS.last))) {
      await add(`nodePort ${port}`, TEXT.doubts.nodePort(port, NODE_PORTS), pathsWith((value) => String(value) === String(port)), TRIED.port);
    }
    // The quick start asks for the host of the database.
    if (entrance.leadsToDatabase) continue;
    if (entrance.hosts.includes("")) {
      const empty = pathsWith((value, path) => (value ?? "") === "" && isOfChart(path) && /host|domain|fqdn/i.test(path));
      await add(`no host ${entrance.name}`, TEXT.doubts.noHost(entrance), empty, TRIED.host);
    }
    for (const host of [...entrance.hosts, ...entrance.tlsHosts].filter(Boolean)) {
      const sources = pathsWith((value, path) => isOfChart(path) && typeof value === "string" && value !== "" && (host === value || (value.includes(".") && host.endsWith(`.${value}`))));
      const defaults = sources.filter((path) => valueAt(own, path) === undefined || valueAt(own, path) === valueAt(chartValues.peek(), path));
      // The user's own sample is among the samples already.
      const isSample = isSampleDomain(host) ? sources.every((path) => valueAt(own, path) === undefined) : defaults.length > 0 && defaults.length === sources.length;
      if (isSample) await add(`host ${host}`, TEXT.doubts.sampleHost(host), defaults, TRIED.host);
    }
  }
  return [...doubts.values()];
}
