// The hooks, the address and the notes of a chart with an application.
import type { HookLine } from "../engine/types.ts";
import { chart } from "../state/chart.ts";
import type { ReadEntrance } from "../state/entrances.ts";
import { entrances, notes } from "../state/lint.ts";
import { tool } from "../state/tool.ts";
import { Step } from "../steps/step.tsx";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";

const { hooks: TEXTS } = TEXT.chart;

export function Hooks({ hooks }: { hooks: readonly HookLine[] }) {
  if (hooks.length === 0) return null;
  return (
    <section class="hooks" aria-label={TEXTS.title}>
      <h3>{TEXTS.title}</h3>
      <ul>
        {hooks.map(({ event, object }) => (
          <li key={event + object}>
            {event}: <code>{object}</code>
          </li>
        ))}
      </ul>
      <p class={tool.value === "rqchart" ? "about" : "banner warning"}>
        {TEXTS.byTool[tool.value]}{" "}
        <a href={TEXTS.url} rel="noreferrer" target="_blank">
          {TEXTS.more}
        </a>
      </p>
    </section>
  );
}

const { open: OPEN } = TEXT.install;

/** Returns the address of a host. A route gets its TLS from another object, so its address has no scheme. */
function urlOf({ kind, tlsHosts }: ReadEntrance, host: string): string {
  if (kind !== "Ingress") return host;
  return `${tlsHosts.some((one) => one === host || one === host.replace(/^[^.]+/, "*")) ? "https" : "http"}://${host}`;
}

function Address({ entrance }: { entrance: ReadEntrance }) {
  const { kind, name, namespace, hosts } = entrance;
  const urls = [...new Set(hosts)].filter((host) => host !== "" && !host.startsWith("*")).map((host) => urlOf(entrance, host));
  return (
    <>
      {urls.length > 0 && <Snippet label={OPEN.address(entrance)} text={`${urls.join("\n")}\n`} />}
      <p class="about">
        {urls.length > 0 && OPEN.dns} {OPEN.find(entrance)}:
      </p>
      <Snippet label={OPEN.find(entrance)} text={`kubectl get --namespace ${namespace} ${kind.toLowerCase()}/${name}\n`} />
    </>
  );
}

export function AddressStep() {
  const own = entrances.value.filter(({ leadsToDatabase }) => !leadsToDatabase).toSorted((one, other) => other.hosts.length - one.hosts.length);
  if (own.length === 0) return null;
  return (
    <Step title={OPEN.title(chart.value?.name)}>
      {own.map((entrance) => (
        <Address key={`${entrance.kind}/${entrance.name}`} entrance={entrance} />
      ))}
    </Step>
  );
}

export function NotesStep() {
  if (notes.value === null) return null;
  return (
    <Step title={TEXT.chart.notes}>
      <p class="about">{TEXT.chart.aboutNotes}</p>
      <Snippet label={TEXT.chart.notes} text={`${notes.value}\n`} />
    </Step>
  );
}
