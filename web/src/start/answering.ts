// Gives answers. For a cluster that the user has brought, the answer that it has already restores its own settings.
import type { FeatureLine } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { existingValues } from "../state/existing.ts";
import { has } from "../state/features.ts";
import { isEqual, isWithin, valueAt } from "../state/json.ts";
import { featureLines, values } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { type Change, remove } from "./changes.ts";
import { proposeFormation } from "./formation.ts";
import type { Answer, Question } from "./questions.ts";
import { followingSizes } from "./sizes.ts";
import type { Switch } from "./switches.ts";

/** The answer for a cluster that has none of the usual ones, such as one with seven pods. */
const KEEP: Answer = { ...TEXT.start.keep, isGiven: () => false, changes: () => [] };

/** Returns the changes that bring back the existing cluster's settings at some paths. */
function restoringAt(paths: readonly string[]): Change[] {
  const changes = paths.map((path) => ({ path, value: valueAt(existingValues.value, path) }));
  return changes.filter(({ path, value }) => !isEqual(value, valueAt(values.value, path)));
}
const restoring = ({ writtenPaths }: Question): Change[] => restoringAt(writtenPaths(values.value, release.value));

/** Returns the answer that the existing cluster has. Undefined for a new cluster. */
function existingAnswer({ answers }: Question): Answer | undefined {
  const existing = existingValues.value;
  return existing === null ? undefined : (answers.find((answer) => answer.isGiven(existing)) ?? KEEP);
}

/** Returns the answers to choose from. */
export const offeredAnswers = (question: Question): readonly Answer[] =>
  existingAnswer(question) === KEEP ? [...question.answers, KEEP] : question.answers;

/** Returns the answer that the values give. Values that were written by hand may give none. */
export function givenAnswer(question: Question): Answer | undefined {
  const isKept = existingAnswer(question) === KEEP && restoring(question).length === 0;
  return isKept ? KEEP : question.answers.find((answer) => answer.isGiven(values.value));
}

export function give(question: Question, answer: Answer): void {
  answer.remember?.();
  const changes = answer === existingAnswer(question) ? restoring(question) : answer.changes(values.peek(), release.peek());
  editTogether([...proposeFormation(), ...changes, ...followingSizes(changes)]);
}

/** Returns what the release gets from the settings of a question, unless its answer says that. */
export function unsaidLines(question: Question): FeatureLine[] {
  const given = givenAnswer(question);
  const isUnsaid = ({ feature, isOn }: FeatureLine): boolean => given === undefined || given === KEEP || (isOn && given.features?.includes(feature) !== true);
  return featureLines.value.filter((line) => question.paths.some((path) => isWithin(line.setting, path)) && isUnsaid(line));
}

export const isOn = ({ features }: Switch): boolean => has(values.value, ...features);

/** Returns the changes that turn a switch on or off. A cluster that had the feature gets its own settings back. */
export function turning({ features, paths, changes }: Switch, isWanted: boolean): Change[] {
  if (!isWanted) return remove(values.peek(), ...paths);
  return has(existingValues.peek(), ...features) ? restoringAt(paths) : changes(values.peek(), release.peek());
}

export const turn = (toggle: Switch, isWanted: boolean): void => editTogether([...proposeFormation(), ...turning(toggle, isWanted)]);
