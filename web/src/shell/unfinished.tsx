// The note above an unfinished result. Each of its entries leads to the field that needs an answer.
import { KeepButton } from "../form/doubts.tsx";
import { hasEarlierResult, isOutdated } from "../state/results.ts";
import { type Task, tasks } from "../state/unfinished.ts";
import { dialog, resultTab, settingsTab, showFinding, showResult, showSetting, showSettings } from "../state/views.ts";
import { TEXT } from "../text.ts";

/** More would push the result out of view. */
const MAX_TASKS = 3;

function showInStart(id: string): void {
  showSettings("start");
  // The field can take the focus after it is drawn.
  setTimeout(() => {
    const element = document.getElementById(id);
    (element?.querySelector<HTMLElement>(":checked") ?? element?.querySelector("input") ?? element)?.focus();
  });
}

/** Only the note above the result has the answer to a doubt without a field. */
function showKeepButton(): void {
  showResult(resultTab.peek() === "simulate" ? "manifests" : resultTab.peek());
  setTimeout(() => document.querySelector<HTMLElement>(".to-do .finding-action")?.focus());
}

export function showTask(task: Task): void {
  if ("dialog" in task) dialog.value = task.dialog;
  else if ("button" in task) document.getElementById(task.button)?.focus();
  else if ("input" in task) showInStart(task.input);
  else if (task.doubt !== undefined && task.path === "") showKeepButton();
  else if (settingsTab.peek() === "start" && document.getElementById(`set${task.path}`) !== null) showInStart(`set${task.path}`);
  else if (task.finding === undefined) showSetting(task.path);
  else showFinding(task.finding);
}

export function Unfinished() {
  const all = tasks.value;
  const showsEarlier = isOutdated.value && hasEarlierResult.value && ["diagram", "manifests"].includes(resultTab.value);
  return (
    <section class="to-do" aria-label={TEXT.unfinished.title}>
      <strong>{TEXT.unfinished.title}.</strong> {showsEarlier && TEXT.outdated}
      <ul>
        {all.slice(0, MAX_TASKS).map((task, index) => (
          <li key={index}>
            <button type="button" class="quiet" onClick={() => showTask(task)}>
              {task.text}
            </button>
            {"doubt" in task && <KeepButton doubt={task.doubt} />}
          </li>
        ))}
        {all.length > MAX_TASKS && <li>{TEXT.unfinished.more(all.length - MAX_TASKS)}</li>}
      </ul>
    </section>
  );
}
