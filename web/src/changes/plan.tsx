// What applying the values does to a running cluster, and the steps for it.
import { ask } from "../engine/client.ts";
import type { Input, ObjectChange, Planned, PlanStep, Restart } from "../engine/types.ts";
import { manifestsOf } from "../state/answers.ts";
import type { Draft } from "../state/draft.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { download } from "../ui/download.ts";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
import "../ui/views.css";
import "./plan.css";

const CHANGES = TEXT.changes.change;
const LOOKS = { safe: "fine", "needs-steps": "warning", dangerous: "error" } as const;

/** Plans the change from manifests or values to new values. */
async function makePlan(from: string | Input, to: Draft): Promise<Planned> {
  const old = typeof from === "string" ? from : (await ask("manifests", from)).stream;
  const { render: command } = await ask("commands", to);
  return ask("plan", { old, new: (await manifestsOf(to)).stream, command });
}

interface Planning {
  planned: Planned | null;
  failure: string | null;
}

/** Plans the change to the present draft. `from` is the text of manifests or of values. */
export function usePlan(from: string, isManifests: boolean): Planning {
  const load = async (now: Draft): Promise<Planned> => makePlan(isManifests ? from : { release: now.release, text: from }, now);
  const { answer: planned = null, failure } = useAnswer(load, from, !isManifests || from.trim() !== "");
  return { planned, failure };
}

export function PlanView({ planned, failure, title = TEXT.plan.title }: Planning & { title?: string }) {
  return (
    <section class="plan">
      <h2>{title}</h2>
      {failure !== null && (
        <p class="banner error" role="alert">
          {TEXT.plan.failed} {failure}
        </p>
      )}
      {planned === null && failure === null && <p class="about">{TEXT.plan.working}</p>}
      {planned !== null && <Outcome {...planned} />}
    </section>
  );
}

function Outcome({ plan: { verdict, consequences, objects, restarts, steps }, markdown, script, lost }: Planned) {
  if (objects.length === 0 && consequences.length === 0) return <p class="about">{TEXT.plan.same}</p>;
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
      {objects.length > 0 && <ChangedObjects objects={objects} />}
      {restarts.length > 0 && <Restarts restarts={restarts} />}
      {steps.length > 0 && <Steps steps={steps} />}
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

const Steps = ({ steps }: { steps: readonly PlanStep[] }) => (
  <div class="command">
    <h3>{TEXT.plan.steps}</h3>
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
