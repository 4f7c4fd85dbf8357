// The words and addresses that several texts share.

/** Returns a number with its noun: `1 error`, `2 errors`. */
export const plural = (count: number, one: string, several: string): string => `${count} ${count === 1 ? one : several}`;

/** Writes a time that is given in milliseconds. */
export function seconds(ms: number): string {
  if (ms < 0) return `−${seconds(-ms)}`;
  const all = ms / 1000;
  const minutes = Math.floor(all / 60);
  return minutes === 0 ? `${all.toFixed(1)} s` : `${minutes} min ${(all - minutes * 60).toFixed(1)} s`;
}

/** Names the chart with an ID such as `shop@1.0.0`. */
export const chartTitle = (id: string | undefined): string => (id === undefined ? "the built-in chart" : id.endsWith("@") ? `another version of ${id.slice(0, -1)}` : id.replace("@", " "));

export const REPOSITORY = "https://github.com/rqchart/rqchart";
export const INSTALL_DOCS = `${REPOSITORY}/blob/main/docs/install.md`;
