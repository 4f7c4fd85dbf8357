// The part of the quick start with a chart's own values.
import { computed, signal, useSignalEffect } from "@preact/signals";
import { useRef } from "preact/hooks";
import { Field, FindingList } from "../form/field.tsx";
import { requestedFields } from "../form/own/requested.ts";
import { nameInChart, type Setting } from "../form/schema.ts";
import { ownGroup, ownSettings } from "../form/visible.ts";
import { chart, CUSTOM } from "../state/chart.ts";
import { isForAuthor, preventsApply, THROWN } from "../state/chart-findings.ts";
import type { LoadedChart } from "../state/charts.ts";
import { isWithin } from "../state/json.ts";
import { entrances } from "../state/lint.ts";
import { findings, hasEarlierResult, values } from "../state/results.ts";
import { usedPasswords } from "../state/samples.ts";
import { showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { markedIn, requiredIn } from "./essentials.ts";
import { guessEssentials } from "./guesses.ts";
import { Readme } from "./readme.tsx";

/** `fields` is null if the chart didn't render. */
const guessed = signal<{ root: Setting; fields: readonly Setting[] | null } | null>(null);
const marked = computed(() => ownSettings.value.flatMap(markedIn));
const isGuessing = computed(() => ownSettings.value.length > 0 && marked.value.length === 0 && guessed.value?.root !== ownSettings.value[0]);

/** A chart with required values renders only after the user has entered them, so then it is tried again. */
function useGuesses(): void {
  useSignalEffect(() => {
    const [[root], id, isRendered, known] = [ownSettings.value, chart.value?.id, hasEarlierResult.value, guessed.peek()];
    if (root === undefined || id === undefined || marked.value.length > 0 || (known?.root === root && known.fields !== null)) return undefined;
    let isCancelled = false;
    const guess = async (): Promise<void> => {
      const fields = (await guessEssentials(root, id, {})) ?? (isRendered ? await guessEssentials(root, id, values.peek()) : null);
      if (!isCancelled) guessed.value = { root, fields };
    };
    void guess();
    return () => {
      isCancelled = true;
    };
  });
}

/** Returns the fields with sample passwords. They stay after the user has replaced these. */
function usePasswordFields(): ReadonlySet<Setting> {
  const fields = useRef(new Set<Setting>()).current;
  for (const field of ownGroup.value?.fields ?? []) if (usedPasswords.value.some(({ path }) => isWithin(path, field.path))) fields.add(field);
  return fields;
}

export function Application({ chart: own }: { chart: LoadedChart }) {
  useGuesses();
  const count = ownGroup.value?.fields.length ?? 0;
  const guesses = guessed.value !== null && guessed.value.root === ownSettings.value[0] ? (guessed.value.fields ?? []) : [];
  const shown = [...new Set([...ownSettings.value.flatMap(requiredIn), ...requestedFields.value, ...marked.value, ...guesses, ...usePasswordFields()])];
  return (
    <>
      <h2 class="part">{own.name}</h2>
      {own.description !== "" && <p class="about">{own.description}</p>}
      <Readme text={own.readme} />
      {count === 0 && <p class="about">{TEXT.chart.noValues}</p>}
      {isGuessing.value && <p class="about guessing">{TEXT.chart.guessing}</p>}
      {!isGuessing.value && shown.map((field) => <Field key={field.path} setting={{ ...field, title: nameInChart(field) }} />)}
      <Remarks shown={shown} />
      {count > shown.length && (
        <button type="button" class="quiet" onClick={() => showSettings("form")}>
          {TEXT.chart.allValues(count, own.name)}
        </button>
      )}
    </>
  );
}

function Remarks({ shown }: { shown: readonly Setting[] }) {
  // The list of findings can also have the warnings for the chart's author.
  const forUser = findings.value.filter((finding) => preventsApply(finding) || !isForAuthor(finding, values.peek()));
  const others = forUser.filter(({ path, code }) => (code === THROWN || isWithin(path, `/${CUSTOM}`)) && !shown.some((field) => isWithin(path, field.path)));
  const exposing = entrances.value.filter(({ leadsToDatabase }) => !leadsToDatabase);
  return (
    <>
      <FindingList findings={others} path="" />
      {exposing.length > 0 && <p class="about">{TEXT.start.exposed.application(exposing)}</p>}
    </>
  );
}
