// The button beside a finding: it makes the proposed correction, or plays the scenario that the finding names.
import type { Correction, Finding } from "../engine/types.ts";
import { edit } from "../state/edits.ts";
import { keysOf, parentOf, pointer, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import { showScenario } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { formatValue } from "./schema.ts";

export function FindingAction({ finding: { path, correction, scenario } }: { finding: Finding }) {
  if (correction) return <CorrectButton path={path} correction={correction} />;
  if (!scenario) return null;
  return (
    <button type="button" class="finding-action" onClick={() => showScenario(scenario)}>
      {TEXT.findings.play}
    </button>
  );
}

function CorrectButton({ path, correction }: { path: string; correction: Correction }) {
  const isKey = "key" in correction;
  const change = isKey
    ? { path: parentOf(path) + pointer([correction.key]), value: valueAt(values.value, path), from: keysOf(path).at(-1) }
    : { path, value: correction.value };
  // Renaming the key would overwrite another value.
  if (isKey && valueAt(values.value, change.path) !== undefined) return null;
  return (
    <button
      type="button"
      class="finding-action"
      onClick={(event) => {
        // This button disappears, so the focus moves to the field or to the list.
        const inField = event.currentTarget.closest(".field") === null ? null : document.getElementById(`set${path}`);
        (inField ?? event.currentTarget.closest<HTMLElement>(".findings"))?.focus();
        edit({ ...change, undoStep: "" });
      }}
    >
      {TEXT.findings.correct(isKey ? correction.key : formatValue(correction.value))}
    </button>
  );
}
