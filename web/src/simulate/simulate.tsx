// The tab Simulate: a scenario, the cluster during it, and its result.
import { useEffect, useRef, useState } from "preact/hooks";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { ScenarioStep } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { isOutdated, isPaused } from "../state/results.ts";
import { scenarioLinkError, selectScenario } from "../state/scenario.ts";
import { TEXT } from "../text.ts";
import { seconds } from "../text/words.ts";
import { copy } from "../ui/copy.ts";
import { currentEvent, pause, seek } from "./clock.ts";
import "./link.ts";
import { Outcome, ScenarioFinding } from "./outcome.tsx";
import { failure, isOpen, isTraceOutdated, result, trace } from "./run.ts";
import { builtIn, changeScenario, earlierId, earlierTexts, OWN, selectedId, selectedText } from "./scenarios.ts";
import { Scorecard } from "./scorecard.tsx";
import { Stage } from "./stage.tsx";
import { removeStep } from "./steps.ts";
import { Timeline } from "./timeline.tsx";
import "../ui/views.css";
import "./simulate.css";

export function Simulate() {
  useEffect(() => {
    isOpen.value = true;
    return () => {
      isOpen.value = false;
      pause();
    };
  }, []);
  return (
    <div class="simulate">
      {isOutdated.value && <p class="banner warning">{TEXT.simulate.outdated}</p>}
      {isPaused.value && <p class="banner warning">{TEXT.simulate.paused}</p>}
      {[failure.value, scenarioLinkError.value].map(
        (message) =>
          message !== null && (
            <p class="banner error" role="alert" key={message}>
              {TEXT.simulate.failed} {message}
            </p>
          ),
      )}
      <Scorecard />
      <ScenarioSelect />
      <Outcome />
      {isTraceOutdated.value && <p class="banner warning">{TEXT.simulate.lastRun}</p>}
      <Timeline />
      <Stage />
      <Steps />
      <Events />
      <ScenarioText />
      <p class="about">{TEXT.simulate.about}</p>
    </div>
  );
}

function ScenarioSelect() {
  const scenario = builtIn.value.find(({ name }) => name === selectedId.value);
  return (
    <div>
      <label class="labelled-select">
        {TEXT.simulate.scenario}{" "}
        <select value={selectedId.value} onChange={(event) => selectScenario(event.currentTarget.value)}>
          <option value={OWN}>{TEXT.simulate.own}</option>
          {earlierTexts.value.map((_, index) => (
            <option key={index} value={earlierId(index)}>
              {TEXT.simulate.earlier(index)}
            </option>
          ))}
          <optgroup label={TEXT.simulate.builtin}>
            {builtIn.value.map(({ name }) => (
              <option key={name} value={name}>
                {TEXT.simulate.titleOf(name)}
              </option>
            ))}
          </optgroup>
        </select>
      </label>
      <p class="about">{scenario?.about ?? TEXT.simulate.ownAbout}</p>
    </div>
  );
}

function describeStep({ at, what, which = [], replicas, for: duration }: ScenarioStep): string {
  const targets = replicas ?? which.join(", ");
  return TEXT.simulate.step(at, what, String(targets === "" ? TEXT.simulate.all : targets)) + (duration ? ` (${duration})` : "");
}

function Steps() {
  const scenario = result.value?.scenario;
  if (!scenario) return null;
  return (
    <section>
      <h2>{TEXT.simulate.steps}</h2>
      {scenario.steps.length === 0 && <p class="about">{TEXT.simulate.noSteps}</p>}
      <ol class="steps" tabIndex={-1}>
        {scenario.steps.map((step, index) => (
          <li key={index}>
            {describeStep(step)}{" "}
            <button
              type="button"
              class="quiet"
              aria-label={TEXT.simulate.removeStep(describeStep(step))}
              onClick={(event) => {
                // This button disappears, so the focus moves to the list.
                event.currentTarget.closest("ol")?.focus();
                removeStep(step);
              }}
            >
              ✕
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

/** How many events are listed, around the current one. */
const MAX_EVENTS = 200;

function Events() {
  const run = trace.value;
  const list = useRef<HTMLOListElement>(null);
  const current = currentEvent.value;
  useEffect(() => {
    const item = list.current?.querySelector<HTMLElement>("[aria-current]");
    if (list.current && item) list.current.scrollTop = item.offsetTop - list.current.clientHeight / 2;
  }, [current, run]);
  if (run === null) return null;
  const start = Math.max(0, Math.min(current - MAX_EVENTS / 2, run.events.length - MAX_EVENTS));
  return (
    <section>
      <h2>{TEXT.simulate.events}</h2>
      {run.events.length === 0 && <p class="about">{TEXT.simulate.noEvents}</p>}
      <ol class="events" ref={list} tabIndex={0} aria-label={TEXT.simulate.events}>
        {run.events.slice(start, start + MAX_EVENTS).map((event, offset) => {
          const index = start + offset;
          return (
            <li
              key={index}
              class={`${event.step ? "step" : ""} ${index > current ? "future" : ""}`}
              aria-current={index === current ? "true" : undefined}
            >
              <button type="button" class="quiet" onClick={() => seek(event.at)}>
                {seconds(event.at)}
              </button>{" "}
              {event.pod !== null && <b>{event.pod}</b>} {event.text}
            </li>
          );
        })}
      </ol>
    </section>
  );
}

function ScenarioText() {
  const [isShown, setShown] = useState(false);
  const findings = result.value?.findings ?? [];
  return (
    <details open={isShown || findings.length > 0} onToggle={(event) => setShown(event.currentTarget.open)}>
      <summary>{TEXT.simulate.yaml}</summary>
      <textarea
        rows={10}
        spellcheck={false}
        aria-label={TEXT.simulate.yaml}
        aria-invalid={findings.length > 0}
        value={selectedText.value ?? ""}
        onInput={(event) => {
          pause();
          changeScenario(event.currentTarget.value);
        }}
      />
      <ul class="at-field">
        {findings.map((finding, index) => (
          <li key={index} class={finding.severity}>
            <ScenarioFinding finding={finding} />
          </li>
        ))}
      </ul>
      <SimulateCommand />
      <button type="button" onClick={() => copy(selectedText.value ?? "")}>
        {TEXT.simulate.copy}
      </button>
    </details>
  );
}

/** The command that simulates the same in a terminal. */
function SimulateCommand() {
  const [command, setCommand] = useState("");
  const now = release.value;
  useEffect(() => {
    // The command doesn't depend on the values.
    ask("commands", { release: now, text: "" }).then(
      ({ render }) => setCommand(`${render.replace("template", "simulate")} --scenario scenario.yaml`),
      (error: unknown) => {
        if (messageOf(error) !== null) setCommand("");
      },
    );
  }, [now]);
  if (command === "") return null;
  return (
    <div class="command">
      <p class="about">{TEXT.simulate.cli}</p>
      <pre tabIndex={0} role="region" aria-label={TEXT.simulate.command}>
        {command}
      </pre>
    </div>
  );
}
