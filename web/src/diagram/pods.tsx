// The pods of the diagram. Arrow keys move from pod to pod.
import { computed, signal } from "@preact/signals";
import { useRef } from "preact/hooks";
import type { Pod } from "../engine/types.ts";
import { isPaused } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { memo } from "../ui/memo.ts";
import type { Layout, PodBox } from "./layout.ts";
import { CYLINDER, fit, frame, star } from "./shapes.ts";

/** The index of the pod that the keyboard or the pointer was at last. */
const currentIndex = signal<number | null>(null);
export const isPodPointedAt = computed(() => currentIndex.value !== null);
/** Returns the pod that the keyboard or the pointer is at: the last one if there are fewer pods now. */
export const currentPod = ({ pods }: Layout): PodBox | undefined => pods[Math.min(currentIndex.value ?? 0, pods.length - 1)];

/** The state of a pod during a simulation. */
export interface PodStatus {
  /** The CSS classes for it. */
  class: string;
  text: string;
}

export interface Selection {
  statusOf: (pod: string) => PodStatus;
  /** The name of the selected pod, node or zone. */
  selected: string;
  select: (name: string) => void;
}

export const describeVolumes = (pod: Pod): string =>
  pod.volumes.map((volume) => [volume.name, volume.size, volume.storageClass].filter(Boolean).join(" ")).join(", ");

export function describePod(pod: Pod): string {
  const { roles, node, zone, seed, mayFound } = TEXT.diagram;
  const parts = [`${roles[pod.role]} ${pod.name}`, isPaused.value && TEXT.diagram.stopped, node(pod.node), zone(pod.zone), pod.seed && seed, pod.mayFound && mayFound, describeVolumes(pod)];
  return parts.filter(Boolean).join(", ");
}

type Direction = readonly [right: number, down: number];
const ARROWS: Record<string, Direction> = { ArrowRight: [1, 0], ArrowLeft: [-1, 0], ArrowDown: [0, 1], ArrowUp: [0, -1] };

/** Returns the index of the next pod in a direction, or `from` if there is none. A pod straight ahead is preferred to a nearer one. */
function nextPod(pods: readonly PodBox[], from: number, [right, down]: Direction): number {
  const { x = 0, y = 0 } = pods[from] ?? {};
  let [best, bestDistance] = [from, Infinity];
  for (const [index, pod] of pods.entries()) {
    const ahead = (pod.x - x) * right + (pod.y - y) * down;
    const sideways = Math.abs((pod.x - x) * down + (pod.y - y) * right);
    const distance = ahead + 4 * sideways;
    if (ahead > 0 && distance < bestDistance) [best, bestDistance] = [index, distance];
  }
  return best;
}

/** Moves to another pod. Returns false if the key doesn't do that. */
function moveByKey(event: KeyboardEvent, { pods }: Layout): boolean {
  const last = pods.length - 1;
  const arrow = ARROWS[event.key];
  const next = arrow ? nextPod(pods, Math.min(currentIndex.peek() ?? 0, last), arrow) : { Home: 0, End: last }[event.key];
  if (next === undefined) return false;
  event.preventDefault();
  currentIndex.value = next;
  return true;
}

interface PodsProps {
  layout: Layout;
  selection?: Selection | undefined;
}

export function Pods({ layout, selection }: PodsProps) {
  const group = useRef<SVGGElement>(null);
  const shapes = (): SVGElement[] => [...(group.current?.children ?? [])] as SVGElement[];
  const enter = ({ target }: Event): void => {
    const index = shapes().findIndex((shape) => shape.contains(target as Node));
    if (index >= 0) currentIndex.value = index;
  };
  const select = (event: Event): void => {
    enter(event);
    event.preventDefault();
    selection?.select(currentPod(layout)?.pod.name ?? "");
  };
  // Tab reaches one pod. Arrow keys reach the others.
  const tabStop = currentPod(layout);
  return (
    <g
      ref={group}
      onClick={select}
      onFocusIn={enter}
      onPointerOver={enter}
      onKeyDown={(event) => {
        if (event.key === "Enter" || event.key === " ") select(event);
        else if (moveByKey(event, layout)) shapes()[currentIndex.peek() ?? 0]?.focus();
      }}
    >
      {layout.pods.map((box) => (
        <PodShape key={box.pod.name} box={box} isDense={layout.isDense} selection={selection} tabindex={box === tabStop ? 0 : -1} />
      ))}
    </g>
  );
}

