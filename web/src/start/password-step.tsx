// The step of Install that asks about a password, because `rqchart apply` installs no open database unless the values say so.
import { overChart } from "../form/over-chart.ts";
import { editTogether } from "../state/edits.ts";
import { has, isFilled } from "../state/features.ts";
import { allValues, findings } from "../state/results.ts";
import { goToResult } from "../state/views.ts";
import { Step } from "../steps/step.tsx";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { give } from "./answering.ts";
import { OPEN_TO, PASSWORD, USERS } from "./questions.ts";

const { password: TEXTS } = TEXT.install;

/** The step disappears with its button, so the focus moves to the other steps. */
function decide(needsPassword: boolean): void {
  if (needsPassword) give(USERS, PASSWORD);
  else editTogether([overChart({ path: OPEN_TO, value: "namespace" })]);
  goToResult("install");
}

export function PasswordStep() {
  const isOpen = !has(allValues.value, "users") || findings.value.some(({ code, path }) => code === "open-access" && path === "/auth/anonymous");
  if (!isOpen || isFilled(allValues.value, OPEN_TO)) return null;
  return (
    <Step title={TEXTS.title}>
      <p class="about">
        <Prose text={TEXTS.about} />
      </p>
      <p class="downloads">
        <button type="button" class="main" onClick={() => decide(true)}>
          {TEXTS.require}
        </button>
        <button type="button" onClick={() => decide(false)}>
          {TEXTS.open}
        </button>
      </p>
    </Step>
  );
}
