// The SVG of the cluster, for the tabs Diagram and Simulate.
import { computed, signal } from "@preact/signals";
import type { ComponentChildren, RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Picture, Workload } from "../engine/types.ts";
import { featureNamed } from "../state/features.ts";
import { featureLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { ARROW, CLIENTS_HEIGHT, layOut, type Layout } from "./layout.ts";
import { ManyPods, Numbers, Pods, type Selection } from "./pods.tsx";
import { arrow, CYLINDER, fit, frame, KEY, LOCK } from "./shapes.ts";

/** The width of the panel that all diagrams are in. */
const panelWidth = signal<number | undefined>(undefined);

/** The names of the features that have no shape of their own. */
export const labels = computed(() => featureLines.value.flatMap(({ feature, isOn }) => (isOn && featureNamed(feature)?.label) || []));

const NO_WORKLOADS: readonly Workload[] = [];

/** Lays out a cluster for the width of the panel. */
export function useLayout(data: Picture, workloads = NO_WORKLOADS): Layout {
  const [width, tags] = [panelWidth.value, labels.value];
  return useMemo(() => layOut(data, width, tags, workloads), [data, width, tags, workloads]);
}

interface ClusterProps {
  layout: Layout;
  svg: RefObject<SVGSVGElement | null>;
  /** Makes pods, nodes and zones selectable. */
  selection?: Selection;
}

export function Cluster({ layout, svg, selection }: ClusterProps) {
  const drawing = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      // On a phone the panel is hidden while the settings are open.
      if (entry !== undefined && entry.contentRect.width > 0) panelWidth.value = Math.floor(entry.contentRect.width);
    });
    if (drawing.current !== null) observer.observe(drawing.current);
    return () => observer.disconnect();
  }, []);
  // Hundreds of nodes have no room for their names, and one path for all is drawn much faster.
  const isSimplified = layout.isDense && selection === undefined;
  return (
    <div class="drawing" ref={drawing}>
      <svg
        ref={svg}
        viewBox={`0 0 ${layout.width} ${layout.height}`}
        width={layout.width}
        height={layout.height}
        role="group"
        aria-label={TEXT.diagram.label}
        xmlns="http://www.w3.org/2000/svg"
      >
        <Workloads layout={layout} />
        <Services layout={layout} />
        {layout.zones.map((zone) => (
          <Place class="zone" key={zone.name} name={zone.name} selection={selection}>
            <rect x={zone.x} y={zone.y} width={zone.width} height={zone.height} rx={10} />
            <text class="small" x={zone.x + 9} y={zone.y + 16}>
              {zone.width < 70 ? zone.name : fit(TEXT.diagram.zone(zone.name), zone.width - 12)}
            </text>
          </Place>
        ))}
        {isSimplified ? <path class="node" d={layout.nodes.map(frame).join("")} /> : <Nodes layout={layout} selection={selection} />}
        {/* A simulation shows the pods as they are after a pause. */}
        <g class={layout.isPaused && selection === undefined ? "paused" : ""}>
          {isSimplified ? <ManyPods layout={layout} /> : <Pods layout={layout} selection={selection} />}
        </g>
        {!layout.isDense && <Numbers layout={layout} />}
        <Backups layout={layout} />
        {layout.tags.map(({ item, x, y, width, height }) => (
          <g class="tag" key={item}>
            <rect x={x} y={y} width={width} height={height} rx={height / 2} />
            <text class="small" x={x + width / 2} y={y + 15} text-anchor="middle">
              {item}
            </text>
          </g>
        ))}
      </svg>
    </div>
  );
}

function Workloads({ layout: { workloads } }: { layout: Layout }) {
  if (workloads.length === 0) return null;
  return (
    <>
      <text class="name" x={2} y={14}>
        {TEXT.diagram.application}
      </text>
      {workloads.map(({ item, x, y, width, height }) => (
        <g class="workload" key={`${item.kind} ${item.name}`}>
          <title>{TEXT.diagram.workload(item)}</title>
          <rect x={x} y={y} width={width} height={height} rx={8} />
          {[item.name, TEXT.diagram.workloadSize(item), item.image.slice(item.image.lastIndexOf("/") + 1)].map((text, line) => (
            <text key={line} class={line === 0 ? "name" : "small"} x={x + 12} y={y + 18 + 15 * line}>
              {fit(text, width - 20)}
            </text>
          ))}
        </g>
      ))}
    </>
  );
}

