// The steps before a cluster is installed or changed. Changes and Install show the same ones.
import { ask } from "../engine/client.ts";
import type { Installation, Requirement } from "../engine/types.ts";
import { manifestsOf } from "../state/answers.ts";
import { pastedManifests } from "../state/comparison.ts";
import type { Draft } from "../state/draft.ts";
import { move } from "../state/existing.ts";
import { TEXT } from "../text.ts";
import { downloadAs, stateOf } from "./downloads.ts";
import { MovedSecretsStep } from "./moved-secrets.tsx";
import { RequirementsStep } from "./requirements.tsx";
import { FileButton, Step } from "./step.tsx";
import { hasUsers, username, UsersStep } from "./users.tsx";

/** Returns what to do before and after a draft is applied. Whatever a pasted cluster uses exists already. */
export async function loadInstallation(now: Draft): Promise<Installation> {
  const { stream } = await manifestsOf(now);
  return ask("installation", { manifests: stream, file: `${now.release.name}.yaml`, running: pastedManifests.peek(), user: username.peek() });
}

const isMoved = ({ kind, name }: Requirement): boolean => kind === "Secret" && move.value?.secretNames.includes(name) === true;

export function Prerequisites({ installation }: { installation: Installation | undefined }) {
  const requirements = installation?.requirements ?? [];
  const moved = requirements.filter(isMoved).map(({ name }) => name);
  const others = requirements.filter((one) => !isMoved(one));
  const users = others.find(hasUsers);
  return (
    <>
      <RequirementsStep requirements={others.filter((one) => one !== users)} check={installation?.check ?? null} />
      {moved.length > 0 && <MovedSecretsStep names={moved} />}
      {users !== undefined && <UsersStep secret={users.name} address={installation?.application?.address ?? null} />}
    </>
  );
}

export const ValuesButton = ({ about }: { about: string }) => (
  <FileButton name="values.yaml" state={stateOf("values")} obstacle={null} download={() => downloadAs("values")} about={about} />
);

/** The commands that change a cluster render the manifests themselves, so they need only the values. */
export const ValuesStep = () => (
  <Step title={TEXT.install.getValues}>
    <ValuesButton about={TEXT.install.aboutFiles.valuesForPlan} />
  </Step>
);
