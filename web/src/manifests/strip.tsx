// What the user gets, as a few words for each feature. Each leads to its setting. The tab Diagram has the whole sentences.
import type { FeatureLine } from "../engine/types.ts";
import { chart } from "../state/chart.ts";
import { capacity, featureLines, summary } from "../state/results.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";

const { title, on, off, pods, disks } = TEXT.overview;

function shortText({ feature, isOn }: FeatureLine): string {
  if (feature === "one-voter") return pods((summary.value?.voters ?? 0) + (summary.value?.nonVoters ?? 0));
  if (feature === "ephemeral" && !isOn) return disks(capacity.value?.volume ?? "");
  return (isOn ? on : off)[feature] ?? feature;
}

export const Strip = () => (
  <section class="strip" aria-label={title}>
    <b>{chart.value === null ? title : TEXT.chart.database}</b>
    {featureLines.value.map((line) => (
      <button type="button" key={line.feature} class={line.isRisk ? "quiet risk" : "quiet"} title={line.text} onClick={() => showSetting(line.setting)}>
        {shortText(line)}
      </button>
    ))}
  </section>
);
