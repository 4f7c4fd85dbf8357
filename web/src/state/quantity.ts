// Sizes as Kubernetes writes them, such as `10Gi`.
import type { Json } from "../engine/types.ts";

export const GIBIBYTE = 2 ** 30;

/** Returns the bytes of a size. NaN if it is no size. */
export function bytesOf(size: Json | undefined): number {
  const [, number, prefix = "", binary] = /^([\d.]+)(?:([kKMGTPE])(i)?)?$/.exec(String(size)) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** (prefix === "" ? 0 : "KMGTPE".indexOf(prefix.toUpperCase()) + 1);
}

/** Adds the terabytes to a size that is hard to read in gibibytes: `21063Gi (22.6 TB)`. */
export const withTerabytes = (size: string): string => (bytesOf(size) >= 1e12 ? `${size} (${(bytesOf(size) / 1e12).toFixed(1)} TB)` : size);
