// What a person must do after a run that the cluster doesn't get over by itself.
import type { Scenario, Score } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

const { repairs } = TEXT.simulate;

function repairOf({ verdict, writes, until }: Score, { steps }: Scenario): keyof typeof repairs | null {
  const cuts = steps.filter(({ what }) => what === "powerCut" || what === "cutOff");
  if (verdict === "lost") return "restore";
  if (verdict === "led" || verdict === "split") return "inspect";
  if (until === "scaleUp") return "scaleUp";
  if (until === "return" && cuts.length === 0) return steps.some(({ what }) => what === "drain") ? "uncordon" : "restart";
  const isGone = cuts.some((step) => !step.for) && !steps.some(({ what }) => what === "restore");
  if (until === "return" || (isGone && verdict !== "held")) return "machine";
  if (until === "recovery" || !writes) return "recover";
  return verdict === "degraded" || verdict === "stuck" ? "inspect" : null;
}

export function Repair({ score, scenario }: { score: Score; scenario: Scenario }) {
  const repair = repairOf(score, scenario);
  if (repair === null) return null;
  const { name, namespace } = release.value;
  return (
    <p class="about repair">
      <b>{TEXT.simulate.repair}</b> <Prose text={repairs[repair](`${name} --namespace ${namespace}`)} />
    </p>
  );
}
