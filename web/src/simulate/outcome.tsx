// The result of a run in a sentence.
import type { Finding } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { judge } from "./judge.ts";
import { Repair } from "./repair.tsx";
import { result, trace } from "./run.ts";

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
  const { score } = result.value ?? {};
  if (run === null || !score) return null;
  const judgement = judge(score);
  return (
    <div class={`outcome ${judgement.look}`} role="status">
      <strong>{judgement.text}</strong>
      {run.cause !== null && !(score.until && score.verdict === "interrupted") && `: ${run.cause}`}
      <p class="about">
        {TEXT.simulate.numbers(!score.writes && !run.cutShort ? null : run.longestOutage, run.acknowledged, run.lost)}{" "}
        {run.leftOut > 0 && TEXT.simulate.notSimulated(run.leftOut)}{" "}
        {run.cutShort && TEXT.simulate.cutShort} {run.note}
      </p>
      <Repair score={score} />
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
