// Sentences about the features of a release. Each leads to its setting.
import type { FeatureLine } from "../engine/types.ts";
import { showSetting } from "../state/views.ts";
import "./feature-lines.css";

export const FeatureLines = ({ lines }: { lines: readonly FeatureLine[] }) => (
  <ul class="feature-lines">
    {lines.map(({ feature, text, isRisk, setting }) => (
      <li key={feature} class={isRisk ? "risk" : ""}>
        <button type="button" onClick={() => showSetting(setting)}>
          {text}
        </button>
      </li>
    ))}
  </ul>
);
