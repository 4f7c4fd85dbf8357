// The part of the quick start with a chart's own values.
import { computed } from "@preact/signals";
import { Field, FindingList } from "../form/field.tsx";
import { type Setting, titleOf } from "../form/schema.ts";
import { ownGroup, ownSettings } from "../form/visible.ts";
import { CUSTOM } from "../state/chart.ts";
import { isWithin, keysOf } from "../state/json.ts";
import { entrances } from "../state/lint.ts";
import { findings } from "../state/results.ts";
import { showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { essentialsOf } from "./essentials.ts";

function withParentInTitle(field: Setting): Setting {
  const parent = keysOf(field.path).slice(1, -1).at(-1);
  return parent === undefined ? field : { ...field, title: `${titleOf(parent)} › ${field.title}` };
}
const essentials = computed(() => ownSettings.value.flatMap(essentialsOf).map(withParentInTitle));

export function Application({ name }: { name: string }) {
  const count = ownGroup.value?.fields.length ?? 0;
  return (
    <>
      <h2 class="part">{name}</h2>
      {count === 0 && <p class="about">{TEXT.chart.noValues}</p>}
      {essentials.value.map((field) => (
        <Field key={field.path} setting={field} />
      ))}
      <Remarks />
      {count > essentials.value.length && (
        <button type="button" class="quiet" onClick={() => showSettings("form")}>
          {TEXT.chart.allValues(count, name)}
        </button>
      )}
    </>
  );
}

function Remarks() {
  // The list of findings also has the warnings for the chart's author.
  const forUser = findings.value.filter(({ inChart, severity, isRefusal }) => !inChart || severity === "error" || isRefusal);
  const others = forUser.filter(({ path }) => isWithin(path, `/${CUSTOM}`) && !essentials.value.some((field) => isWithin(path, field.path)));
  const exposing = entrances.value.filter(({ leadsToDatabase }) => !leadsToDatabase);
  return (
    <>
      <FindingList findings={others} path="" />
      {exposing.length > 0 && <p class="about">{TEXT.start.exposed.application(exposing)}</p>}
    </>
  );
}
