// The button beside a finding: it makes the proposed correction, or plays the scenario that the finding names.
import type { Correction, Finding } from "../engine/types.ts";
import { editTogether } from "../state/edits.ts";
import { dotted } from "../state/json.ts";
import { values } from "../state/results.ts";
import { showScenario } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { correcting } from "./corrections.ts";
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
  const edits = correcting(values.value, path, correction);
  if (edits.length === 0) return null;
  return (
    <button
      type="button"
      class="finding-action"
      onClick={(event) => {
        // This button disappears, so the focus moves to the field or to the list.
        const inField = event.currentTarget.closest(".field") === null ? null : document.getElementById(`set${path}`);
        (inField ?? event.currentTarget.closest<HTMLElement>(".findings"))?.focus();
        editTogether(edits);
      }}
    >
      {"move" in correction ? TEXT.findings.move(dotted(correction.move)) : TEXT.findings.correct("key" in correction ? correction.key : formatValue(correction.value))}
    </button>
  );
}
