// The switches that turn the sections of a chart on, such as `ingress.enabled`.
import type { Json } from "../../engine/types.ts";
import { keysOf, parentOf, pathsTo, valueAt } from "../../state/json.ts";
import { withValue } from "../../state/trials.ts";
import type { Setting } from "../schema.ts";
import { typeAt } from "../visible.ts";

const isSwitch = ({ key, kind }: Setting): boolean => kind === "boolean" && ["enabled", "enable", "create"].includes(key);

/** Returns the switches of the sections that contain a value, the outermost first. */
export const switchesAbove = (path: string): Setting[] =>
  pathsTo(parentOf(path)).flatMap((section) => typeAt(keysOf(section))?.children?.find(isSwitch) ?? []).filter((one) => one.path !== path);

export const isOff = ({ path, default: usual }: Setting, own: Json): boolean => (valueAt(own, path) ?? usual) !== true;

export const turnedOn = (own: Json, switches: readonly Setting[]): Json => switches.reduce((all, { path }) => withValue(all, path, true), own);
