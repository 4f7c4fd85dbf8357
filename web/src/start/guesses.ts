// Guesses the few of a chart's own values that most visitors change. Names only propose a value: the engine must show that it has its effect.
import type { Json, ReleaseTarget, Trial } from "../engine/types.ts";
import { isHostKey, isTagPath } from "../form/own/names.ts";
import { ENV } from "../form/own/samples.ts";
import { isOff, switchesAbove, turnedOn } from "../form/own/switches.ts";
import { leaves, type Setting } from "../form/schema.ts";
import { keysOf, valueAt } from "../state/json.ts";
import { hasRendered, isSameResult, newLines, tryValues, withValue } from "../state/trials.ts";
import { TRIED_HOST, variant } from "./variant.ts";

/** Other values fill the quick start up to this many. */
const FEW = 5;
/** This many values are tried for each guess. */
const MAX_TRIED = 10;

/** Many charts begin with these values, which few visitors change. */
const UNUSUAL = /^\/custom\/(global\/|kubeVersion$|clusterDomain$)|Override$/;
const INGRESS_SWITCH = /\/ingress(\/main)?\/(enabled?|create)$/;
const ROUTE_SWITCH = /(route|gateway\w*)\/(enabled?|create)$/i;
const ROUTES = ["HTTPRoute", "Route", "IngressRoute", "VirtualService"];

const isSimple = ({ kind, path, isSecret, isGuessed, default: usual }: Setting): boolean =>
  ["text", "integer", "enum", "boolean"].includes(kind) && !UNUSUAL.test(path) && !isSecret && !(isGuessed && (usual ?? null) === null);

/** Whether a changed value has had the effect that its name promises. */
type Check = (before: Trial, after: Trial) => boolean;
const changesAnything: Check = (before, after) => hasRendered(before) && hasRendered(after) && !isSameResult(before, after);
const changesImage: Check = (before, after) => hasRendered(before) && newLines(before, after).some(({ text }) => /\bimage"?:/.test(text));
const changesHost: Check = (before, after) =>
  newLines(before, after).some(({ kind, text }) => text.includes(TRIED_HOST) && (ROUTES.includes(kind) || (kind === "Ingress" && /\bhost"?:/.test(text))));

class Guesser {
  readonly #results = new Map<string, Promise<Trial>>();

  constructor(
    private readonly release: ReleaseTarget,
    private readonly base: Json,
  ) {}

  async render(values: Json): Promise<Trial> {
    const key = JSON.stringify(values);
    const result = this.#results.get(key) ?? tryValues(this.release, values);
    this.#results.set(key, result);
    return result;
  }

  /** Sorts values by how near they are to the main application: first those of sections that are on, then the less deeply nested ones. */
  sorted(fields: readonly Setting[]): Setting[] {
    const weight = (one: Setting): number => (INGRESS_SWITCH.test(one.path) || !isOff(one, this.base) ? 0 : ROUTE_SWITCH.test(one.path) ? 50 : 100);
    const distance = ({ path }: Setting): number => switchesAbove(path).reduce((sum, one) => sum + weight(one), keysOf(path).length);
    return fields.toSorted((one, other) => distance(one) - distance(other)).slice(0, MAX_TRIED);
  }

  /** Returns a value after the switches that it needs. Empty if it fails the check although they are on. */
  async confirm(field: Setting, check: Check, otherSwitches: readonly Setting[] = []): Promise<Setting[]> {
    const switches = [...new Set([...otherSwitches, ...switchesAbove(field.path)])];
    const passes = async (before: Json): Promise<boolean> => {
      const after = withValue(before, field.path, variant(field, field.key, valueAt(before, field.path) ?? field.default));
      return check(await this.render(before), await this.render(after));
    };
    const on = turnedOn(this.base, switches);
    if (!(await passes(on))) return [];
    const needed: Setting[] = [];
    for (const one of switches) if (!(await passes(withValue(on, one.path, false)))) needed.push(one);
    return [...needed, field];
  }

  async first(fields: readonly Setting[], check: Check, switchesFor: (field: Setting) => Setting[] = () => []): Promise<Setting[]> {
    for (const field of this.sorted(fields)) {
      const confirmed = await this.confirm(field, check, switchesFor(field));
      if (confirmed.length > 0) return confirmed;
    }
    return [];
  }
}

const hasOwnSwitch = ({ path }: Setting): boolean => switchesAbove(path).some((one) => INGRESS_SWITCH.test(one.path) || ROUTE_SWITCH.test(one.path));

async function guessHost(guesser: Guesser, fields: readonly Setting[]): Promise<Setting[]> {
  const ingress = guesser.sorted(fields.filter(({ path, kind }) => kind === "boolean" && INGRESS_SWITCH.test(path))).slice(0, 1);
  const hosts = fields.filter(({ key, kind }) => isHostKey(key) && (kind === "text" || kind === "list"));
  const host = await guesser.first(hosts, changesHost, (field) => (hasOwnSwitch(field) ? [] : ingress));
  return host.length > 0 ? host : guesser.first(ingress, changesAnything);
}

/** Returns the guesses with their switches. Null if the chart doesn't render with the values `base`. */
export async function guessEssentials(root: Setting, chart: string, base: Json): Promise<Setting[] | null> {
  const guesser = new Guesser({ name: "app", namespace: "default", chart }, base);
  if (!hasRendered(await guesser.render(base))) return null;
  const fields = leaves([root]).filter(({ level }) => level !== "expert");
  const guesses = new Set([
    ...(await guesser.first(fields.filter(({ path }) => isTagPath(path)), changesImage)),
    ...(await guessHost(guesser, fields)),
    ...(await guesser.first(fields.filter(({ key, kind }) => ENV.test(key) && (kind === "list" || kind === "map")), changesAnything)),
  ]);
  const others = fields.filter((field) => isSimple(field) && !guesses.has(field) && !switchesAbove(field.path).some((one) => isOff(one, base)));
  for (const field of others.slice(0, MAX_TRIED)) {
    if (guesses.size >= FEW) break;
    for (const one of await guesser.confirm(field, changesAnything)) guesses.add(one);
  }
  return [...guesses];
}