/** The numbers on the cards. They aren't inside the pods: a button's name must contain its visible text, and names have the number already. */
export function Numbers({ layout }: { layout: Layout }) {
  return (
    <g class="numbers" text-anchor="middle" aria-hidden="true">
      {layout.pods.map(({ pod, x, y }) => (
        <text key={pod.name} x={x + 16} y={y + 20}>
          {pod.ordinal}
        </text>
      ))}
    </g>
  );
}

/** The distance from the top of a tile to the baseline of its number. */
const TILE_BASELINE = 17;

/**
 * Pods of a large cluster. Drawing hundreds of shapes takes longer than a frame, so all pods of a role share one path and all numbers
 * share one text. Only the current pod has its own shape.
 */
export function ManyPods({ layout }: { layout: Layout }) {
  const { pods } = layout;
  const enter = (event: PointerEvent): void => {
    const svg = (event.currentTarget as SVGElement).ownerSVGElement?.getBoundingClientRect();
    if (svg === undefined) return;
    const scale = layout.width / svg.width;
    const [x, y] = [(event.clientX - svg.left) * scale, (event.clientY - svg.top) * scale];
    const index = pods.findIndex((box) => x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + box.height);
    if (index >= 0) currentIndex.value = index;
  };
  return (
    <g onPointerMove={enter} onKeyDown={(event) => void moveByKey(event, layout)}>
      {Object.keys(TEXT.diagram.roles).map((role) => (
        <path class={`many-pods ${role}`} key={role} d={pods.filter(({ pod }) => pod.role === role).map((box) => frame(box)).join("")} />
      ))}
      <text class="name" text-anchor="middle">
        {pods.map(({ pod, x, y, width }) => (
          <tspan key={pod.name} x={x + width / 2} y={y + TILE_BASELINE}>
            {pod.ordinal}
          </tspan>
        ))}
      </text>
      <CurrentShape layout={layout} />
    </g>
  );
}

/** A component of its own, so that moving the pointer doesn't draw all pods again. */
function CurrentShape({ layout }: { layout: Layout }) {
  const box = currentPod(layout);
  return box === undefined ? null : <PodShape box={box} isDense tabindex={0} />;
}

interface PodShapeProps {
  box: PodBox;
  isDense: boolean;
  selection?: Selection | undefined;
  tabindex: number;
}

const PodShape = memo(({ box, isDense, selection, tabindex }: PodShapeProps) => {
  const { pod, x, y, width, height } = box;
  const status = selection?.statusOf(pod.name);
  const isSelected = selection?.selected === pod.name;
  return (
    <g
      class={`pod ${pod.role} ${status?.class ?? ""} ${isSelected ? "selected" : ""}`}
      role={selection === undefined ? "img" : "button"}
      aria-label={status === undefined ? describePod(pod) : `${pod.name}, ${status.text}`}
      aria-pressed={selection && isSelected}
      tabindex={tabindex}
    >
      <rect x={x} y={y} width={width} height={height} rx={isDense ? 4 : 8} />
      {isDense ? (
        <text class="name" x={x + width / 2} y={y + TILE_BASELINE} text-anchor="middle">
          {pod.ordinal}
        </text>
      ) : (
        <PodCard box={box} status={status} />
      )}
    </g>
  );
});

function PodCard({ box: { pod, x, y, width }, status }: { box: PodBox; status: PodStatus | undefined }) {
  const [first = "", second = ""] = status?.text.split(", ") ?? [isPaused.value ? TEXT.diagram.stopped : TEXT.diagram.roles[pod.role]];
  return (
    <>
      <circle class="ordinal" cx={x + 16} cy={y + 16} r={9} />
      <text class="name" x={x + 30} y={y + 20}>
        {fit(pod.name, width - 31)}
      </text>{" "}
      <text class="small status" x={x + 8} y={y + 39}>
        {first}
      </text>{" "}
      {status !== undefined && (
        <text class="small" x={x + 8} y={y + 54}>
          {second}
        </text>
      )}
      {status === undefined && pod.mayFound && <path class="star" d={star(x + width - 13, y + 35)} />}
      {status === undefined && pod.volumes[0] !== undefined && (
        <>
          <path class="volume" d={CYLINDER} transform={`translate(${x + 8} ${y + 45}) scale(.55)`} />
          <text class="small" x={x + 22} y={y + 54}>
            {fit(pod.volumes.map((volume) => volume.size ?? volume.name).join(" + "), width - 26)}
          </text>
        </>
      )}
    </>
  );
}
