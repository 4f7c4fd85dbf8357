// The list of all findings. Each leads to the place that it is about.
import { computed, signal } from "@preact/signals";
import type { Finding } from "../engine/types.ts";
import { FindingAction } from "../form/finding-action.tsx";
import { noEffectText, unknownKeys, withoutEffect } from "../form/own/effects.ts";
import { about } from "../state/about.ts";
import { isUndecided } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { verdict } from "../state/plan.ts";
import { readiness } from "../state/readiness.ts";
import { checkedDraft, errors, findings, isBusy } from "../state/results.ts";
import { openSamples, refusals, tasks } from "../state/unfinished.ts";
import { settingsTab, showFinding, showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

/** Broken text can have thousands of findings. This many are listed. */
const MAX_FINDINGS = 200;

export function Findings() {
  return (
    <section class="findings" aria-label={TEXT.findings.title} aria-busy={isBusy.value} tabIndex={-1}>
      <List />
    </section>
  );
}

/** Whether the user has opened or closed the list. */
const isToggled = signal(false);
const hasNoField = ({ path, code }: Finding): boolean => path === "" || code === "unknown-key";
/** In the form, findings are next to their fields. The list is open if some have no field, and beside the text. */
const isOpen = computed(() => isToggled.value !== (settingsTab.value === "values" || findings.value.some(hasNoField) || unknownKeys.value.length > 0));

/** A component of its own, so that it is only drawn again when the findings change. */
function List() {
  const all = findings.value;
  const reasons = about.value?.because;
  if (all.length === 0 && withoutEffect.value.size === 0) return <Total />;
  return (
    <details
      open={isOpen.value}
      onToggle={(event) => {
        if (event.currentTarget.open !== isOpen.peek()) isToggled.value = !isToggled.peek();
      }}
    >
      <summary>
        <Total />
      </summary>
      {isOpen.value && (
        <ul>
          {all.slice(0, MAX_FINDINGS).map((finding) => (
            <li key={`${finding.code}${finding.path}${finding.message}`} class={finding.severity}>
              <button type="button" class="finding" onClick={() => showFinding(finding)}>
                <span class="severity">{TEXT.findings[finding.severity]}</span>{" "}
                <span class="where">
                  {finding.path !== "" && <code>{dotted(finding.path)}</code>}{" "}
                  {finding.inChart}
                  {finding.line !== undefined && finding.line !== null && TEXT.findings.line(finding.line)}
                </span>{" "}
                <span class="message">
                  <Prose text={finding.message} />
                </span>
                {finding.hint !== undefined && finding.hint !== null && <span class="hint"> — <Prose text={finding.hint} /></span>}
              </button>
              <FindingAction finding={finding} />
              {reasons?.[finding.code] !== undefined && (
                <details>
                  <summary>{TEXT.findings.why}</summary>
                  <Prose text={reasons[finding.code] ?? ""} />
                </details>
              )}
            </li>
          ))}
          {[...withoutEffect.value.keys()].map((path) => (
            <li key={path} class="warning">
              <button type="button" class="finding" onClick={() => showSetting(path)}>
                <code class="where">{dotted(path)}</code> {noEffectText(path)}
              </button>
            </li>
          ))}
        </ul>
      )}
    </details>
  );
}

function Total() {
  const errorCount = errors.value.length;
  const warningCount = findings.value.length - errorCount;
  const counts = [errorCount > 0 ? TEXT.findings.errors(errorCount) : "", warningCount > 0 ? TEXT.findings.warnings(warningCount) : ""];
  const sampleCount = openSamples.value.length;
  if (sampleCount > 0) counts.push(TEXT.findings.samples(sampleCount));
  const openCount = tasks.value.length - errorCount - refusals.value.length - sampleCount + Number(isUndecided.value && errorCount === 0);
  if (openCount > 0) counts.push(TEXT.findings.open(openCount));
  const unknownCount = unknownKeys.value.length;
  if (unknownCount > 0) counts.push(TEXT.findings.unknownKeys(unknownCount));
  if (withoutEffect.value.size > unknownCount) counts.push(TEXT.findings.withoutEffect(withoutEffect.value.size - unknownCount));
  const change = verdict.value;
  if (change === "dangerous" || change === "needs-steps") counts.push(TEXT.findings.change[change]);
  const isChecked = checkedDraft.value !== null && change !== "planning";
  const look = errorCount > 0 || change === "dangerous" ? "error" : counts.some(Boolean) ? "warning" : isChecked && readiness.value.look !== "warning" ? "fine" : "";
  return (
    <span class="totals" role="status">
      <span class={`readiness ${readiness.value.look}`} data-expected={readiness.value.expected} data-checking={TEXT.findings.checking}>
        {readiness.value.text}
      </span>{" "}
      <span class={`total ${look}`}>{counts.filter(Boolean).join(", ") || (isChecked ? TEXT.findings.none : TEXT.findings.checking)}</span>
    </span>
  );
}
