// The tab Install: a numbered checklist that installs a new cluster, or changes the one that runs.
import type { ComponentChildren } from "preact";
import { ClusterChange } from "../changes/change.tsx";
import { showRunningCluster } from "../changes/open.ts";
import { source } from "../state/data.ts";
import { release } from "../state/draft.ts";
import { answerNew, isUndecided, move, needsPastedManifests } from "../state/existing.ts";
import { verdict } from "../state/plan.ts";
import { featureLines, isPaused, neededNodes, picture } from "../state/results.ts";
import { isGitOps, tool } from "../state/tool.ts";
import { CliCommand } from "../steps/cli-command.tsx";
import { FirstSqlStep } from "../steps/first-sql.tsx";
import { generatedNames } from "../steps/generated-secrets.tsx";
import { type Guide, Prerequisites, useGuide } from "../steps/prerequisites.tsx";
import { Step } from "../steps/step.tsx";
import { ToolQuestion } from "../steps/tool-question.tsx";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { AddressStep, Hooks, NotesStep } from "./application.tsx";
import { ApplicationStep, ConnectStep } from "./connect.tsx";
import { DeploySteps } from "./deploy.tsx";
import { loadCommand } from "./load-command.ts";
import { OtherFiles, RenderCommands } from "./other-ways.tsx";
import "../ui/views.css";

/** `beforeApply` has the steps that come first if `rqchart apply` installs a new cluster. */
export function Install({ beforeApply }: { beforeApply: ComponentChildren }) {
  const { guide, failure, isOutdated } = useGuide();
  const pause = featureLines.value.find(({ feature }) => feature === "pause");
  const checklist = verdict.value === null ? <NewChecklist guide={guide} beforeApply={beforeApply} /> : <ChangeChecklist guide={guide} />;
  return (
    <div class="install" aria-busy={isOutdated}>
      {isOutdated && guide !== undefined && <p class="updating">{TEXT.updating}</p>}
      {failure !== null && <p class="empty">{failure}</p>}
      {pause !== undefined && <p class="banner warning">{pause.text}</p>}
      {neededNodes.value > 0 && <p class="about">{TEXT.install.nodes(neededNodes.value)}</p>}
      {isUndecided.value ? <p class="banner warning">{TEXT.importQuestion.first}</p> : checklist}
      <OtherFiles generated={generatedNames(guide?.installation)} />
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
      {isMove && (
        <button type="button" class="quiet" onClick={answerNew}>
          {TEXT.running.endMove}
        </button>
      )}
    </p>
  );
}

const NewChecklist = ({ guide, beforeApply }: { guide: Guide | undefined; beforeApply: ComponentChildren }) => (
  <>
    <NewClusterNote />
    <ToolQuestion />
    <Hooks hooks={guide?.installation.hooks ?? []} />
    <ol class="checklist">
      {guide !== undefined && tool.value === "rqchart" && beforeApply}
      <Prerequisites installation={guide?.installation} generatesLater={tool.value === "rqchart"} />
      <DeploySteps guide={guide} />
      <LaterSteps guide={guide} isNew />
    </ol>
    {guide !== undefined && tool.value === "kubectl" && <RenderCommands commands={guide.commands.commands} />}
  </>
);

const ChangeChecklist = ({ guide }: { guide: Guide | undefined }) => (
  <>
    {needsPastedManifests.value && (
      <p class="about">
        {TEXT.install.runsAlready(release.value.name)}{" "}
        <button type="button" class="quiet" onClick={showRunningCluster}>
          {TEXT.install.paste}
        </button>
        <button type="button" class="quiet" onClick={answerNew}>
          {TEXT.install.installNew}
        </button>
      </p>
    )}
    <Hooks hooks={guide?.installation.hooks ?? []} />
    <ClusterChange guide={guide}>
      <LaterSteps guide={guide} isNew={false} />
    </ClusterChange>
  </>
);

/** The steps for a cluster whose pods are ready. */
function LaterSteps({ guide, isNew }: { guide: Guide | undefined; isNew: boolean }) {
  if (guide === undefined || isPaused.value) return null;
  const { routes, backupTest = null, application = null } = guide.installation;
  return (
    <>
      {isNew && <FirstSqlStep />}
      <LoadStep />
      <AddressStep />
      <NotesStep />
      <ConnectStep routes={routes} />
      <BackupStep test={backupTest} isEmpty={isNew && source.value === null} />
      <ApplicationStep application={application} isNew={isNew} />
    </>
  );
}

function LoadStep() {
  if (source.value === null) return null;
  const { kind, name } = source.value;
  const { load, gitOps } = TEXT.install;
  return (
    <Step title={load.title}>
      {isGitOps(tool.value) && (
        <p>
          <Prose text={gitOps[tool.value].pause(release.value.name)} />
        </p>
      )}
      <CliCommand label={load.title} command={loadCommand(kind, name || load.noName, release.value)} about={`${load[kind]} ${load.about}`} />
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
