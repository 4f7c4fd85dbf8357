// The command that brings an existing database into a new cluster.
import type { ReleaseTarget } from "../engine/types.ts";
import type { Source } from "../state/data.ts";

/** Writes a name as one word for a shell. `~/` keeps its meaning, and a leading dash doesn't begin a flag. */
function quoted(name: string): string {
  if (name.startsWith("~/")) return `~/${quoted(name.slice(2))}`;
  if (name.startsWith("-")) return quoted(`./${name}`);
  return /^[\w./-]+$/.test(name) ? name : `'${name.replaceAll("'", String.raw`'\''`)}'`;
}

export function loadCommand(kind: Source, name: string, release: ReleaseTarget): string {
  const restore = `rqchart restore ${release.name} --namespace ${release.namespace}`;
  if (kind !== "dump") return `${restore} ${kind === "file" ? "--from" : "--from-copy"} ${quoted(name)}\n`;
  // As statements, a large dump wouldn't fit into a transaction. In a file that exists, its rows would mix with others.
  return `db=$(mktemp ./dump.XXXXXX) && sqlite3 -bail "$db" < ${quoted(name)} &&\n  ${restore} --from "$db" && rm "$db"\n`;
}
