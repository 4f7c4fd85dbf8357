// Prepares the findings of a chart with templates of its own for those who only set its values.
import { signal } from "@preact/signals";
import type { Finding, Json } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { CUSTOM } from "./chart.ts";
import { isObject, isWithin, valueAt } from "./json.ts";

/** The paths of the user's values that cause findings in templates, by the messages of these findings. Empty text: the chart has it by itself. */
export const causes = signal<ReadonlyMap<string, string>>(new Map());

export const preventsApply = ({ severity, blocker }: Finding): boolean => severity === "error" || Boolean(blocker);
const hasPlace = ({ path, line, inChart }: Finding): boolean => path !== "" || (line ?? inChart ?? null) !== null;
/** How the message about a rendered object ends. */
const TEMPLATE = / \(templates\/[^()]*\)$/;
/** The message of a template that has failed quotes that template. */
const isFailure = (finding: Finding): boolean => finding.code === "invalid-manifest" && finding.severity === "error" && !hasPlace(finding) && !TEMPLATE.test(finding.message);
/** The code of a finding that has only the sentence of a template's `throw`. */
export const THROWN = "thrown";

/** Returns the sentence that a template has thrown, and the line of that template. Null for all other findings. */
export function readThrow(finding: Finding): { sentence: string; line: string } | null {
  const [, sentence, line = ""] = (isFailure(finding) && /^error: ([^]*?)\n *--> .*\n.*\n *\d+ \| (.*)/m.exec(finding.message)) || [];
  return sentence !== undefined && line.includes("throw(") ? { sentence, line } : null;
}

/** Whether it is about an image that can't be parsed, and the engine doesn't know the value behind that. */
export const isInvalidImage = (finding: Finding): boolean => finding.code === "invalid-manifest" && Boolean(finding.blocker) && finding.path === "";

const isInTemplate = (finding: Finding): boolean =>
  isFailure(finding) || isInvalidImage(finding) || finding.inChart?.includes("templates/") === true || (finding.path === "" && TEMPLATE.test(finding.message));
const isAboutOwnValue = ({ path }: Finding, own: Json): boolean => path !== "" && valueAt(own, path) !== undefined;

/** Whether only a trial can tell which value causes a finding. The engine may only know the mapping with that value. */
export const needsCause = (finding: Finding, own: Json): boolean =>
  isInTemplate(finding) && (!isAboutOwnValue(finding, own) || isObject(valueAt(own, finding.path)));

/** Whether the hint says how to write a template. Other hints about a template's line say what a field of Kubernetes takes. */
const hasHintForAuthor = ({ code, inChart }: Finding): boolean => code === "invalid-manifest" && (inChart ?? null) !== null;

function atValue(finding: Finding, path: string): Finding {
  const { inChart: _, ...moved } = { ...finding, path };
  if (!isFailure(finding)) return { ...moved, message: finding.message.replace(TEMPLATE, ""), ...(hasHintForAuthor(finding) && { hint: TEXT.chart.changeValue }) };
  const reason = /^(?:error: )?(.*)/.exec(finding.message.replace(/^[^]*?\berror: /, ""))?.[1] ?? "";
  return { ...moved, message: TEXT.chart.unusable(reason), hint: TEXT.chart.changeValue };
}

/** Moves findings from templates to the values that cause them. A value that several objects have keeps one finding. */
export function leadToValues(findings: readonly Finding[], own: Json): Finding[] {
  const seen = new Set<string>();
  return findings.flatMap((finding) => {
    if (!isInTemplate(finding)) return finding;
    const cause = causes.value.get(finding.message);
    const thrown = readThrow(finding);
    // The value is often missing, so the user's values needn't have it.
    if (thrown !== null) return { code: THROWN, severity: finding.severity, path: cause ?? "", message: thrown.sentence };
    const path = isAboutOwnValue(finding, own) && !isWithin(cause ?? "", finding.path) ? finding.path : cause;
    if (!path || (valueAt(own, path) === undefined && !isInvalidImage(finding))) return finding;
    const key = `${finding.code} ${path}`;
    if (seen.has(key)) return [];
    seen.add(key);
    return atValue(finding, path);
  });
}

/** Whether a finding is about the chart's files, and not about something that the user can set. */
export function isForAuthor(finding: Finding, own: Json): boolean {
  if (isAboutOwnValue(finding, own)) return false;
  if ((finding.inChart ?? null) !== null) return finding.path === "" || isWithin(finding.path, `/${CUSTOM}`);
  return causes.value.get(finding.message) === "" || (!hasPlace(finding) && ["invalid-manifest", "unused-value"].includes(finding.code));
}

/** Removes the advice that only the chart's author can follow. */
export function forVisitors(findings: readonly Finding[], own: Json): Finding[] {
  return findings.flatMap((finding) => {
    if (!isForAuthor(finding, own)) return finding;
    if (!preventsApply(finding)) return [];
    if (causes.value.get(finding.message) === "") return { ...finding, hint: TEXT.chart.tellAuthor };
    return hasHintForAuthor(finding) ? { ...finding, hint: null } : finding;
  });
}
