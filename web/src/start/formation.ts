// The quick start gives a new cluster the parallel formation, in which a dead node doesn't hold up the other pods. Kubernetes can't
// change the formation in place, so values that may describe a running cluster keep theirs.
import { computed } from "@preact/signals";
import { hasPastedManifests, imported, isFormationProposed, usedExample } from "../state/comparison.ts";
import { canRedo, startsEmpty } from "../state/draft.ts";
import { needsPastedManifests } from "../state/existing.ts";
import { type Edit, isObject, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";

const hasAtMost = (value: unknown, key: string): boolean => !isObject(value) || Object.keys(value).every((other) => other === key);

/** Whether the cluster is new, and the user has entered at most the size of its disks. */
export const isUnanswered = computed(() => {
  const hasSource = imported.value !== null || usedExample.value !== null || hasPastedManifests.value || needsPastedManifests.value;
  // A user who has removed the proposal wants the default. Undo only takes back the answer.
  const isDecided = isFormationProposed.value && !canRedo.value;
  return startsEmpty && !hasSource && !isDecided && hasAtMost(values.value, "storage") && hasAtMost(valueAt(values.value, "/storage"), "size");
});

/** Returns the changes that come with the first answer. */
export function proposeFormation(): Pick<Edit, "path" | "value">[] {
  if (!isUnanswered.peek()) return [];
  isFormationProposed.value = true;
  return [{ path: "/formation", value: "parallel" }];
}
