// The steps that install a new cluster with the chosen tool.
import type { Commands, Tool } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { namedChart } from "../state/package.ts";
import { isGitOps, tool, usesManifests } from "../state/tool.ts";
import { ChartPackage } from "../steps/chart-package.tsx";
import { ApplyCommand, CliCommand } from "../steps/cli-command.tsx";
import { downloadManifests, obstacle, stateOf } from "../steps/downloads.ts";
import { generatedNames } from "../steps/generated-secrets.tsx";
import { type Guide, ValuesButton, ValuesStep } from "../steps/prerequisites.tsx";
import { SecretsWarning } from "../steps/secrets-warning.tsx";
import { FileButton, Step } from "../steps/step.tsx";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";

const { install: TEXTS } = TEXT;

const textFor = ({ commands }: Commands, wanted: Tool): string => commands.find((command) => command.tool === wanted)?.text ?? "";

/** Joins lines of commands so that they stop at a failure. Otherwise the pods of an older release could look like success. */
const chain = (lines: string): string => `${lines.trimEnd().split(/(?: &&)?\n */).join(" &&\n  ")}\n`;

export const DeploySteps = ({ guide }: { guide: Guide | undefined }) => (
  <>
    {usesManifests.value ? <FilesStep /> : <ValuesStep />}
    {guide !== undefined && (isGitOps(tool.value) ? <GitOpsSteps controller={tool.value} {...guide} /> : <ApplyStep {...guide} />)}
  </>
);

function FilesStep() {
  const { manifests, values } = TEXTS.aboutFiles;
  return (
    <Step title={TEXTS.getFiles}>
      <FileButton name={`${release.value.name}.yaml`} state={stateOf("yaml")} obstacle={obstacle.value} download={downloadManifests} about={manifests} />
      <ValuesButton about={values} />
      <ChartPackage />
    </Step>
  );
}

const ApplyStep = ({ installation, commands }: Guide) => (
  <Step title={tool.value === "kubectl" ? TEXTS.apply : TEXTS.installRelease}>
    {tool.value === "kubectl" && <Snippet label={TEXTS.apply} text={chain(installation.apply)} />}
    {tool.value === "rqchart" && <ApplyCommand command={commands.apply} generated={generatedNames(installation)} />}
    {tool.value === "helm" && <CliCommand label={TEXTS.installRelease} command={chain(textFor(commands, "helm") + installation.wait)} about={TEXTS.aboutHelm} />}
  </Step>
);

/** The arguments of `kubectl wait` until a controller has created the StatefulSets. */
const SYNCED = {
  argo: (name: string): string => `--namespace argocd applications.argoproj.io/${name} --for=jsonpath='{.status.sync.status}'=Synced`,
  flux: (name: string): string => `--namespace flux-system kustomization/${name} --for=condition=Ready`,
};

function GitOpsSteps({ controller, installation, commands }: Guide & { controller: "argo" | "flux" }) {
  const { name } = release.value;
  const { commit, aboutCommit, save, create, later, [controller]: own } = TEXTS.gitOps;
  const file = `${name}-${controller}.yaml`;
  return (
    <>
      <Step title={commit}>
        <SecretsWarning />
        <p>
          <Prose text={aboutCommit(`${name}.yaml`, commands.folder)} />
        </p>
        {namedChart.value !== null && (
          <>
            <p>
              <Prose text={TEXTS.gitOps.releaseFile} />
            </p>
            <Snippet label={TEXT.change.render} text={`mkdir -p ${commands.folder} &&\n  ${commands.render} > ${commands.folder}/${name}.yaml\n`} />
          </>
        )}
      </Step>
      <Step title={own.title}>
        <p class="about">
          <Prose text={`${save(file)} ${own.access}`} />
        </p>
        <Snippet label={file} text={textFor(commands, controller)} />
        {/* Unlike apply, create never redirects the object of another release with this name, which would prune that release. */}
        <Snippet label={create} text={chain(`kubectl create -f ${file}\nkubectl wait ${SYNCED[controller](name)} --timeout=5m\n${installation.wait}`)} />
        <p class="about">{later(TEXTS.tools[controller])}</p>
      </Step>
    </>
  );
}
