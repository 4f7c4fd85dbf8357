// The tab Changes: how the draft differs from other values or manifests, and what applying it does to a running cluster.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { ask } from "../engine/client.ts";
import type { Difference, DocumentDifference, Line, SettingEffect } from "../engine/types.ts";
import { titleOf } from "../form/schema.ts";
import { about } from "../state/about.ts";
import { hasChart } from "../state/charts.ts";
import { origin } from "../state/draft.ts";
import { comparesWithCluster, compareWithCluster, hasPastedManifests, mayRun } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { changesNothing, makePlan, type PlannedChange, verdict } from "../state/plan.ts";
import { errors } from "../state/results.ts";
import { showSetting } from "../state/views.ts";
import { type Draft, NEW_CLUSTER } from "../state/work.ts";
import { ApplyCommand } from "../steps/cli-command.tsx";
import { useGuide, ValuesButton } from "../steps/prerequisites.tsx";
import { TEXT } from "../text.ts";
import { useAnswer } from "../ui/use-answer.ts";
import { ClusterChange } from "./change.tsx";
import { isFromNewCluster } from "./open.ts";
import { isOtherChart, OtherChartNote } from "./other-chart.tsx";
import { CopyPlan, PlanSteps, PlanView } from "./plan.tsx";
import { PastedNotes, RunningCluster } from "./running.tsx";
import "../ui/lines.css";

/** Values to compare with. */
interface Source {
  id: string;
  title: string;
  text: string;
  /** The ID of their chart. Absent: that of the draft. */
  chart?: string | undefined;
}
const DEFAULTS: Source = { id: "defaults", title: TEXT.changes.defaults, text: "" };
const NEW: Source = { id: "new", title: TEXT.changes.newCluster, text: NEW_CLUSTER.text };

/** The ID of the source that the user has selected. */
const selectedSource = signal<string | null>(null);

function listSources(): Source[] {
  const sources = [DEFAULTS, NEW];
  const { kind, name: file = TEXT.share.link, ...imported } = origin.value;
  if (kind === "file" || kind === "link") sources.push({ id: kind, title: TEXT.changes.imported(file), ...imported });
  for (const { name, text } of about.value?.examples ?? []) sources.push({ id: `example ${name}`, title: titleOf(name), text });
  return sources;
}

export function Changes() {
  const isRunning = comparesWithCluster.value;
  // After a paste, the plan appears above the field that took it.
  useLayoutEffect(() => [window, document.getElementById("result-panel")].forEach((scroller) => scroller?.scrollTo(0, 0)), [hasPastedManifests.value]);
  return (
    <div class="changes">
      <fieldset class="labelled-select">
        <legend>{TEXT.changes.source}</legend>
        <div class="segments">
          {[false, true].map((running) => (
            <label key={String(running)}>
              <input type="radio" name="compare" checked={isRunning === running} onChange={() => compareWithCluster(running)} />
              <span>{running ? TEXT.changes.running : TEXT.changes.values}</span>
            </label>
          ))}
        </div>
      </fieldset>
      {isRunning ? <ChangesOfCluster /> : <ChangesOfValues />}
    </div>
  );
}

const Change = () => <ClusterChange guide={useGuide().guide} />;

const ChangesOfCluster = () => (
  <>
    {hasPastedManifests.value && <PastedNotes />}
    {(hasPastedManifests.value || verdict.value !== null) && <Change />}
    <RunningCluster />
  </>
);

function ChangesOfValues() {
  const sources = listSources();
  const example = sources.find((source) => origin.value.kind === "example" && source.text === origin.value.text);
  // The values of a link are the result of somebody's changes, and no start for them.
  const file = sources.find(({ id }) => id === "file");
  const source = sources.find(({ id }) => id === selectedSource.value) ?? example ?? file ?? (isFromNewCluster() ? NEW : DEFAULTS);
  return (
    <>
      <label class="labelled-select">
        {TEXT.changes.which}{" "}
        <select
          value={source.id}
          onChange={(event) => {
            selectedSource.value = event.currentTarget.value;
          }}
        >
          {sources.map(({ id, title }) => (
            <option key={id} value={id}>
              {title}
            </option>
          ))}
        </select>
      </label>
      {errors.value.length > 0 ? <p class="banner warning">{TEXT.changes.hasErrors}</p> : <Comparison source={source} />}
    </>
  );
}

