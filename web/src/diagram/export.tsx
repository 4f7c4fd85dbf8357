// The diagram as an SVG file and as a table. Loaded when the user asks for one of them.
import type { Picture, Set as PodSet } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { workloads } from "../state/lint.ts";
import { TEXT } from "../text.ts";
import { download } from "../ui/download.ts";
import { labels } from "./cluster.tsx";
import { describeVolumes } from "./pods.tsx";
import "../ui/views.css";

/** The styles that the file must contain, because it has no style sheet. */
const STYLES = ["fill", "stroke", "stroke-width", "stroke-dasharray", "font-size", "font-weight"];

export function downloadDiagram(svg: SVGSVGElement): void {
  const copy = svg.cloneNode(true) as SVGSVGElement;
  const originals = svg.querySelectorAll("*");
  copy.querySelectorAll("*").forEach((element, index) => {
    const original = originals[index];
    if (original === undefined) return;
    const style = getComputedStyle(original);
    for (const name of STYLES) element.setAttribute(name, style.getPropertyValue(name));
    for (const name of ["class", "tabindex", "role"]) element.removeAttribute(name);
  });
  const background = document.createElementNS(copy.namespaceURI, "rect");
  background.setAttribute("width", "100%");
  background.setAttribute("height", "100%");
  background.setAttribute("fill", getComputedStyle(svg).backgroundColor);
  copy.prepend(background);
  copy.setAttribute("font-family", "system-ui, sans-serif");
  for (const name of ["role", "style"]) copy.removeAttribute(name);
  download(`${release.peek().name}.svg`, new XMLSerializer().serializeToString(copy), "image/svg+xml");
}

/** Describes how many pods of a set may be evicted at the same time. */
function describeBudget({ name, budget }: PodSet): string {
  const limits = Object.entries({ maxUnavailable: budget?.maxUnavailable, minAvailable: budget?.minAvailable });
  const texts = limits.flatMap(([key, limit]) => (limit === undefined || limit === null ? [] : `${key} ${limit}`));
  return `${TEXT.diagram.budget} ${name}: ${texts.join(", ")}`;
}

export function DiagramTable({ data }: { data: Picture }) {
  const { roles, seed, mayFound, service: serviceWord, selects } = TEXT.diagram;
  return (
    <>
      <table>
        <thead>
          <tr>
            {Object.entries(TEXT.diagram.columns).map(([key, title]) => (
              <th key={key} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {data.sets.flatMap((set) =>
            set.pods.map((pod) => (
              <tr key={pod.name}>
                <th scope="row">{pod.name}</th>
                <td>{[roles[pod.role], pod.seed && seed, pod.mayFound && mayFound].filter(Boolean).join(", ")}</td>
                <td>{pod.node}</td>
                <td>{pod.zone}</td>
                <td>{describeVolumes(pod)}</td>
              </tr>
            )),
          )}
        </tbody>
      </table>
      <ul>
        {workloads.value.map((workload) => (
          <li key={`${workload.kind} ${workload.name}`}>{TEXT.diagram.workload(workload)}</li>
        ))}
        <li>{TEXT.diagram.clientAccess(data.tls, data.users)}</li>
        {data.services.map(({ name, type, ports, selects: selected }) => (
          <li key={name}>
            {serviceWord} {name} ({type} {ports.map((port) => `${port.name} ${port.port}`).join(", ")}) {selects[selected]}
          </li>
        ))}
        {data.sets.map(
          (set) =>
            set.budget !== null && (
              <li key={set.name}>{`${describeBudget(set)}, unhealthyPodEvictionPolicy ${set.budget.unhealthyPodEvictionPolicy}`}</li>
            ),
        )}
        {data.backups.map((backup) => (
          <li key={backup.place}>{TEXT.diagram.backupPlace(backup)}</li>
        ))}
        {labels.value.map((label) => (
          <li key={label}>{label}</li>
        ))}
      </ul>
    </>
  );
}
