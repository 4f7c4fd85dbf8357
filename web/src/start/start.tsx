// The quick start: a few questions for those who don't know the settings yet.
import { useComputed } from "@preact/signals";
import { Field, FindingList } from "../form/field.tsx";
import { settingAt } from "../form/visible.ts";
import { release } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { isWithin } from "../state/json.ts";
import { findings, values } from "../state/results.ts";
import { showResult, showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { isUnanswered, proposeFormation } from "./formation.ts";
import { type Answer, type Question, QUESTIONS } from "./questions.ts";
import "./start.css";

export function Start() {
  return (
    <div class="start">
      <p class="about">{TEXT.start.about}</p>
      {QUESTIONS.map((question, index) => (
        <QuestionFields key={question.title} question={question} name={`question-${index}`} />
      ))}
      <p class="next">
        <button type="button" class="main" onClick={finish}>
          {TEXT.start.next}
        </button>
        <button type="button" onClick={() => showSettings("form")}>
          {TEXT.start.more}
        </button>
      </p>
    </div>
  );
}

function QuestionFields({ question: { title, paths, answers, settings }, name }: { question: Question; name: string }) {
  // Values that were written by hand may give none of the answers.
  const given = useComputed(() => answers.find((answer) => answer.isGiven(values.value))).value;
  const shown = { ...settings, ...given?.settings };
  // Findings about the shown settings are next to them.
  const others = useComputed(() =>
    findings.value.filter(({ path }) => paths.some((top) => isWithin(path, top)) && !Object.keys(shown).some((field) => isWithin(path, field))),
  );
  return (
    <fieldset class="question">
      <legend>{title}</legend>
      <div class="answers">
        {answers.map((answer) => (
          <label key={answer.title} class="answer">
            <input type="radio" name={name} checked={answer === given} onChange={() => give(answer)} />
            <strong>{answer.title}</strong> <span class="about">{answer.about}</span>
          </label>
        ))}
      </div>
      {given === undefined && !isUnanswered.value && <p class="about">{TEXT.start.other}</p>}
      {Object.entries(shown).map(([path, label]) => {
        const setting = settingAt(path);
        return setting && <Field key={path} setting={setting} title={label} />;
      })}
      <FindingList findings={others.value} path="" />
    </fieldset>
  );
}

function give(answer: Answer): void {
  answer.remember?.();
  editTogether([...proposeFormation(), ...answer.changes(values.peek(), release.peek())]);
}

function finish(): void {
  editTogether(proposeFormation());
  showResult("install");
}
