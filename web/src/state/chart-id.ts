// The ID of a chart, such as `shop@1.0.0`, and where a file of values has it.
import type { Json } from "../engine/types.ts";
import { valueAt } from "./json.ts";
import { site } from "./site.ts";

export const CHART_KEY = "/chart";

export const nameInId = (id: string): string => id.slice(0, id.indexOf("@"));
/** Empty if nobody knows the version. */
export const versionInId = (id: string): string => id.slice(id.indexOf("@") + 1);

/** Returns the ID of the chart at an address, if that has it: `oci://HOST/PATH/shop:1.0.0` or `shop-1.0.0.tgz`. */
export function idAt(address: string): string | null {
  const pattern = address.startsWith("oci://") ? /\/([^/:@]+):([^/:@]+)(@.*)?$/ : /(?:^|\/)([^/]+?)-(v?\d+\.\d+\.\d+[^/]*)\.tgz$/;
  const [, name, version] = pattern.exec(address) ?? [];
  return name === undefined ? null : `${name}@${version?.replace("_", "+")}`;
}

/** Returns the ID of the chart in the key `chart` of some values. An address without a version doesn't tell it. */
export function chartNamedIn(values: Json): string | undefined {
  const address = valueAt(values, CHART_KEY);
  const id = typeof address === "string" ? idAt(address) : null;
  if (id === null) return undefined;
  // A registry can have the chart under another name.
  return site.value !== null && address === site.value.package ? site.value.chart : id;
}
