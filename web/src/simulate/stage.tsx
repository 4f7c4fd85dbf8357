// The cluster at the shown moment, and the actions that add steps to the scenario.
import { computed, signal } from "@preact/signals";
import { useRef } from "preact/hooks";
import type { Action, Picture, Pod } from "../engine/types.ts";
import { Cluster, useLayout } from "../diagram/cluster.tsx";
import type { Layout } from "../diagram/layout.ts";
import type { PodStatus } from "../diagram/pods.tsx";
import { picture } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { currentState } from "./clock.ts";
import { trace } from "./run.ts";
import { addStep, stepTime } from "./steps.ts";

const ACTIONS = Object.entries(TEXT.simulate.actions) as [Action & keyof typeof TEXT.simulate.actions, string][];

/** The name of the selected pod, node or zone. */
const target = signal("");

/** Names of pods that only exist during the run, because the scenario adds them. */
const addedPods = computed<readonly string[]>(() => {
  const known = new Set((picture.value?.sets ?? []).flatMap((set) => set.pods.map((pod) => pod.name)));
  const names = new Set((trace.value?.states ?? []).flatMap((state) => state.pods));
  return [...names].filter((name) => !known.has(name));
});

/** The diagram's data: without services and backups, but with all pods that exist at any time. */
const data = computed<Picture | null>(() => {
  const [first, ...others] = picture.value?.sets ?? [];
  if (picture.value === null || first === undefined) return null;
  const voters = new Set((trace.value?.pods ?? []).flatMap((pod) => pod.voters));
  const added = addedPods.value.map((name): Pod => {
    const ordinal = Number(name.slice(name.lastIndexOf("-") + 1));
    const role = voters.has(name) ? "voter" : "nonVoter";
    return { name, ordinal, role, seed: false, mayFound: false, node: TEXT.simulate.unknownPlace, zone: TEXT.simulate.unknownPlace, volumes: [] };
  });
  return { ...picture.value, services: [], backups: [], sets: [{ ...first, pods: [...first.pods, ...added] }, ...others] };
});

/** Whether a pod is simulated. Of large clusters some pods without a vote are left out. */
const isSimulated = computed<(name: string) => boolean>(() => {
  const run = trace.value;
  if (run === null || run.leftOut === 0) return () => true;
  const simulated = new Set(run.states.flatMap((state) => state.pods));
  return (name) => simulated.has(name);
});

const statusOf = computed<(name: string) => PodStatus>(() => {
  const state = currentState.value;
  if (state === null) return () => ({ class: "", text: "" });
  const [pods, responding, ready] = [new Set(state.pods), new Set(state.answering), new Set(state.ready)];
  const isIncluded = isSimulated.value;
  return (name) => {
    if (!isIncluded(name)) return { class: "", text: TEXT.simulate.status.notSimulated };
    // Pods on a node without power stay ready until Kubernetes notices, so "silent" comes before "ready".
    const status = !pods.has(name) ? "missing" : !responding.has(name) ? "silent" : ready.has(name) ? "ready" : "responding";
    if (state.leader !== name) return { class: status, text: TEXT.simulate.status[status] };
    return { class: `${status} leader`, text: `${TEXT.simulate.status.leader}, ${TEXT.simulate.status[status]}` };
  };
});

export function Stage() {
  return data.value && <Cast data={data.value} />;
}

function Cast({ data: shown }: { data: Picture }) {
  const svg = useRef<SVGSVGElement>(null);
  const layout = useLayout(shown);
  const selection = {
    statusOf: statusOf.value,
    selected: target.value,
    select: (name: string): void => {
      target.value = name;
    },
  };
  return (
    <figure class="stage">
      <Cluster layout={layout} svg={svg} selection={selection} />
      <figcaption>
        <Actions layout={layout} />
        <p class="about">{TEXT.simulate.addHint}</p>
      </figcaption>
    </figure>
  );
}

function Actions({ layout }: { layout: Layout }) {
  const pods = layout.pods.map(({ pod }) => pod).filter(({ name }) => isSimulated.value(name));
  const usedNodes = new Set(pods.map(({ node }) => node));
  const groups = [
    { title: TEXT.simulate.pods, names: pods.map(({ name }) => name) },
    { title: TEXT.simulate.nodes, names: layout.nodes.map(({ name }) => name).filter((name) => usedNodes.has(name)) },
    { title: TEXT.simulate.zones, names: layout.zones.map(({ name }) => name) },
  ];
  const isKnown = groups.some(({ names }) => names.includes(target.value));
  return (
    <fieldset class="actions-on-target">
      <legend>{TEXT.simulate.addStep}</legend>
      <label>
        {TEXT.simulate.target}{" "}
        <select
          value={isKnown ? target.value : ""}
          onChange={(event) => {
            target.value = event.currentTarget.value;
          }}
        >
          <option value="" disabled>
            {TEXT.simulate.noTarget}
          </option>
          {groups.map(({ title, names }) => (
            <optgroup key={title} label={title}>
              {names
                .filter((name) => name !== TEXT.simulate.unknownPlace)
                .map((name) => (
                  <option key={name}>{name}</option>
                ))}
            </optgroup>
          ))}
        </select>
      </label>
      {ACTIONS.map(([what, title]) => (
        <button key={what} type="button" disabled={!isKnown} onClick={() => addStep(what, target.value)}>
          {title}
        </button>
      ))}
      <Moment />
    </fieldset>
  );
}

/** A component of its own, because it changes in every frame. */
function Moment() {
  return <span class="moment">{TEXT.simulate.at(stepTime.value)}</span>;
}
