// Gives answers. For a cluster that the user has brought, the answer that it has already restores its own settings.
import { release } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { existingValues } from "../state/existing.ts";
import { isEqual, valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { proposeFormation } from "./formation.ts";
import type { Answer, Change, Question } from "./questions.ts";
import { followingSizes } from "./sizes.ts";

/** The answer for a cluster that has none of the usual ones, such as one with seven pods. */
const KEEP: Answer = { ...TEXT.start.keep, isGiven: () => false, changes: () => [] };

/** Returns the changes that bring back the existing cluster's settings for a question. */
function restoring({ writtenPaths }: Question): Change[] {
  const changes = writtenPaths(values.value, release.value).map((path) => ({ path, value: valueAt(existingValues.value, path) }));
  return changes.filter(({ path, value }) => !isEqual(value, valueAt(values.value, path)));
}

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
