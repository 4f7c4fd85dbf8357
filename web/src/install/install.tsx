// The tab Install: a numbered checklist that installs a new cluster, or changes the one that the user has pasted.
import { showRunningCluster } from "../changes/open.ts";
import { PlanView, usePlan } from "../changes/plan.tsx";
import type { Commands, Installation } from "../engine/types.ts";
import { commandsOf } from "../state/answers.ts";
import { hasPastedManifests, pastedManifests } from "../state/comparison.ts";
import { source } from "../state/data.ts";
import { type Draft, release } from "../state/draft.ts";
import { move, needsPastedManifests, setRunning } from "../state/existing.ts";
import { errors, featureLines, isPaused, picture } from "../state/results.ts";
import { ApplyCommand } from "../steps/apply-command.tsx";
import { downloadManifests, obstacle, stateOf } from "../steps/downloads.ts";
import { loadInstallation, Prerequisites, ValuesButton, ValuesStep } from "../steps/prerequisites.tsx";
import { FileButton, Step } from "../steps/step.tsx";
import { username } from "../steps/users.tsx";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import { ApplicationStep, ConnectStep } from "./connect.tsx";
import { loadCommand } from "./load-command.ts";
import { OtherFiles, OtherTools } from "./other-ways.tsx";
import "../ui/views.css";

interface Guide {
  installation: Installation;
  commands: Commands;
}

async function loadGuide(now: Draft): Promise<Guide> {
  const [installation, commands] = await Promise.all([loadInstallation(now), commandsOf(now)]);
  return { installation, commands };
}

export function Install() {
  const { answer, failure, isOutdated } = useAnswer(loadGuide, `${username.value}\n${pastedManifests.value}`);
  // The commands for earlier values aren't shown while there are errors.
  const guide = errors.value.length > 0 ? undefined : answer;
  const pause = featureLines.value.find(({ feature }) => feature === "pause");
  const isNew = !hasPastedManifests.value && !needsPastedManifests.value;
  return (
    <div class="install" aria-busy={isOutdated}>
      {isOutdated && guide !== undefined && <p class="updating">{TEXT.updating}</p>}
      {failure !== null && <p class="empty">{failure}</p>}
      {isNew && <NewClusterNote />}
      {pause !== undefined && <p class="banner warning">{pause.text}</p>}
      {needsPastedManifests.value ? <WithoutObjects guide={guide} /> : <Checklist guide={guide} />}
      {isNew && guide !== undefined && <OtherTools commands={guide.commands.commands} />}
      <OtherFiles />
      <Links />
    </div>
  );
}

function NewClusterNote() {
  const isMove = move.value !== null;
  return (
    <p class={isMove ? "banner warning" : "about"}>
      {isMove ? TEXT.install.isMove : TEXT.install.isNew}{" "}
      <button type="button" class={isMove ? "" : "quiet"} onClick={showRunningCluster}>
        {isMove ? TEXT.install.pasteOld : TEXT.install.paste}
      </button>
    </p>
  );
}

/** Without the running objects the page has no plan, and a plain `kubectl apply` could lose data. `rqchart apply` makes its own plan. */
const WithoutObjects = ({ guide }: { guide: Guide | undefined }) => (
  <section>
    <p class="banner warning">{TEXT.install.runsAlready(release.value.name)}</p>
    <ValuesButton about={TEXT.install.aboutFiles.valuesForApply} />
    {guide !== undefined && <ApplyCommand title={TEXT.plan.apply.first} command={guide.commands.apply} />}
    <p class="downloads">
      <button type="button" onClick={showRunningCluster}>
        {TEXT.install.paste}
      </button>
      <button type="button" class="quiet" onClick={() => setRunning(false)}>
        {TEXT.install.installNew}
      </button>
    </p>
  </section>
);

function Checklist({ guide }: { guide: Guide | undefined }) {
  const isPasted = hasPastedManifests.value;
  return (
    <ol class="checklist">
      <Prerequisites installation={guide?.installation} />
      {isPasted ? <ValuesStep /> : <FilesStep />}
      {guide !== undefined && (isPasted ? <PlanStep /> : <ApplyStep {...guide} />)}
      {guide !== undefined && !isPaused.value && (
        <>
          <LoadStep />
          <ConnectStep routes={guide.installation.routes} />
          <BackupStep test={guide.installation.backupTest ?? null} isEmpty={!isPasted && source.value === null} />
          <ApplicationStep application={guide.installation.application ?? null} isNew={!isPasted} />
        </>
      )}
    </ol>
  );
}

function FilesStep() {
  const { manifests, values } = TEXT.install.aboutFiles;
  return (
    <Step title={TEXT.install.getFiles}>
      <FileButton name={`${release.value.name}.yaml`} state={stateOf("yaml")} obstacle={obstacle.value} download={downloadManifests} about={manifests} />
      <ValuesButton about={values} />
    </Step>
  );
}

/** kubectl comes first, because a visitor has it already. */
const ApplyStep = ({ installation, commands }: Guide) => (
  <Step title={TEXT.install.apply}>
    <Snippet label={TEXT.install.apply} text={installation.apply} />
    <ApplyCommand title={TEXT.plan.apply.second} command={commands.apply} />
  </Step>
);

const PlanStep = () => (
  <li>
    <PlanView {...usePlan(pastedManifests.value, true)} title={TEXT.install.followPlan} />
  </li>
);

function LoadStep() {
  if (source.value === null) return null;
  const { kind, name } = source.value;
  const { load, cli } = TEXT.install;
  return (
    <Step title={load.title}>
      <p class="about">
        {load[kind]} {load.about}{" "}
        <a href={cli.url} rel="noreferrer" target="_blank">
          {cli.get}
        </a>
      </p>
      <Snippet label={load.title} text={loadCommand(kind, name || load.noName, release.value)} />
    </Step>
  );
}

function BackupStep({ test, isEmpty }: { test: string | null; isEmpty: boolean }) {
  const { name, namespace } = release.value;
  const { title, scheduled, automatic, restore } = TEXT.install.backup;
  if (test === null && (picture.value?.backups.length ?? 0) === 0) return null;
  return (
    <Step title={title}>
      <p class="about">{test === null ? automatic : scheduled}</p>
      <Snippet label={title} text={test ?? `rqchart status ${name} --namespace ${namespace}\n`} />
      {test !== null && isEmpty && (
        <>
          <p class="about">{restore}</p>
          <Snippet label={restore} text={`rqchart restore ${name} --namespace ${namespace} --from-copy latest\n`} />
        </>
      )}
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
