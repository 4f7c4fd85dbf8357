// Calculates where everything is in the cluster diagram. From top to bottom: the application, clients, services, zones with their nodes and
// pods, backups, other features.
import type { Backup, Picture, Pod, Service, Workload } from "../engine/types.ts";

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}
export interface PodBox extends Box {
  pod: Pod;
}
interface ItemBox<T> extends Box {
  item: T;
}
interface PlaceBox extends Box {
  name: string;
}
export interface Layout {
  width: number;
  height: number;
  /** Whether pods are small tiles with a number instead of cards. */
  isDense: boolean;
  /** Those of the application. */
  workloads: ItemBox<Workload>[];
  /** Where the database begins. */
  top: number;
  /** What clients need. */
  clients: ("tls" | "users")[];
  services: ItemBox<Service>[];
  zones: PlaceBox[];
  nodes: PlaceBox[];
  /** The pods, in the order of their numbers. */
  pods: PodBox[];
  backups: ItemBox<Backup>[];
  /** The names of other features. */
  tags: ItemBox<string>[];
  isPaused: boolean;
}

/** Sizes of pods, and the space around them. */
interface Sizes {
  pod: { min: number; max: number; height: number };
  /** The height of a node's title. */
  nodeHead: number;
  padding: number;
  gap: number;
}
const CARDS: Sizes = { pod: { min: 80, max: 250, height: 66 }, nodeHead: 19, padding: 5, gap: 8 };
const TILES: Sizes = { pod: { min: 34, max: 34, height: 26 }, nodeHead: 3, padding: 3, gap: 4 };

/** From this many pods on there is no room for a card each. */
const MIN_DENSE = 24;
const MIN_WIDTH = 240;
const MAX_WIDTH = 840;
const GAP = 8;
const ZONE_HEAD = 23;
/** The height of the line about clients. */
export const CLIENTS_HEIGHT = 22;
/** The length of arrows, with the space around them. */
export const ARROW = 18;

const SERVICE_HEIGHT = 56;
const BACKUP_HEIGHT = 42;
const TAG_HEIGHT = 22;
/** Wide diagrams have three services in a row, like the usual three zones below them. */
const MIN_THREE = 500;

type Area = Omit<Box, "height">;

/** Places boxes of the same width in rows. */
function grid(area: Area, columns: number, gap = GAP, max = Infinity) {
  const width = Math.min(max, Math.floor((area.width + gap) / columns) - gap);
  return { columns, width, x: (index: number): number => area.x + (index % columns) * (width + gap) };
}

/** Returns how many boxes fit into a row. */
const columnsFor = (count: number, width: number, min: number, gap = GAP): number =>
  Math.max(1, Math.min(count, Math.floor((width + gap) / (min + gap))));

/** Places services, backups or tags in rows. Returns their boxes and where they end. */
function rows<T>(items: readonly T[], area: Area, height: number): [boxes: ItemBox<T>[], end: number] {
  const { columns, width, x } = grid(area, area.width < MIN_THREE ? 2 : 3);
  const y = (index: number): number => area.y + Math.floor(index / columns) * (height + GAP);
  return [items.map((item, index) => ({ item, x: x(index), y: y(index), width, height })), y(items.length + columns - 1)];
}

