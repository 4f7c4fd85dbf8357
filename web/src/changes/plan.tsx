// What applying the values does to a running cluster, and the steps for it.
import type { ComponentChildren } from "preact";
import type { ChangedSetting, Finding, ObjectChange, Planned, Restart } from "../engine/types.ts";
import { settingAt } from "../form/visible.ts";
import { dotted } from "../state/json.ts";
import { changesNothing, type Planning } from "../state/plan.ts";
import { LOOKS } from "../state/readiness.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { download } from "../ui/download.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";
import "../ui/views.css";
import "./plan.css";

const CHANGES = TEXT.changes.change;

interface PlanViewProps extends Planning {
  /** Whether the old values are known, so that the changed settings can be listed. */
  hasOldValues?: boolean;
  /** The steps, which follow the effects. */
  children?: ComponentChildren;
}

export function PlanView({ planned, failure, isOutdated, hasOldValues = true, children }: PlanViewProps) {
  return (
    <section class="plan" aria-busy={isOutdated}>
      <h2>{TEXT.plan.title}</h2>
      {isOutdated && <p class="updating">{TEXT.plan.outdated}</p>}
      {failure !== null && (
        <p class="banner error" role="alert">
          {TEXT.plan.failed} {failure}
        </p>
      )}
      {planned === null && failure === null && <p class="about">{TEXT.plan.working}</p>}
      {planned !== null && <Outcome planned={planned} hasOldValues={hasOldValues} />}
      {children}
    </section>
  );
}

function Outcome({ planned, hasOldValues }: { planned: Planned; hasOldValues: boolean }) {
  const { plan: { verdict, consequences, objects, restarts }, lost, warnings, settings } = planned;
  if (changesNothing(planned)) return <p class="about">{TEXT.plan.same}</p>;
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
      {hasOldValues && <ChangedSettings settings={settings} />}
      {objects.length > 0 && <ChangedObjects objects={objects} />}
      {restarts.length > 0 && <Restarts restarts={restarts} />}
    </>
  );
}

/** The engine hides the secrets among the settings, and a chart's schema marks its own. */
const describe = (path: string, value: string | null): string => (value === null ? TEXT.form.unset : settingAt(path)?.isSecret === true ? TEXT.form.hidden : value);

export function ChangedSettings({ settings }: { settings: readonly ChangedSetting[] }) {
  if (settings.length === 0) return null;
  return (
    <div>
      <h3>{TEXT.changes.settings}</h3>
      <ul class="effects">
        {settings.map(({ setting, from, to }) => (
          <li key={setting}>
            <button type="button" class="quiet" onClick={() => showSetting(setting)}>
              <code>{dotted(setting)}</code>
            </button>{" "}
            {describe(setting, from)} → <b>{describe(setting, to)}</b>
          </li>
        ))}
      </ul>
    </div>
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

export const PlanSteps = ({ planned: { plan, script } }: { planned: Planned }) => (
  <div class="command plan-steps">
    <h3>{TEXT.plan.steps}</h3>
    <ol>
      {plan.steps.map((step, index) => (
        <li key={index}>
          {step.text}
          {step.commands.length > 0 && <Snippet label={step.text} text={step.commands.join("\n")} />}
        </li>
      ))}
    </ol>
    <button type="button" onClick={() => download("plan.sh", script, "text/x-shellscript")}>
      {TEXT.plan.script}
    </button>
  </div>
);

export const CopyPlan = ({ planned }: { planned: Planned }) => (
  <p class="downloads">
    <button type="button" onClick={() => copy(planned.markdown)}>
      {TEXT.plan.markdown}
    </button>
  </p>
);
