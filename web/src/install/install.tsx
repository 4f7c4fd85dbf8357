// The tab Install: a numbered checklist that installs a new cluster, or changes the one that the user has pasted.
import { PlanView, usePlan } from "../changes/plan.tsx";
import { showRunningCluster } from "../changes/running.tsx";
import { ask } from "../engine/client.ts";
import type { Command, Installation } from "../engine/types.ts";
import { manifestsOf } from "../state/answers.ts";
import { hasPastedManifests, needsPastedManifests, pastedManifests, runningRelease } from "../state/comparison.ts";
import { type Draft, release } from "../state/draft.ts";
import { errors, picture } from "../state/results.ts";
import { showFinding } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import { ConnectStep } from "./connect.tsx";
import { downloadAs, downloadManifests, obstacle, stateOf } from "./downloads.ts";
import { OtherFiles, OtherTools } from "./other-ways.tsx";
import { RequirementsStep, SamplesStep } from "./requirements.tsx";
import { FileButton, Step } from "./step.tsx";
import { hasUsers, UsersStep } from "./users.tsx";
import "../ui/views.css";
import "./install.css";

interface Guide {
  installation: Installation;
  commands: Command[];
}

async function loadGuide(now: Draft, running: string): Promise<Guide> {
  const { stream } = await manifestsOf(now);
  const { commands } = await ask("commands", now);
  return { installation: await ask("installation", { manifests: stream, file: `${now.release.name}.yaml`, running }), commands };
}

export function Install() {
  const running = pastedManifests.value;
  const { answer: guide, failure } = useAnswer((now) => loadGuide(now, running), running);
  const isNew = !hasPastedManifests.value && !needsPastedManifests.value;
  return (
    <div class="install">
      {failure !== null && <p class="empty">{failure}</p>}
      {isNew && (
        <p class="about">
          {TEXT.install.isNew}{" "}
          <button type="button" class="quiet" onClick={showRunningCluster}>
            {TEXT.install.paste}
          </button>
        </p>
      )}
      {/* The commands for earlier values aren't shown while there are errors. */}
      {needsPastedManifests.value ? <PasteAgain /> : <Checklist installation={errors.value.length > 0 ? undefined : guide?.installation} />}
      {isNew && guide !== undefined && <OtherTools commands={guide.commands} />}
      <OtherFiles />
      <Links />
    </div>
  );
}

/** Without the running objects there is no plan, and a plain `kubectl apply` could lose data. */
const PasteAgain = () => (
  <section>
    <p class="banner warning">{TEXT.install.pasteAgain(release.value.name)}</p>
    <p class="downloads">
      <button type="button" class="main" onClick={showRunningCluster}>
        {TEXT.install.paste}
      </button>
      <button
        type="button"
        onClick={() => {
          runningRelease.value = "";
        }}
      >
        {TEXT.install.installNew}
      </button>
    </p>
  </section>
);

function Checklist({ installation }: { installation: Installation | undefined }) {
  const isRunning = hasPastedManifests.value;
  const requirements = installation?.requirements ?? [];
  const users = requirements.find(hasUsers);
  return (
    <ol class="checklist">
      <ErrorsStep />
      <SamplesStep />
      <RequirementsStep requirements={requirements.filter((one) => one !== users)} check={installation?.check ?? null} />
      {users !== undefined && <UsersStep secret={users.name} />}
      <FilesStep isRunning={isRunning} />
      {installation !== undefined && (
        <>
          {isRunning ? <PlanStep /> : <ApplyStep commands={installation.apply} />}
          <ConnectStep routes={installation.routes} />
          <BackupStep test={installation.backupTest ?? null} />
        </>
      )}
    </ol>
  );
}

function ErrorsStep() {
  const [first] = errors.value;
  if (first === undefined) return null;
  return (
    <Step title={TEXT.install.errors(errors.value.length)}>
      <p>
        <button type="button" onClick={() => showFinding(first)}>
          {TEXT.install.showError}
        </button>
      </p>
    </Step>
  );
}

/** The commands of a plan render the manifests themselves, so a running cluster needs only the values. */
function FilesStep({ isRunning }: { isRunning: boolean }) {
  const { manifests, values, valuesForPlan } = TEXT.install.aboutFiles;
  return (
    <Step title={isRunning ? TEXT.install.getValues : TEXT.install.getFiles}>
      {!isRunning && <FileButton name={`${release.value.name}.yaml`} state={stateOf("yaml")} obstacle={obstacle.value} download={downloadManifests} about={manifests} />}
      <FileButton name="values.yaml" state={stateOf("values")} obstacle={null} download={() => downloadAs("values")} about={isRunning ? valuesForPlan : values} />
    </Step>
  );
}

const ApplyStep = ({ commands }: { commands: string }) => (
  <Step title={TEXT.install.apply}>
    <Snippet label={TEXT.install.apply} text={commands} />
  </Step>
);

const PlanStep = () => (
  <li>
    <PlanView {...usePlan(pastedManifests.value, true)} title={TEXT.install.followPlan} />
  </li>
);

function BackupStep({ test }: { test: string | null }) {
  const { name, namespace } = release.value;
  const { title, scheduled, automatic } = TEXT.install.backup;
  if (test === null && (picture.value?.backups.length ?? 0) === 0) return null;
  return (
    <Step title={title}>
      <p class="about">{test === null ? automatic : scheduled}</p>
      <Snippet label={title} text={test ?? `rqchart status ${name} --namespace ${namespace}\n`} />
    </Step>
  );
}

function Links() {
  const { about, pages } = TEXT.install.links;
  return (
    <p class="about links">
      {about}
      {pages.map(({ title, url }) => (
        <a key={url} href={url} rel="noreferrer" target="_blank">
          {title}
        </a>
      ))}
    </p>
  );
}