/** The Services, and how clients reach them. */
function Services({ layout: { services, clients, workloads, top } }: { layout: Layout }) {
  const [first] = services;
  if (first === undefined) return null;
  let x = workloads.length > 0 ? 78 : 62;
  return (
    <>
      <text class="name" x={2} y={top + 14}>
        {workloads.length > 0 ? TEXT.chart.database : TEXT.diagram.clients}
      </text>
      {clients.map((need) => {
        const start = x;
        x += 52;
        return (
          <g class="need" key={need}>
            <path d={need === "tls" ? LOCK : KEY} transform={`translate(${start} ${top + 3})`} />
            <text x={start + 17} y={top + 14}>
              {TEXT.diagram.needs[need]}
            </text>
          </g>
        );
      })}
      {services.map(({ item: { name, type, ports, selects }, x: left, y, width, height }) => (
        <g class={`service ${type}`} key={name}>
          <title>{`${TEXT.diagram.service} ${name} ${TEXT.diagram.selects[selects]}`}</title>
          {y === first.y && type !== "Headless" && <path class="arrow" d={arrow(left + 14, top + CLIENTS_HEIGHT, ARROW - 3)} />}
          <rect x={left} y={y} width={width} height={height} rx={8} />
          <text class="name" x={left + 12} y={y + 18}>
            {fit(name, width - 20)}
          </text>
          <text class="small" x={left + 12} y={y + 33}>
            {fit(`${type} ${ports.map(({ port }) => port).join(", ")}`, width - 20)}
          </text>
          <text class="small" x={left + 12} y={y + 47}>
            {fit(TEXT.diagram.selects[selects], width - 20)}
          </text>
        </g>
      ))}
    </>
  );
}

/** The places that backups go to. */
function Backups({ layout }: { layout: Layout }) {
  return (
    <>
      {layout.backups.map(({ item: { place, when, isPaused, isEncrypted }, x, y, width, height }) => (
        <g class={isPaused ? "backup paused" : "backup"} key={x + y}>
          <path class="arrow" d={arrow(x + 18, y - ARROW + 2, ARROW - 5)} />
          <rect x={x} y={y} width={width} height={height} rx={8} />
          <path d={CYLINDER} transform={`translate(${x + 10} ${y + 11})`} />
          <text class="name" x={x + 35} y={y + 18}>
            {fit(place, width - 40)}
          </text>
          <text class="small" x={x + 35} y={y + 33}>
            {fit(isPaused ? TEXT.diagram.paused : when, width - 40)}
          </text>
          {isEncrypted && (
            <text class="small" x={x + 35} y={y + 47}>
              {TEXT.diagram.encrypted}
            </text>
          )}
        </g>
      ))}
    </>
  );
}

function Nodes({ layout, selection }: { layout: Layout; selection: Selection | undefined }) {
  return (
    <>
      {layout.nodes.map((node) => (
        <Place class="node" key={`${node.name} ${node.x}`} name={node.name} selection={selection}>
          <title>{TEXT.diagram.node(node.name)}</title>
          <path d={frame(node)} />
          {!layout.isDense && (
            <text class="small" x={node.x + 8} y={node.y + 14}>
              {fit(TEXT.diagram.node(node.name), node.width - 10)}
            </text>
          )}
        </Place>
      ))}
    </>
  );
}

interface PlaceProps {
  class: string;
  name: string;
  selection: Selection | undefined;
  children: ComponentChildren;
}

/** A zone or a node. With the keyboard these are selected in the list beside the diagram. */
function Place({ class: names, name, selection, children }: PlaceProps) {
  if (selection === undefined) return <g class={names}>{children}</g>;
  return (
    <g class={`${names} ${selection.selected === name ? "selected" : ""}`} onClick={() => selection.select(name)}>
      {children}
    </g>
  );
}
