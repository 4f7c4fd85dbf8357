// Gives answers. Taking one back restores what was there: the user's input, or the settings of the cluster that they have brought.
import { computed } from "@preact/signals";
import type { FeatureLine, Json } from "../engine/types.ts";
import { overChart } from "../form/over-chart.ts";
import { withChartValues } from "../state/chart.ts";
import { release } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { existingValues as ownExistingValues } from "../state/existing.ts";
import { has } from "../state/features.ts";
import { isWithin, valueAt } from "../state/json.ts";
import { allValues, featureLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { applied, type Change, copying, difference, remove } from "./changes.ts";
import { recall, remember } from "./memory.ts";
import { followSetting } from "./sizes.ts";
import type { Answer, Question, Switch } from "./types.ts";

const existingValues = computed(() => withChartValues(ownExistingValues.value));

/** The answer for a cluster that has none of the usual ones, such as one with seven pods. */
const KEEP: Answer = { ...TEXT.start.keep, isGiven: () => false, changes: () => [] };

/** Returns the changes that give some paths the values that they have in `source`. */
const restoring = (source: Json, paths: readonly string[]): Change[] => difference(allValues.value, applied(allValues.value, copying(source, paths)));
const restoringQuestion = ({ writtenPaths }: Question, source: Json): Change[] => restoring(source, writtenPaths?.(allValues.value, release.value) ?? []);

/** Returns the answer that the existing cluster has. Undefined for a new cluster. */
function existingAnswer({ answers, writtenPaths }: Question): Answer | undefined {
  const existing = existingValues.value;
  return existing === null || writtenPaths === undefined ? undefined : (answers.find((answer) => answer.isGiven(existing)) ?? KEEP);
}

/** Returns the answers to choose from. */
export const offeredAnswers = (question: Question): readonly Answer[] =>
  existingAnswer(question) === KEEP ? [...question.answers, KEEP] : question.answers;

/** Returns the answer that the values give. Values that were written by hand may give none. */
export function givenAnswer(question: Question): Answer | undefined {
  const isKept = existingAnswer(question) === KEEP && restoringQuestion(question, existingValues.value).length === 0;
  return isKept ? KEEP : question.answers.find((answer) => answer.isGiven(allValues.value));
}

/** Returns the values with all that earlier answers to a question have removed. The next answer removes again what it can't use. */
function withRemoved(question: Question): Json {
  const { values: earlier = null, removed = [] } = recall(question) ?? {};
  return applied(allValues.peek(), copying(earlier, removed.filter((path) => valueAt(allValues.peek(), path) === undefined)));
}

/** Returns the values with an answer. `whole` also has the input for other answers. */
function answered(question: Question, answer: Answer, whole: Json): Json {
  const earlier = recall(answer)?.values;
  if (answer === existingAnswer(question)) return applied(allValues.peek(), restoringQuestion(question, earlier ?? existingValues.peek()));
  const start = earlier === undefined ? whole : applied(whole, copying(earlier, answer.ownPaths?.() ?? []));
  return applied(start, answer.changes(start, release.peek()));
}

export function give(question: Question, answer: Answer): void {
  const [before, whole, given] = [allValues.peek(), withRemoved(question), givenAnswer(question)];
  if (given !== undefined && given !== KEEP) remember(given, before);
  const after = answered(question, answer, whole);
  const removals = difference(whole, after).filter(({ path, value }) => value === undefined && question.paths.some((top) => isWithin(path, top)));
  remember(question, whole, removals.map(({ path }) => path));
  answer.onGiven?.();
  const undoStep = editTogether(difference(before, after).map(overChart));
  for (const path of [question.paths[0], ...(answer.ownPaths?.() ?? [])]) followSetting(path, undoStep);
}

/** Returns what the release gets from the settings of a question, unless its answer says that. */
export function unsaidLines(question: Question): FeatureLine[] {
  const given = givenAnswer(question);
  const isUnsaid = ({ feature, isOn }: FeatureLine): boolean => given === undefined || given === KEEP || (isOn && given.features?.includes(feature) !== true);
  return featureLines.value.filter((line) => question.paths.some((path) => isWithin(line.setting, path)) && isUnsaid(line));
}

export const isOn = ({ features }: Switch): boolean => has(allValues.value, ...features);

/** Returns the changes that turn a switch on or off. They restore the settings from the last time that it was so. */
export function turning(toggle: Switch, isWanted: boolean): Change[] {
  const { features, paths, changes } = toggle;
  const earlier = [recall(toggle)?.values, existingValues.peek()].find((some) => some && has(some, ...features) === isWanted);
  if (earlier !== undefined) return restoring(earlier, paths);
  return isWanted ? changes(allValues.peek(), release.peek()) : remove(allValues.peek(), ...paths);
}

export function turn(toggle: Switch, isWanted: boolean): void {
  const changes = turning(toggle, isWanted);
  remember(toggle, allValues.peek());
  editTogether(changes.map(overChart));
}
