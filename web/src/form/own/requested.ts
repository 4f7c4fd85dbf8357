// Finds the value that a chart leaves to its user: a template throws "set a password", or an image has no tag.
import { computed, signal } from "@preact/signals";
import type { Finding, Json } from "../../engine/types.ts";
import { CUSTOM, withChartValues } from "../../state/chart.ts";
import { isInvalidImage, readThrow } from "../../state/chart-findings.ts";
import { isEmptyValue, isWithin, keysOf, parentOf, pointer, valueAt } from "../../state/json.ts";
import { checkedDraft } from "../../state/results.ts";
import { hasRendered, similarText, tryValues, withValue } from "../../state/trials.ts";
import type { Draft } from "../../state/work.ts";
import { type Setting, titleOf, type ValueType } from "../schema.ts";
import { ownGroup, settingAt } from "../visible.ts";
import { addedSetting } from "./free.ts";
import { isMaskedAt } from "./masks.ts";

/** Each value costs a rendering. */
const MAX_TRIED = 60;

/** The fields that templates have asked for. They stay after the user has filled them in. */
const requested = signal<{ root: unknown; fields: readonly Setting[] }>({ root: null, fields: [] });
export const requestedFields = computed(() => (requested.value.root === ownGroup.value ? requested.value.fields : []));

/** Returns the field for a path, also for a key that the chart's values.yaml lacks. */
function fieldAt(path: string, own: Json): Setting | undefined {
  const [known, parent] = [settingAt(path), settingAt(parentOf(path))];
  if (known !== undefined) return ownGroup.peek()?.fields.find((field) => isWithin(path, field.path));
  return parent?.kind === "object" && parent.isOpen ? addedSetting(parent, keysOf(path).at(-1) ?? "", isMaskedAt(own, path)) : undefined;
}

/** Returns the fields that a text names, as `custom.admin.password` or `admin.password`. */
function namedIn(text: string, own: Json): Setting[] {
  const names = [...text.matchAll(/\b(custom\.\w+(?:\.\w+)*)|\b(\w+(?:\.\w+)+)/g)];
  return names.flatMap(([, whole, short = ""]) => {
    const path = pointer((whole ?? `${CUSTOM}.${short}`).split("."));
    return (whole !== undefined || settingAt(path) !== undefined ? fieldAt(path, own) : undefined) ?? [];
  });
}

function otherValue({ kind, item, options }: Pick<ValueType, "kind" | "item" | "options">, value: Json | undefined): Json {
  if (kind === "boolean") return value !== true;
  if (kind === "enum") return options.find(({ json }) => json !== value)?.json ?? null;
  if (kind === "integer") return Number(value ?? 0) + 1;
  if (kind === "list") return [item === undefined ? "" : otherValue(item, undefined)];
  if (kind !== "text") return { tried: "tried" };
  return typeof value === "string" && value !== "" ? similarText(value) : "tried0tried0tried0tried0tried0tr";
}

/** Returns the field whose change ends a `throw`. Null if the finding isn't about one, or if no field does that. */
async function findThrown(finding: Finding, now: Draft, own: Json): Promise<Setting | null> {
  const thrown = readThrow(finding);
  if (thrown === null) return null;
  const [all, fields] = [withChartValues(own), ownGroup.peek()?.fields ?? []];
  const isEmpty = ({ path }: Setting): boolean => isEmptyValue(valueAt(all, path));
  const emptyFirst = (some: Setting[]): Setting[] => some.toSorted((one, other) => Number(isEmpty(other)) - Number(isEmpty(one)));
  const named = emptyFirst(namedIn(`${thrown.sentence} ${thrown.line}`, own));
  const words = ` ${thrown.sentence.toLowerCase().replace(/\W+/g, " ")} `;
  const mentioned = emptyFirst(fields.filter(({ key }) => [key, titleOf(key)].some((name) => words.includes(` ${name.toLowerCase()} `))));
  // If the user has entered that value, it is wrong, and another one would only avoid it.
  const isEntered = [...named, ...mentioned].some(({ path, kind }) => kind !== "boolean" && !isEmptyValue(valueAt(own, path)));
  const others = isEntered ? [] : fields.filter((field) => field.kind !== "boolean" && isEmpty(field));
  const candidates = [...new Set([...named, ...mentioned, ...others])];
  // Turning off a section also ends its `throw`, but the user wants that section.
  for (const field of candidates.filter(({ path, kind }) => kind !== "boolean" || valueAt(own, path) === undefined).slice(0, MAX_TRIED)) {
    const trial = await tryValues(now.release, withValue(own, field.path, otherValue(field, valueAt(all, field.path))));
    if (checkedDraft.peek() !== now) return null;
    const throwsAnother = trial.findings.some((other) => readThrow(other) !== null && other.message !== finding.message);
    if (hasRendered(trial) || throwsAnother) return field;
  }
  // The value may need a format that no trial has.
  return named.find(({ kind }) => kind !== "boolean") ?? null;
}

/** Returns the empty field that completes an image. */
async function findImagePart(finding: Finding, now: Draft, own: Json): Promise<Setting | null> {
  const isEmptyPart = ({ path, kind }: Setting): boolean => kind === "text" && /image|tag|version|repository/i.test(path) && isEmptyValue(valueAt(withChartValues(own), path));
  for (const field of (ownGroup.peek()?.fields ?? []).filter(isEmptyPart).slice(0, MAX_TRIED)) {
    const trial = await tryValues(now.release, withValue(own, field.path, "tried"), true);
    if (checkedDraft.peek() !== now) return null;
    if (hasRendered(trial) && !trial.findings.some(({ message }) => message === finding.message)) return field;
  }
  return null;
}

/** Returns the path of the value that a finding asks for, and offers its field. */
export async function findRequested(finding: Finding, now: Draft, own: Json): Promise<string | null> {
  const field = await (isInvalidImage(finding) ? findImagePart : findThrown)(finding, now, own);
  if (field === null) return null;
  const known = requestedFields.peek();
  if (!known.some(({ path }) => path === field.path)) requested.value = { root: ownGroup.peek(), fields: [...known, field] };
  return field.path;
}
