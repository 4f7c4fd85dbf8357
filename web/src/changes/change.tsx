// The change of the running cluster: its effects, and the steps for the user's tool. Changes and Install show the same.
import type { ComponentChildren } from "preact";
import { release } from "../state/draft.ts";
import { existingValues, hasPastedManifests, isRunning, isStateKnown, runningChart } from "../state/existing.ts";
import { changingTool, hasChoice, manager, method } from "../state/method.ts";
import { changesNothing, planning, verdict } from "../state/plan.ts";
import { isGitOps } from "../state/tool.ts";
import { ApplyCommand, CliCommand } from "../steps/cli-command.tsx";
import { generatedNames } from "../steps/generated-secrets.tsx";
import { type Guide, Prerequisites, ValuesStep } from "../steps/prerequisites.tsx";
import { SecretsWarning } from "../steps/secrets-warning.tsx";
import { Step } from "../steps/step.tsx";
import { ToolQuestion } from "../steps/tool-question.tsx";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { isOtherChart, OtherChartNote } from "./other-chart.tsx";
import { ChangedSettings, CopyPlan, PlanSteps, PlanView } from "./plan.tsx";

const { change: TEXTS } = TEXT;

/** `children` are the steps after the change. */
export function ClusterChange({ guide, children }: { guide: Guide | undefined; children?: ComponentChildren }) {
  if (verdict.value === "invalid") return <p class="banner warning">{TEXT.changes.hasErrors}</p>;
  const { planned } = planning.value;
  // While the next plan is made, the steps of the last one keep their place.
  const hasSteps = method.value !== null || (verdict.value === "planning" && planned !== null && !changesNothing(planned));
  return (
    <>
      {!hasPastedManifests.value && isOtherChart(runningChart.value) && <OtherChartNote from={runningChart.value} />}
      <Effects />
      {hasSteps && hasChoice.value && <ToolQuestion />}
      {hasSteps && manager.value !== null && <p>{TEXTS.managed(TEXT.install.tools[manager.value])}</p>}
      <ol class="checklist">
        {hasSteps && (
          <>
            <Prerequisites installation={guide?.installation} generatesLater={method.value !== "commit"} />
            <ValuesStep />
            {guide !== undefined && <ChangeStep {...guide} />}
          </>
        )}
        {children}
      </ol>
    </>
  );
}

function Effects() {
  const { planned } = planning.value;
  const isPasted = hasPastedManifests.value;
  const isAlarming = planned !== null && planned.plan.verdict !== "safe";
  if (!isPasted && (verdict.value === "unknown" || !(isStateKnown.value || isAlarming))) {
    return (
      <>
        <p class="banner warning">{isOtherChart(runningChart.value) ? TEXTS.unknownEffect : TEXTS.unknown}</p>
        <ChangedSettings settings={planned?.settings ?? []} />
      </>
    );
  }
  return (
    <PlanView {...planning.value} hasOldValues={isRunning.value && existingValues.value !== null}>
      {!isPasted && <p class="about">{TEXTS.byValues}</p>}
      {planned !== null && isPasted && method.value !== null && method.value !== "plan" && <CopyPlan planned={planned} />}
    </PlanView>
  );
}

function ChangeStep({ commands, installation }: Guide) {
  const [how, using, { planned }] = [method.value, changingTool.value, planning.value];
  return (
    <Step title={TEXTS.title}>
      {how === null && <p class="about">{TEXT.plan.working}</p>}
      {how === "apply" && <ApplyCommand command={commands.apply} generated={generatedNames(installation)} />}
      {how === "plan" && <CliCommand label={TEXTS.getSteps} command={commands.plan} about={TEXTS.aboutPlan(TEXT.install.tools[using])} />}
      {how === "steps" && planned !== null && <PlanSteps planned={planned} />}
      {how !== null && isGitOps(using) && (
        <>
          <p>
            {how === "commit" ? TEXTS.commitNow : TEXTS.commitLater} {TEXTS.commit}
          </p>
          <SecretsWarning />
          <Snippet label={TEXTS.render} text={`${commands.render} > ${release.value.name}.yaml\n`} />
        </>
      )}
    </Step>
  );
}
