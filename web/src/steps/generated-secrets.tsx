// The step that creates the Secrets which the values ask rqchart to generate. `rqchart apply` needs no such step.
import type { Installation, Requirement } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { CliCommand } from "./cli-command.tsx";
import { Step } from "./step.tsx";
import { hasUsers } from "./users.tsx";

const { generated: TEXTS } = TEXT.install;

export const generatedSecrets = (installation: Installation | undefined): Requirement[] => installation?.requirements.filter(({ isGenerated }) => isGenerated) ?? [];
export const generatedNames = (installation: Installation | undefined): string[] => generatedSecrets(installation).map(({ name }) => name);

const PASSWORD_TEMPLATE = `'{{index .data "user.app.password" | base64decode}}'`;

export function GeneratedSecretsStep({ installation }: { installation: Installation | undefined }) {
  const secrets = generatedSecrets(installation);
  if (secrets.length === 0) return null;
  const users = secrets.find(hasUsers);
  return (
    <Step title={TEXTS.title}>
      <CliCommand label={TEXTS.title} command={secrets.map(({ command }) => command).join("\n")} about={TEXTS.about(generatedNames(installation))} />
      {users !== undefined && (
        <details class="more">
          <summary>{TEXTS.read}</summary>
          <Snippet label={TEXTS.read} text={`kubectl get secret ${users.name} --namespace ${release.value.namespace} -o go-template=${PASSWORD_TEMPLATE}\n`} />
        </details>
      )}
    </Step>
  );
}
