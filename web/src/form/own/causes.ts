// Finds the value that makes a template fail, or write something that Kubernetes refuses.
import type { Finding, Json } from "../../engine/types.ts";
import { causes, needsCause } from "../../state/chart-findings.ts";
import { checkedDraft, lintFindings, reportedFindings, values } from "../../state/results.ts";
import { hasRendered, tryValues, withValue } from "../../state/trials.ts";
import type { Draft } from "../../state/work.ts";
import { editedSettings } from "./effects.ts";
import { findRequested } from "./requested.ts";

export const unexplained = (own: Json): Finding[] => reportedFindings.value.filter((finding) => needsCause(finding, own) && causes.peek().get(finding.message) !== "");

/** Takes back one value at a time. The cause is the first one without which a finding is gone. */
export async function findCauses(now: Draft): Promise<void> {
  const own = values.peek();
  const findings = unexplained(own);
  const needsLint = findings.some((finding) => lintFindings.peek().includes(finding));
  // A switch only leads to the template that has the wrong value.
  const edited = editedSettings().toSorted((one, other) => Number(one.kind === "boolean") - Number(other.kind === "boolean"));
  const [certain, likely] = [new Map([...causes.peek()].filter(([, path]) => path === "")), new Map<string, string>()];
  for (const finding of findings) {
    const path = await findRequested(finding, now, own);
    if (path !== null) certain.set(finding.message, path);
  }
  const byDefault = await tryValues(now.release, {}, needsLint);
  // A chart can also fail because it needs a value.
  for (const { message } of hasRendered(byDefault) ? byDefault.findings : []) if (!certain.has(message)) certain.set(message, "");
  for (const { path, kind } of edited) {
    const open = findings.filter(({ message }) => !certain.has(message) && !(kind === "boolean" && likely.has(message)));
    if (open.length === 0) break;
    const trial = await tryValues(now.release, withValue(own, path, undefined), needsLint);
    if (checkedDraft.peek() !== now) return;
    // After an error of the schema, no template runs.
    if (!hasRendered(trial) && !trial.findings.some((finding) => needsCause(finding, {}))) continue;
    // If the chart still fails, a second value is wrong, or this one is needed.
    const found = hasRendered(trial) ? certain : likely;
    for (const { message } of open) if (!found.has(message) && !trial.findings.some((other) => other.message === message)) found.set(message, path);
  }
  if (checkedDraft.peek() === now) causes.value = new Map([...likely, ...certain]);
}
