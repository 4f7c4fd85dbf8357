// The first comment of a downloaded values.yaml. It records the release and the chart, and whether the release runs. The page reads it
// once, when the file is imported, and takes it out of the text.
import type { ReleaseTarget } from "../engine/types.ts";
import { chartFlag } from "./chart.ts";
import { idAt } from "./chart-id.ts";

// These texts are a file format, so they aren't in text.ts. Released pages have written only the two lines about a release that runs.
const TARGET = /^# For the release (\S+) in the namespace (\S+), with the (?:built-in chart|chart (\S+)) (\S+?)(?:, on Kubernetes (\S+))?\.[ \t]*(?:\r?\n|$)/m;
const RUNNING = /^# The release ([a-z\d-]+) runs already in the namespace ([a-z\d-]+)\..*\r?\n(# Change it with: .*\r?\n)?/m;
/** The lines before the first value. */
const HEAD = /^(?:[ \t]*(?:#.*|---[ \t]*)?\r?\n)*/;

export interface Recorded {
  release: Pick<ReleaseTarget, "name" | "namespace" | "kubeVersion">;
  /** The ID of a chart of the user's own. */
  chart: string | undefined;
  /** The version of the built-in chart, if the values are for that. */
  builtIn: string | undefined;
  isRunning: boolean;
}

/** Returns what the comment of a text records, or null, and the text without that comment. */
export function readComment(text: string): { recorded: Recorded | null; text: string } {
  const [head = ""] = HEAD.exec(text) ?? [];
  const [target, running] = [TARGET.exec(head), RUNNING.exec(head)];
  const [, name, namespace] = target ?? running ?? [];
  if (name === undefined || namespace === undefined) return { recorded: null, text };
  const [, , , own, version, kubeVersion] = target ?? [];
  const inCommand = idAt(/ --chart (\S+)/.exec(running?.[3] ?? "")?.[1] ?? "") ?? undefined;
  const recorded = {
    release: { name, namespace, ...(kubeVersion !== undefined && { kubeVersion }) },
    chart: own === undefined ? inCommand : `${own}@${version}`,
    builtIn: own === undefined ? version : undefined,
    isRunning: running !== null,
  };
  return { recorded, text: head.replace(TARGET, "").replace(RUNNING, "") + text.slice(head.length) };
}

interface Facts {
  builtIn: string;
  isRunning: boolean;
  /** Whether the values have the key `chart`. */
  namesChart: boolean;
}

export function addComment(text: string, release: ReleaseTarget, { builtIn, isRunning, namesChart }: Facts): string {
  const { name, namespace, chart, kubeVersion } = release;
  const values = readComment(text).text;
  // A link can have any text as a name, also one that would end the comment.
  if (![name, namespace, chart ?? builtIn, kubeVersion ?? "any"].every((word) => /^[\w.@+-]+$/.test(word))) return values;
  const withChart = chart === undefined ? `built-in chart ${builtIn}` : `chart ${chart.replace("@", " ")}`;
  const target = `# For the release ${name} in the namespace ${namespace}, with the ${withChart}${kubeVersion ? `, on Kubernetes ${kubeVersion}` : ""}.\n`;
  if (!isRunning) return target + values;
  const warning = `# The release ${name} runs already in the namespace ${namespace}. A plain kubectl apply can lose its data.\n`;
  return `${target}${warning}# Change it with: rqchart apply ${name} --namespace ${namespace}${namesChart ? "" : chartFlag(release)} --values values.yaml\n${values}`;
}
