// Decides how the user makes a change. Only a plan from the running objects is good enough for commands that change them unchecked.
import { computed } from "@preact/signals";
import { hasPastedManifests } from "./existing.ts";
import { planning, verdict } from "./plan.ts";
import { isGitOps, tool } from "./tool.ts";

/**
 * - `apply`: run `rqchart apply`, which makes its own plan.
 * - `plan`: get the steps from `rqchart plan`, which reads the cluster.
 * - `steps`: follow the steps of the page's plan.
 * - `commit`: commit the change, and let Argo CD or Flux apply it.
 */
type Method = "apply" | "plan" | "steps" | "commit";

const pastedPlan = computed(() => (hasPastedManifests.value ? planning.value.planned : null));
/** The tool whose marks the pasted objects have. */
export const manager = computed(() => pastedPlan.value?.manager ?? null);
/** Whether the user can choose a tool. Not if one manages the release, or if the rows move to another release. */
export const hasChoice = computed(() => manager.value === null && pastedPlan.value?.canApply !== false);
export const changingTool = computed(() => manager.value ?? (hasChoice.value ? tool.value : "kubectl"));

/** Whether `rqchart apply` installs or changes the release. It creates the generated Secrets. */
export const usesApply = computed(() => (verdict.value === null ? tool.value : changingTool.value) === "rqchart");

/** Null if there is nothing to do, or no plan for the present values. */
export const method = computed<Method | null>(() => {
  const [now, using] = [verdict.value, changingTool.value];
  if (now === null || now === "invalid") return null;
  if (!hasPastedManifests.value) return using === "rqchart" ? "apply" : "plan";
  if (now === "planning" || now === "unknown" || now === "same") return null;
  if (using === "rqchart") return "apply";
  // Without the marks of the chosen tool, the page's steps would bypass it.
  if (manager.value === null && using !== "kubectl") return "plan";
  return isGitOps(using) && now === "safe" ? "commit" : "steps";
});
