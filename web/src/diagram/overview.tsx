// What the user gets, in words that need no knowledge of Raft or Kubernetes. The engine provides them.
import { featureLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { FeatureLines } from "../ui/feature-lines.tsx";

export function Overview() {
  if (featureLines.value.length === 0) return null;
  return (
    <section class="overview">
      <h2>{TEXT.overview.title}</h2>
      <FeatureLines lines={featureLines.value} />
    </section>
  );
}
