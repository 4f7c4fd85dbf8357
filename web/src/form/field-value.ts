// The value of a field, and how a change of it reaches values.yaml.
import { ask } from "../engine/client.ts";
import type { Json } from "../engine/types.ts";
import { text } from "../state/draft.ts";
import { edit, editTogether, refuse } from "../state/edits.ts";
import { type Edit, isSet, parentOf, valueAt } from "../state/json.ts";
import { allValues, values, whenChecked } from "../state/results.ts";
import { showLine } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { editsOverChart } from "./over-chart.ts";
import type { Setting } from "./schema.ts";

/** Only the quick start has such fields. They have no default. */
const isInList = ({ path, isOwn }: Setting): boolean => !isOwn && /\/\d+\//.test(path);

/** Returns the user's value, which for a map is merged with the chart's. Undefined if the default applies. */
export function fieldValue(setting: Setting): Json | undefined {
  const { path, kind, isOwn } = setting;
  const value = valueAt((kind === "map" || isInList(setting) ? allValues : values).value, path);
  if (value !== undefined) return value;
  // Nulls have removed the default.
  if (kind === "map" && valueAt(values.value, path) !== undefined) return valueAt(values.value, path) && {};
  return isOwn && isSet(values.value, path) ? null : undefined;
}

/** Changes the value of a field, or a part of it. */
export function changeField(setting: Setting, change: Edit): void {
  const isReset = change.path === setting.path && change.value === undefined;
  const isMerged = setting.kind === "map" ? !isReset : isInList(setting);
  const edits = isMerged ? editsOverChart(change) : [change];
  // Only null could remove a key of the chart, and most maps of settings don't take it.
  const isImpossible = setting.kind === "map" && !setting.isOwn && setting.item?.nullable === false && edits.some(({ value }) => value === null);
  if (isImpossible) refuse(new Error(TEXT.chart.fixedKey));
  else if (edits.length > 1) editTogether(edits);
  else edits.forEach(edit);
}

/** Shows a setting, or a part of it, in values.yaml. If the file lacks the setting, it gets the key with its default. */
export async function openText(setting: Setting, path = setting.path): Promise<void> {
  if (valueAt(values.peek(), setting.path) === undefined) {
    // An object has fields for its defaults.
    edit({ path: setting.path, value: setting.kind === "object" ? {} : (setting.default ?? setting.blank) });
  }
  await showInText(path);
}

/** Shows the line of a value in values.yaml, or else that of its nearest parent. */
export async function showInText(path: string): Promise<void> {
  await whenChecked();
  const now = text.peek();
  for (let place = path; place !== ""; place = parentOf(place)) {
    const line = await ask("locate", { text: now, path: place }).catch(() => null);
    if (line !== null) {
      showLine(line);
      return;
    }
  }
  showLine(now.split("\n").length);
}
