// The steps before a cluster is installed or changed. Changes and Install show the same ones.
import { ask } from "../engine/client.ts";
import type { Commands, Installation, Requirement } from "../engine/types.ts";
import { commandsOf, manifestsOf } from "../state/answers.ts";
import { isRunning, move } from "../state/existing.ts";
import { baseline, runningObjects } from "../state/plan.ts";
import { errors } from "../state/results.ts";
import type { Draft } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { useAnswer } from "../ui/use-answer.ts";
import { ChartPackage } from "./chart-package.tsx";
import { downloadAs, stateOf } from "./downloads.ts";
import { generatedSecrets, GeneratedSecretsStep } from "./generated-secrets.tsx";
import { MovedSecretsStep } from "./moved-secrets.tsx";
import { RequirementsStep } from "./requirements.tsx";
import { FileButton, Step } from "./step.tsx";
import { applicationUser, hasUsers, UsersStep } from "./users.tsx";

/** The commands for a draft, and what to do before and after them. */
export interface Guide {
  installation: Installation;
  commands: Commands;
}

async function loadGuide(now: Draft): Promise<Guide> {
  const [{ stream }, commands] = await Promise.all([manifestsOf(now), commandsOf(now)]);
  const running = await runningObjects(now, stream);
  return { installation: await ask("installation", { manifests: stream, file: `${now.release.name}.yaml`, running, user: applicationUser.peek() }), commands };
}

/** Loads the guide. There is none while the values have errors. */
export function useGuide(): { guide: Guide | undefined; failure: string | null; isOutdated: boolean } {
  const { answer, ...rest } = useAnswer(loadGuide, [applicationUser.value, isRunning.value, baseline.value?.chart, baseline.value?.manifests ?? baseline.value?.values].join("\n"));
  return { guide: errors.value.length > 0 ? undefined : answer, ...rest };
}

const isMoved = ({ kind, name }: Requirement): boolean => kind === "Secret" && move.value?.secretNames.includes(name) === true;

interface PrerequisitesProps {
  installation: Installation | undefined;
  /** Whether a later step creates the generated Secrets. `rqchart apply` does, and so do the steps of a plan. */
  generatesLater: boolean;
}

export function Prerequisites({ installation, generatesLater }: PrerequisitesProps) {
  const requirements = installation?.requirements.filter(({ isGenerated }) => !isGenerated) ?? [];
  // The check would report those Secrets as missing.
  const check = generatesLater && generatedSecrets(installation).length > 0 ? null : (installation?.check ?? null);
  const moved = requirements.filter(isMoved).map(({ name }) => name);
  const others = requirements.filter((one) => !isMoved(one));
  const users = others.find(hasUsers);
  return (
    <>
      <RequirementsStep requirements={others.filter((one) => one !== users)} check={check} />
      {moved.length > 0 && <MovedSecretsStep names={moved} />}
      {users !== undefined && <UsersStep secret={users.name} address={installation?.application?.address ?? null} />}
      {!generatesLater && <GeneratedSecretsStep installation={installation} />}
    </>
  );
}

export const ValuesButton = ({ about }: { about: string }) => (
  <FileButton name="values.yaml" state={stateOf("values")} obstacle={null} download={() => downloadAs("values")} about={about} />
);

/** The step before commands that render the manifests themselves. */
export const ValuesStep = () => (
  <Step title={TEXT.install.getValues}>
    <ValuesButton about={TEXT.install.aboutFiles.valuesForPlan} />
    <ChartPackage />
  </Step>
);
