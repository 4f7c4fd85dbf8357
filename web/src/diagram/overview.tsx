// What the user gets, in words that need no knowledge of Raft or Kubernetes. The engine provides them.
import { release } from "../state/draft.ts";
import { isRunning } from "../state/existing.ts";
import { featureLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { FeatureLines } from "../ui/feature-lines.tsx";

export function Overview() {
  if (featureLines.value.length === 0) return null;
  return (
    <section class="overview">
      <h2>{TEXT.overview.title}</h2>
      {isRunning.value && <p class="banner">{TEXT.overview.running(release.value.name)}</p>}
      <FeatureLines lines={featureLines.value} />
    </section>
  );
}
