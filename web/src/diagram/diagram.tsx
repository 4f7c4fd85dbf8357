// The tab Diagram: the cluster's pods by zone and node, their volumes, and the services in front of them.
import { useRef, useState } from "preact/hooks";
import type { Picture } from "../engine/types.ts";
import { workloads } from "../state/lint.ts";
import { picture } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { Capacity } from "./capacity.tsx";
import { Cluster, useLayout } from "./cluster.tsx";
import { DiagramTable, downloadDiagram } from "./export.tsx";
import type { Layout } from "./layout.ts";
import { Overview } from "./overview.tsx";
import { currentPod, describePod, isPodPointedAt } from "./pods.tsx";
import { Summary } from "./summary.tsx";
import "./diagram.css";

export function Diagram() {
  const data = picture.value;
  return (
    <div class="diagram">
      <Overview />
      <Capacity />
      {data === null ? <p class="empty">{TEXT.diagram.unavailable}</p> : <Drawing data={data} />}
    </div>
  );
}

function Drawing({ data }: { data: Picture }) {
  const svg = useRef<SVGSVGElement>(null);
  const layout = useLayout(data, workloads.value);
  const { spread } = TEXT.diagram;
  return (
    <figure>
      <Cluster layout={layout} svg={svg} />
      <figcaption>
        <CurrentPod layout={layout} />
        <p class="about">{TEXT.diagram.legend}</p>
        <p class="about">{TEXT.diagram.nodesAreExamples}</p>
        <details>
          <summary>{TEXT.diagram.details}</summary>
          <Summary />
          <p class="about">
            {TEXT.diagram.spreadText(spread[data.spread.host], spread[data.spread.zone])} {TEXT.diagram.keys}
          </p>
        </details>
        <AsText data={data} />
        <button type="button" onClick={() => svg.current !== null && downloadDiagram(svg.current)}>
          {TEXT.diagram.download}
        </button>
      </figcaption>
    </figure>
  );
}

/** A component of its own, so that moving the pointer from pod to pod doesn't draw the whole diagram again. */
function CurrentPod({ layout }: { layout: Layout }) {
  const box = currentPod(layout);
  if (box === undefined) return null;
  return (
    <p class="current-pod" role="status">
      {isPodPointedAt.value && describePod(box.pod)}
    </p>
  );
}

function AsText({ data }: { data: Picture }) {
  // A table with hundreds of rows is only made when the user opens it.
  const [wasOpened, setOpened] = useState(false);
  return (
    <details>
      <summary onClick={() => setOpened(true)}>{TEXT.diagram.asText}</summary>
      {wasOpened && <DiagramTable data={data} />}
    </details>
  );
}