function Comparison({ source }: { source: Source }) {
  if (!isOtherChart(source.chart)) return <ComparisonInChart source={source} />;
  return (
    <>
      <OtherChartNote from={source.chart} />
      {hasChart(source.chart) && <Plan source={source} />}
    </>
  );
}

const SERIES = Symbol("diff");

/** The engine compares lines only within one chart. */
function ComparisonInChart({ source }: { source: Source }) {
  const compare = async ({ release, text }: Draft): Promise<Difference | null> => ask("diff", { release, from: source.text, to: text }, SERIES);
  // Null if the values to compare with have errors.
  const { answer: difference, failure, isOutdated } = useAnswer(compare, source.text);
  if (difference === null) return <p class="empty">{TEXT.notes.nothingToCompare}</p>;
  return (
    <>
      {difference === undefined && <p class="empty">{failure ?? TEXT.changes.working}</p>}
      <Plan source={source} effects={difference?.effects ?? []} />
      <div aria-busy={isOutdated}>{difference && <Files documents={difference.documents} />}</div>
    </>
  );
}

/** `effects` are shown if there is no plan. */
function Plan({ source: { text, chart }, effects = [] }: { source: Source; effects?: SettingEffect[] }) {
  const { answer: planned = null, ...planning } = useAnswer(async (now) => makePlan({ values: text, chart, manifests: null }, now), `${chart}\n${text}`);
  return (
    <>
      {planning.failure !== null && <Settings effects={effects} />}
      <PlanView planned={planned} {...planning}>
        {planned !== null && !changesNothing(planned) && <StepsFromValues planned={planned} />}
      </PlanView>
    </>
  );
}

/** A running cluster may not have the values that were compared, so it gets no commands here. */
function StepsFromValues({ planned }: { planned: PlannedChange }) {
  if (mayRun.value) return <p class="about">{TEXT.changes.notOfCluster}</p>;
  return (
    <>
      <ValuesButton about={TEXT.install.aboutFiles.valuesForPlan} />
      {planned.canApply && <ApplyCommand command={planned.commands.apply} />}
      <PlanSteps planned={planned} />
      <CopyPlan planned={planned} />
    </>
  );
}

/** The changed settings and their usual effects, for a change without a plan. */
function Settings({ effects }: { effects: SettingEffect[] }) {
  if (effects.length === 0) return null;
  return (
    <section>
      <h2>{TEXT.changes.settings}</h2>
      <ul class="effects">
        {effects.map(({ setting, effect, sentence }) => (
          <li key={setting + sentence}>
            <button type="button" class="quiet" onClick={() => showSetting(setting)}>
              <code>{dotted(setting)}</code>
            </button>{" "}
            <span class={`effect ${effect}`}>{TEXT.form.effects[effect]}</span> {sentence}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Files({ documents }: { documents: readonly DocumentDifference[] }) {
  const changed = documents.filter((document) => document.change !== "same");
  if (changed.length === 0) return <p class="empty">{TEXT.changes.none}</p>;
  return changed.map((document) => <FileChange key={`${document.template} ${document.kind} ${document.name}`} document={document} />);
}

const LINE_CLASSES: Record<Line["tag"], string> = { " ": "line", "+": "line plus", "-": "line minus" };

const FileChange = ({ document: { kind, name, change, settings, hunks } }: { document: DocumentDifference }) => (
  <details open class="difference">
    <summary>
      <span class={`change ${change}`}>{TEXT.changes.change[change]}</span> <b>{kind}</b> {name}
    </summary>
    {settings.length > 0 && (
      <p class="about">
        {TEXT.changes.causes} <code>{settings.map(dotted).join(", ")}</code>
      </p>
    )}
    <div class="code" role="region" aria-label={`${kind} ${name}`} tabIndex={0}>
      <pre class="yaml">
        {hunks.flatMap((hunk) => [
          <span class="line hunk" key={`@${hunk.toLine}`}>{`@@ ${hunk.fromLine} → ${hunk.toLine} @@\n`}</span>,
          ...hunk.lines.map((line, index) => (
            <span key={`${hunk.toLine} ${index}`} class={LINE_CLASSES[line.tag]}>
              {`${line.tag} ${line.text.replace(/\n$/, "")}\n`}
            </span>
          )),
        ])}
      </pre>
    </div>
  </details>
);
