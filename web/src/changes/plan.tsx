// What applying the values does to a running cluster, and the steps for it.
import type { ComponentChildren } from "preact";
import { ask } from "../engine/client.ts";
import type { Finding, ObjectChange, Planned, PlanStep, Restart } from "../engine/types.ts";
import { commandsOf, manifestsOf } from "../state/answers.ts";
import type { Draft } from "../state/draft.ts";
import { existingValues } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { showSetting } from "../state/views.ts";
import { ApplyCommand } from "../steps/apply-command.tsx";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { download } from "../ui/download.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import "../ui/views.css";
import "./plan.css";

const CHANGES = TEXT.changes.change;
const LOOKS = { safe: "fine", "needs-steps": "warning", dangerous: "error" } as const;

interface PlannedChange extends Planned {
  /** The command `rqchart apply` for the release. */
  applyCommand: string;
}

/** Plans the change to new values. Without the old manifests, it renders the old values. */
async function makePlan(oldValues: string, oldManifests: string | null, to: Draft): Promise<PlannedChange> {
  const old = oldManifests ?? (await ask("manifests", { release: to.release, text: oldValues })).stream;
  const { render: command, apply } = await commandsOf(to);
  const values = { release: to.release, from: oldValues, to: to.text };
  return { ...(await ask("plan", { old, new: (await manifestsOf(to)).stream, command, values })), applyCommand: apply };
}

interface Planning {
  planned: PlannedChange | null;
  failure: string | null;
  isOutdated: boolean;
}

/** Plans the change to the present draft. `from` is the text of manifests or of values. */
export function usePlan(from: string, isManifests: boolean): Planning {
  const load = async (now: Draft): Promise<PlannedChange> =>
    isManifests ? makePlan(JSON.stringify(existingValues.peek() ?? {}), from, now) : makePlan(from, null, now);
  const { answer: planned = null, ...rest } = useAnswer(load, from, !isManifests || from.trim() !== "");
  return { planned, ...rest };
}

interface PlanViewProps extends Planning {
  title?: string;
  /** What the user must do before the steps. */
  children?: ComponentChildren;
}

export function PlanView({ planned, failure, isOutdated, title = TEXT.plan.title, children }: PlanViewProps) {
  return (
    <section class="plan" aria-busy={isOutdated}>
      <h2>{title}</h2>
      {isOutdated && <p class="updating">{TEXT.plan.outdated}</p>}
      {failure !== null && (
        <p class="banner error" role="alert">
          {TEXT.plan.failed} {failure}
        </p>
      )}
      {planned === null && failure === null && <p class="about">{TEXT.plan.working}</p>}
      {planned !== null && <Outcome planned={planned}>{children}</Outcome>}
    </section>
  );
}

function Outcome({ planned, children }: { planned: PlannedChange; children: ComponentChildren }) {
  const { plan: { verdict, consequences, objects, restarts, steps }, markdown, script, lost, warnings, canApply, applyCommand } = planned;
  if (objects.length === 0 && consequences.length === 0) return <p class="about">{TEXT.plan.same}</p>;
  const isApplyFirst = canApply && verdict !== "safe";
  return (
    <>
      <div class={`outcome ${LOOKS[verdict]}`} role="status">
        <strong>{TEXT.plan.verdict[verdict]}</strong>
        <ul>
          {consequences.map((consequence, index) => (
            <li key={index} class={index < lost ? "about lost" : "about"}>
              {consequence.object && <code>{consequence.object}</code>} {consequence.message}
            </li>
          ))}
        </ul>
      </div>
      {warnings.length > 0 && <NewWarnings warnings={warnings} />}
      {objects.length > 0 && <ChangedObjects objects={objects} />}
      {restarts.length > 0 && <Restarts restarts={restarts} />}
      {steps.length > 0 && (
        <>
          {children}
          {isApplyFirst && <ApplyCommand title={TEXT.plan.apply.first} command={applyCommand} />}
          <Steps title={isApplyFirst ? TEXT.plan.stepsInstead : TEXT.plan.steps} steps={steps} />
          {canApply && !isApplyFirst && <ApplyCommand title={TEXT.plan.apply.second} command={applyCommand} />}
        </>
      )}
      <p class="downloads">
        <button type="button" onClick={() => download("plan.sh", script, "text/x-shellscript")}>
          {TEXT.plan.script}
        </button>
        <button type="button" onClick={() => copy(markdown)}>
          {TEXT.plan.markdown}
        </button>
      </p>
    </>
  );
}

const NewWarnings = ({ warnings }: { warnings: readonly Finding[] }) => (
  <div class="outcome warning new-warnings">
    <strong>{TEXT.plan.warnings(warnings.length)}</strong>
    <ul>
      {warnings.map(({ path, message, hint }) => (
        <li key={path + message} class="about">
          {path !== "" && (
            <button type="button" class="quiet" onClick={() => showSetting(path)}>
              <code>{dotted(path)}</code>
            </button>
          )}{" "}
          <Prose text={hint ? `${message} — ${hint}` : message} />
        </li>
      ))}
    </ul>
  </div>
);

const ChangedObjects = ({ objects }: { objects: readonly ObjectChange[] }) => (
  <details class="more">
    <summary>{TEXT.plan.objects(objects.length)}</summary>
    <ul>
      {objects.map(({ kind, name, change, fields = [] }) => (
        <li key={`${kind}/${name}`}>
          <span class={`change ${change}`}>{CHANGES[change]}</span> {kind} <code>{name}</code>
          <ul class="about">
            {fields.map(({ path, from, to }) => (
              <li key={path}>
                <code>{path}</code>: {from ?? TEXT.plan.nothing} → {to ?? TEXT.plan.nothing}
              </li>
            ))}
          </ul>
        </li>
      ))}
    </ul>
  </details>
);

const Restarts = ({ restarts }: { restarts: readonly Restart[] }) => (
  <div class="restarts">
    <h3>{TEXT.plan.restarts}</h3>
    <table>
      <thead>
        <tr>
          <th scope="col">{TEXT.plan.columns.pod}</th>
          <th scope="col">{TEXT.plan.columns.votes}</th>
          <th scope="col">{TEXT.plan.columns.meanwhile}</th>
        </tr>
      </thead>
      <tbody>
        {restarts.map((restart) => (
          <tr key={restart.pod}>
            <th scope="row">{restart.pod}</th>
            <td>{restart.votes ? TEXT.plan.yes : TEXT.plan.no}</td>
            <td>{restart.standing && TEXT.plan.standing(restart.standing)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
);

const Steps = ({ title, steps }: { title: string; steps: readonly PlanStep[] }) => (
  <div class="command">
    <h3>{title}</h3>
    <ol>
      {steps.map((step, index) => (
        <li key={index}>
          {step.text}
          {step.commands.length > 0 && <Snippet label={step.text} text={step.commands.join("\n")} />}
        </li>
      ))}
    </ol>
  </div>
);
