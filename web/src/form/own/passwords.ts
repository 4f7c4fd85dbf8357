// Finds the sample passwords that the manifests have. Everybody can read a chart's defaults, so each of them is a sample.
import type { Json, Trial } from "../../engine/types.ts";
import { chartValues, CUSTOM } from "../../state/chart.ts";
import { isSet, leafValues, valueAt } from "../../state/json.ts";
import { allValues, checkedDraft, values } from "../../state/results.ts";
import { samplePasswords } from "../../state/samples.ts";
import { hasRendered, isSameResult, newLines, similarText, tryValues, withValue } from "../../state/trials.ts";
import type { Draft } from "../../state/work.ts";
import { isChecksumLine } from "../../state/yaml.ts";
import { ownGroup, settingAt } from "../visible.ts";
import { isMaskedAt } from "./masks.ts";

/** What people write instead of a password. */
const PLACEHOLDER = /^(<?(change|replace)[-_ ]?(me|it|this)>?|password|secret|x{4,})$/i;
/** Expressions, variables, files and switches, which only have the name of a secret. */
const NO_PASSWORD = /\{\{|^\$[({]|^\/|^(true|false|nil)$/;
/** A line that names a Secret or one of its keys. */
const REFERENCE = /\b(name|key|secretName)"?: *\S/;

/** Returns the chart's default for a value, also within a list or a map. */
export const defaultAt = (path: string): Json | undefined => valueAt(chartValues.value, path) ?? settingAt(path)?.default;

export const isSampleAt = (path: string, text: string): boolean => text !== "" && !NO_PASSWORD.test(text) && (text === defaultAt(path) || PLACEHOLDER.test(text));

type Sample = [path: string, text: string];

function findSamples(): Sample[] {
  const all = allValues.peek();
  const onlyInSchema = (ownGroup.peek()?.fields ?? []).filter(({ path }) => valueAt(all, path) === undefined && !isSet(values.peek(), path));
  const texts = [...leafValues(valueAt(all, `/${CUSTOM}`), `/${CUSTOM}`, true), ...onlyInSchema.map(({ path, default: usual }) => [path, usual] as const)];
  return texts.flatMap(([path, text]): Sample[] => (typeof text === "string" && isMaskedAt(all, path) && isSampleAt(path, text) ? [[path, text]] : []));
}

/** Whether a trial with other passwords shows that the manifests have none of them. */
function isUnused(result: Trial, trial: Trial): boolean {
  if (!hasRendered(trial)) return false;
  const lines = newLines(result, trial).filter(({ text }) => !isChecksumLine(text));
  return isSameResult(result, trial) || (lines.length > 0 && lines.every(({ kind, text }) => !["Secret", "ConfigMap"].includes(kind) && REFERENCE.test(text) && !/\bvalue"?:/.test(text)));
}

/** Returns the samples that the manifests have. Most of them are in sections that are off, so it tries many at once. */
async function usedOf(samples: readonly Sample[], now: Draft, own: Json, result: Trial): Promise<Sample[]> {
  if (checkedDraft.peek() !== now) return [];
  const others = samples.reduce((all, [path, text]) => withValue(all, path, similarText(text)), own);
  if (isUnused(result, await tryValues(now.release, others))) return [];
  if (samples.length === 1) return [...samples];
  const half = samples.length >> 1;
  return [...(await usedOf(samples.slice(0, half), now, own, result)), ...(await usedOf(samples.slice(half), now, own, result))];
}

export async function checkPasswords(now: Draft): Promise<void> {
  const [own, samples] = [values.peek(), findSamples()];
  const used = samples.length === 0 ? [] : await usedOf(samples, now, own, await tryValues(now.release, own));
  if (checkedDraft.peek() === now) samplePasswords.value = { draft: now, used: used.map(([path]) => ({ path, own: valueAt(own, path) })) };
}
