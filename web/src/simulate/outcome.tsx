// The result of a run in a sentence.
import type { Finding, Played } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { result, trace } from "./run.ts";

/** The longest time without writes that still counts as good, in milliseconds. It is also the limit for single faults in findings. */
const MAX_OUTAGE = 10_000;

interface Judgement {
  look: "fine" | "warning" | "error";
  text: string;
}

function judge({ scenario, trace: run }: Played): Judgement | null {
  if (run === null) return null;
  const { verdict, states, longestOutage, lost } = run;
  if (verdict !== "held") return { look: lost > 0 || verdict === "split" ? "error" : "warning", text: TEXT.simulate.verdict[verdict] };
  // Some scenarios show a failure that needs a manual recovery. They hold, although nobody can write at the end.
  if (states.at(-1)?.writes === false) return { look: "warning", text: TEXT.simulate.heldWithoutWrites };
  // Before the first installation has finished, nobody can write. That is no outage.
  const isInstallation = scenario?.fromNothing === true && states.find((state) => state.writes)?.from === longestOutage;
  if (longestOutage > MAX_OUTAGE && !isInstallation) return { look: "warning", text: TEXT.simulate.heldWithOutage(longestOutage) };
  return { look: "fine", text: TEXT.simulate.verdict.held };
}

export function Outcome() {
  const problem = result.value?.findings[0];
  if (problem !== undefined) {
    return (
      <div class="outcome error" role="status">
        <strong>{TEXT.simulate.invalid}</strong>
        <p class="about">
          <ScenarioFinding finding={problem} />
        </p>
      </div>
    );
  }
  const run = trace.value;
  const judgement = result.value && judge(result.value);
  if (run === null || !judgement) return null;
  return (
    <div class={`outcome ${judgement.look}`} role="status">
      <strong>{judgement.text}</strong>
      {run.cause !== null && `: ${run.cause}`}
      <p class="about">
        {TEXT.simulate.numbers(run.longestOutage, run.acknowledged, run.lost)} {run.leftOut > 0 && TEXT.simulate.notSimulated(run.leftOut)}{" "}
        {run.cutShort && TEXT.simulate.cutShort}
      </p>
    </div>
  );
}

export function ScenarioFinding({ finding }: { finding: Finding }) {
  return (
    <>
      {finding.line && <span class="where">{TEXT.simulate.line(finding.line)}</span>} <strong>{finding.code}</strong>: {finding.message}
      {finding.hint && <span class="hint"> ({finding.hint})</span>}
    </>
  );
}
