// Values of the official Helm chart. The engine converts them as `rqchart import helm` does. The old text has passwords, so it never
// becomes the draft.
import { batch, computed, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import type { Conversion, Converted, Finding } from "../engine/types.ts";
import { chart } from "../state/chart.ts";
import { draft, release, replaceWork, withRelease } from "../state/draft.ts";
import { isRunning, move } from "../state/existing.ts";
import { podPasswords } from "../state/password.ts";
import { dialog } from "../state/views.ts";
import { type Cluster, type Draft, NEW_CLUSTER, newWork } from "../state/work.ts";

/** What the dialog shows: the converted values, or why there are none. */
export const report = signal<{ converted: Converted } | { errors: readonly Finding[] } | null>(null);

/** Returns a name for the new release. It must differ from that of the old one, which is often `rqlite`. */
function newReleaseName(): string {
  const { name } = release.peek();
  if (isRunning.peek()) return `${name}-new`;
  return name === NEW_CLUSTER.release.name || name === "" ? "rqdb" : name;
}

/** Finds out what a text contains. If the engine fails, the text counts as values for rqchart. */
export async function convert(text: string): Promise<{ conversion: Conversion; newName: string }> {
  const newName = newReleaseName();
  const unknown: Conversion = { content: "values", values: null, converted: null };
  return { conversion: await ask("convert", { text, release: newName, passwords: podPasswords(), keepsImage: chart.peek() !== null }).catch(() => unknown), newName };
}

/** Replaces the draft by converted values. `source` names their file. */
export function useConverted(converted: Converted, source: string, name: string): void {
  const { text, values, secrets, secretNames } = converted;
  const namespace = converted.namespace ?? release.peek().namespace;
  // The old cluster may have been pasted first.
  const objects = move.peek()?.objects ?? null;
  const isOfOld = objects?.derived?.own !== true && objects?.release.namespace === namespace;
  const cluster: Cluster = { kind: "move", values, secrets, secretNames, objects: isOfOld ? objects : null };
  batch(() => {
    replaceWork(newWork({ ...withRelease({ name, namespace }), text }, { kind: "file", name: source }, { cluster }));
    report.value = { converted };
    dialog.value = "conversion";
  });
}

/** Shows why values can't be converted. `skippedLines` is the number of lines before the text that the engine got. */
export function showErrors(errors: readonly Finding[], skippedLines: number): void {
  report.value = { errors: errors.map((error) => (error.line ? { ...error, line: error.line + skippedLines } : error)) };
  dialog.value = "conversion";
}

const offer = signal<{ draft: Draft; accept: () => void } | null>(null);
/** Converts the imported values, which are valid for both charts. Null once the draft has changed. */
export const acceptConversion = computed(() => (offer.value?.draft === draft.value ? offer.value.accept : null));

export function offerConversion(accept: (() => void) | null): void {
  offer.value = accept && { draft: draft.peek(), accept };
}
