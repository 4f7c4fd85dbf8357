// The quick start: a few questions for those who don't know the settings yet.
import { useComputed } from "@preact/signals";
import { Field, FindingList } from "../form/field.tsx";
import { settingAt } from "../form/visible.ts";
import { editTogether } from "../state/edits.ts";
import { isWithin } from "../state/json.ts";
import { findings } from "../state/results.ts";
import { goToResult, showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { give, givenAnswer, offeredAnswers } from "./answering.ts";
import { isUnanswered, proposeFormation } from "./formation.ts";
import { type Question, QUESTIONS } from "./questions.ts";
import { DISK_SIZE, followingSizes } from "./sizes.ts";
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

function QuestionFields({ question, name }: { question: Question; name: string }) {
  const { title, paths, settings } = question;
  const given = useComputed(() => givenAnswer(question)).value;
  const shown = { ...settings, ...given?.settings };
  // Findings about the shown settings are next to them.
  const others = useComputed(() =>
    findings.value.filter(({ path }) => paths.some((top) => isWithin(path, top)) && !Object.keys(shown).some((field) => isWithin(path, field))),
  );
  return (
    <fieldset class="question">
      <legend>{title}</legend>
      <div class="answers">
        {offeredAnswers(question).map((answer) => (
          <label key={answer.title} class="answer">
            <input type="radio" name={name} checked={answer === given} onChange={() => give(question, answer)} />
            <strong>{answer.title}</strong> <span class="about">{answer.about}</span>
          </label>
        ))}
      </div>
      {given === undefined && !isUnanswered.value && <p class="about">{TEXT.start.other}</p>}
      {Object.entries(shown).map(([path, label]) => {
        const setting = settingAt(path);
        return setting && <Field key={path} setting={setting} title={label} alsoChange={path === DISK_SIZE ? followingSizes : undefined} />;
      })}
      <FindingList findings={others.value} path="" />
    </fieldset>
  );
}

function finish(): void {
  editTogether(proposeFormation());
  goToResult("install");
}
