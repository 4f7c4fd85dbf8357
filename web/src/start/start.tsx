// The quick start: a few questions and switches for those who don't know the settings yet.
import { useComputed } from "@preact/signals";
import { showRunningCluster } from "../changes/open.ts";
import { EditError } from "../form/edit-error.tsx";
import { Field, FindingList } from "../form/field.tsx";
import { focusedSettings, settingAt } from "../form/visible.ts";
import { chart } from "../state/chart.ts";
import { isNewCluster } from "../state/data.ts";
import { fieldResets, release } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { isRunning, isUndecided } from "../state/existing.ts";
import { featureNamed } from "../state/features.ts";
import { type Edit, isWithin } from "../state/json.ts";
import { allValues, featureLines, findings } from "../state/results.ts";
import { REQUIRED } from "../state/unfinished.ts";
import { goToResult, showSetting, showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { FeatureLines } from "../ui/feature-lines.tsx";
import { give, givenAnswer, isOn, offeredAnswers, turn, unsaidLines } from "./answering.ts";
import { Application } from "./application.tsx";
import { Card } from "./card.tsx";
import { SizeQuestion, SourceQuestion } from "./data-questions.tsx";
import { PURPOSE, QUESTIONS } from "./questions.ts";
import { DISK_SIZE, followSetting } from "./sizes.ts";
import { SWITCHES } from "./switches.ts";
import type { Answer, Question, Switch } from "./types.ts";
import "./start.css";

const DISK = { [DISK_SIZE]: TEXT.start.data.disk };

export function Start() {
  return (
    <div class="start">
      <EditError />
      <Introduction />
      {chart.value !== null && (
        <>
          <Application chart={chart.value} />
          <h2 class="part">{TEXT.chart.database}</h2>
          <p class="about">{TEXT.chart.aboutDatabase(chart.value)}</p>
        </>
      )}
      {isNewCluster.value && <QuestionFields question={PURPOSE} />}
      {QUESTIONS.map((question) => (
        <QuestionFields key={question.title} question={question} />
      ))}
      <SizeQuestion>
        <Fields titles={DISK} />
        <OtherFindings paths={["/storage"]} shown={DISK} />
      </SizeQuestion>
      {isNewCluster.value && <SourceQuestion />}
      <fieldset class="question">
        <legend>{TEXT.start.switches.title}</legend>
        {SWITCHES.map((toggle) => (
          <SwitchFields key={toggle.title} toggle={toggle} hasFindings />
        ))}
      </fieldset>
      <p class="next">
        <NextButton />
        <button type="button" onClick={() => showSettings("form")}>
          {TEXT.start.more}
        </button>
      </p>
    </div>
  );
}

function NextButton() {
  const isChange = isRunning.value;
  const go = (): void => {
    if (isChange) showRunningCluster();
    goToResult(isChange ? "changes" : "install");
  };
  return (
    <button type="button" class="main" onClick={go}>
      {isChange ? TEXT.start.nextIfRunning : isUndecided.value ? TEXT.start.nextIfUndecided : TEXT.start.next}
    </button>
  );
}

function Introduction() {
  // The answers describe the release as it is after a pause.
  const pause = featureLines.value.filter(({ feature }) => feature === "pause");
  return (
    <>
      <p class="about">{isRunning.value ? TEXT.start.aboutRunning(release.value.name) : chart.value === null ? TEXT.start.about : TEXT.chart.about(chart.value)}</p>
      <p class="about trust">
        {TEXT.start.privacy}
        {TEXT.start.links.map(({ title, url }) => (
          <a key={url} href={url} rel="noreferrer" target="_blank">
            {title}
          </a>
        ))}
      </p>
      {pause.length > 0 && <FeatureLines lines={pause} />}
    </>
  );
}

function Answers({ question }: { question: Question }) {
  const given = useComputed(() => givenAnswer(question)).value;
  const about = useComputed(() => {
    const answer = givenAnswer(question);
    return answer?.aboutFor?.(allValues.value) ?? answer?.about;
  }).value;
  const name = `question${question.paths[0]}`;
  const confirm = (answer: Answer): void => {
    if (isNewCluster.peek() && answer.isImplied?.(allValues.peek()) === true) give(question, answer);
  };
  return (
    <div class="answers" id={name}>
      {offeredAnswers(question).map((answer) => (
        <Card key={answer.title} name={name} text={answer} isChosen={answer === given} choose={() => give(question, answer)} confirm={() => confirm(answer)} />
      ))}
      {about !== undefined && <p class="about">{about}</p>}
    </div>
  );
}

function QuestionFields({ question }: { question: Question }) {
  const { title, paths, settingsIfRunning } = question;
  const given = useComputed(() => givenAnswer(question)).value;
  const lines = useComputed(() => unsaidLines(question)).value;
  const shown = { ...(isRunning.value && settingsIfRunning), ...given?.settings };
  return (
    <fieldset class="question">
      <legend>{chart.value === null ? title : (question.titleBesideChart ?? title)}</legend>
      <Answers question={question} />
      {given === undefined && (
        <p class="about">
          {TEXT.start.other}{" "}
          <button type="button" class="quiet" onClick={() => showSetting(paths[0])}>
            {TEXT.start.showOther}
          </button>
        </p>
      )}
      {lines.length > 0 && <FeatureLines lines={lines} />}
      <Fields titles={shown} />
      {given?.switches?.map((toggle) => <SwitchFields key={toggle.title} toggle={toggle} hasFindings={false} />)}
      <OtherFindings paths={paths} shown={shown} />
    </fieldset>
  );
}

function SwitchFields({ toggle, hasFindings }: { toggle: Switch; hasFindings: boolean }) {
  const { title, features, paths, settings, twins, examples, question } = toggle;
  const isChecked = useComputed(() => isOn(toggle)).value;
  // A field that the user has just emptied turns the switch off, but must stay.
  const isEdited = useComputed(() => [...focusedSettings.value].some(({ path }) => paths.some((top) => isWithin(path, top)))).value;
  const shown = isChecked || isEdited ? (settings?.(allValues.value) ?? {}) : {};
  const about = useComputed(() => toggle.aboutFor?.(allValues.value) ?? toggle.about).value;
  const needs = featureNamed(features[0])?.needs ?? "";
  // The browser changes the element at once. After a refused edit it must be drawn again.
  void fieldResets.value;
  return (
    <div class="extra">
      <label class="switch">
        <input type="checkbox" role="switch" checked={isChecked} onChange={(event) => turn(toggle, event.currentTarget.checked)} />
        <span>
          <strong>{title}</strong> <span class="about">{about} {needs !== "" && TEXT.start.needs(needs)}</span>
        </span>
      </label>
      {isChecked && question !== undefined && (
        <div role="radiogroup" aria-label={question.title}>
          <Answers question={question} />
        </div>
      )}
      <Fields titles={shown} twins={twins} examples={examples} />
      {hasFindings && <OtherFindings paths={paths} shown={shown} />}
    </div>
  );
}

type Titles = Readonly<Record<string, string>>;

function Fields({ titles, twins, examples }: { titles: Titles; twins?: Titles | undefined; examples?: Titles | undefined }) {
  return Object.entries(titles).map(([path, title]) => {
    const [setting, twin] = [settingAt(path), twins?.[path]];
    const follow = ({ value }: Edit, undoStep: string): void => {
      if (twin !== undefined) editTogether([{ path: twin, value }], undoStep);
      followSetting(path, undoStep);
    };
    return setting && <Field key={path} setting={{ ...setting, example: examples?.[path] ?? setting.example }} title={title} isRequired={path in REQUIRED} onEdit={follow} />;
  });
}

/** The findings below some paths, except those that are next to a shown setting. */
function OtherFindings({ paths, shown }: { paths: readonly string[]; shown: Titles }) {
  const isOther = (path: string): boolean => paths.some((top) => isWithin(path, top)) && !Object.keys(shown).some((field) => isWithin(path, field));
  return <FindingList findings={findings.value.filter(({ path }) => isOther(path))} path="" />;
}
