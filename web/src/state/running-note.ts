// The comment with which a downloaded values.yaml says that its release runs. The page reads it when the file is imported again.
import type { ReleaseTarget } from "../engine/types.ts";
import { chartFlag } from "./chart.ts";
import { idAt } from "./chart-id.ts";

// These texts are a file format, so they aren't in text.ts.
const NOTE = /^# The release ([a-z\d-]+) runs already in the namespace ([a-z\d-]+)\..*\r?\n(# Change it with: .*\r?\n)?/;

export function addRunningNote(text: string, release: ReleaseTarget, namesChart: boolean): string {
  const { name, namespace } = release;
  const warning = `# The release ${name} runs already in the namespace ${namespace}. A plain kubectl apply can lose its data.\n`;
  return `${warning}# Change it with: rqchart apply ${name} --namespace ${namespace}${namesChart ? "" : chartFlag(release)} --values values.yaml\n${text.replace(NOTE, "")}`;
}

/** Returns the release that a text names in its note, and the text without the note. Null if it has none. */
export function readRunningNote(text: string): { name: string; namespace: string; chart: string | undefined; text: string } | null {
  const [note, name = "", namespace = "", command = ""] = NOTE.exec(text) ?? [];
  const chart = idAt(/ --chart (\S+)/.exec(command)?.[1] ?? "") ?? undefined;
  return note === undefined ? null : { name, namespace, chart, text: text.slice(note.length) };
}