/** Lays out a cluster for a width in pixels. */
export function layOut(picture: Picture, availableWidth = MAX_WIDTH, tags: readonly string[] = [], workloads: readonly Workload[] = []): Layout {
  const pods = picture.sets.flatMap((set) => set.pods);
  const isDense = pods.length >= MIN_DENSE;
  const width = Math.min(Math.max(availableWidth, MIN_WIDTH), MAX_WIDTH);
  const { isPaused } = picture;
  const layout: Layout = { width, height: 0, isDense, isPaused, workloads: [], top: 0, clients: [], services: [], zones: [], nodes: [], pods: [], backups: [], tags: [] };
  // The outlines need a pixel.
  const area = { x: 1, y: 1, width: width - 2 };
  if (workloads.length > 0) {
    [layout.workloads, layout.top] = rows(workloads, { ...area, y: CLIENTS_HEIGHT }, SERVICE_HEIGHT);
    area.y = layout.top += GAP;
  }
  const services = joinPodServices(picture.services);
  if (services.length > 0) {
    layout.clients = (["tls", "users"] as const).filter((need) => picture[need]);
    [layout.services, area.y] = rows(services, { ...area, y: layout.top + CLIENTS_HEIGHT + ARROW }, SERVICE_HEIGHT);
    area.y += GAP;
  }
  area.y = addZones(layout, groupByPlace(pods), area);
  const boxes = new Map(layout.pods.map((box) => [box.pod, box]));
  layout.pods = pods.flatMap((pod) => boxes.get(pod) ?? []);
  if (picture.backups.length > 0) {
    const height = picture.backups.some(({ isEncrypted }) => isEncrypted) ? SERVICE_HEIGHT : BACKUP_HEIGHT;
    [layout.backups, area.y] = rows(picture.backups, { ...area, y: area.y - GAP + ARROW }, height);
  }
  if (tags.length > 0) [layout.tags, area.y] = rows(tags, area, TAG_HEIGHT);
  layout.height = area.y;
  return layout;
}

/** Replaces the services of single pods by one: `rqdb-0 … 2`. The table below the diagram lists all. */
function joinPodServices(services: readonly Service[]): Service[] {
  const [first, ...others] = services.filter(({ selects }) => selects === "pod");
  return services.flatMap((service) => {
    if (service === first) return { ...service, name: `${service.name} … ${others.length}` };
    return others.includes(service) ? [] : service;
  });
}

/** The pods of each node of each zone. */
function groupByPlace(pods: readonly Pod[]): Map<string, Map<string, Pod[]>> {
  const zones = new Map<string, Map<string, Pod[]>>();
  for (const pod of pods) {
    const nodes = zones.get(pod.zone) ?? new Map<string, Pod[]>();
    zones.set(pod.zone, nodes.set(pod.node, [...(nodes.get(pod.node) ?? []), pod]));
  }
  return zones;
}

/** Adds the zones in rows. Returns where they end. */
function addZones(layout: Layout, zones: ReturnType<typeof groupByPlace>, area: Area): number {
  const { pod, nodeHead, padding, gap } = layout.isDense ? TILES : CARDS;
  const around = 2 * padding;
  const node = { min: pod.min + around, max: pod.max + around };
  const mostNodes = Math.max(0, ...[...zones.values()].map((nodes) => nodes.size));
  const fitting = columnsFor(zones.size, area.width, node.min + around);
  const { columns, width, x } = grid(area, fitting, GAP, mostNodes * (node.max + gap) - gap + around);
  let { y } = area;
  let row: PlaceBox[] = [];
  for (const [index, [name, nodes]] of [...zones].entries()) {
    const zone = { name, x: x(index), y, width, height: 0 };
    // Cards of several zones stay in one column each, so that the numbers of pods increase from left to right.
    const most = zones.size > 1 && !layout.isDense ? 1 : nodes.size;
    const inside = { x: zone.x + padding, y, width: width - around };
    const inner = grid(inside, columnsFor(most, inside.width, node.min, gap), gap, node.max);
    let [top, bottom] = [y + ZONE_HEAD, y + ZONE_HEAD];
    for (const [place, [nodeName, pods]] of [...nodes].entries()) {
      if (place % inner.columns === 0 && place > 0) top = bottom + gap;
      const box = { name: nodeName, x: inner.x(place), y: top, width: inner.width, height: nodeHead + pods.length * (pod.height + padding) };
      layout.nodes.push(box);
      pods.forEach((one, position) => {
        const podY = top + nodeHead + position * (pod.height + padding);
        layout.pods.push({ pod: one, x: box.x + padding, y: podY, width: box.width - around, height: pod.height });
      });
      bottom = Math.max(bottom, top + box.height);
    }
    zone.height = bottom + padding - y;
    layout.zones.push(zone);
    row.push(zone);
    if (row.length === columns || index === zones.size - 1) {
      const height = Math.max(...row.map((one) => one.height));
      for (const one of row) one.height = height;
      y += height + GAP;
      row = [];
    }
  }
  return y;
}
