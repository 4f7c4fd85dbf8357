// Asks for the passwords of a link's values, because links contain none.
import { signal } from "@preact/signals";
import { settingAt } from "../form/visible.ts";
import { CUSTOM } from "../state/chart.ts";
import { editTogether } from "../state/edits.ts";
import { isRunning } from "../state/existing.ts";
import { dotted, isWithin } from "../state/json.ts";
import { randomPassword } from "../state/password.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { TextInput } from "../ui/text-input.tsx";
import { Dialog } from "./dialog.tsx";
import { missingSecrets } from "./link.ts";

const typed = signal<Readonly<Record<string, string>>>({});

function use(): void {
  const entered = missingSecrets.peek().flatMap((path) => {
    const value = typed.peek()[path] ?? "";
    return value === "" ? [] : [{ path, value }];
  });
  editTogether(entered);
  typed.value = {};
  dialog.value = null;
}

const isOfChart = (path: string): boolean => isWithin(path, `/${CUSTOM}`);
/** A chart's own values are left out whether or not they are passwords. */
const isPassword = (path: string): boolean => !isOfChart(path) || settingAt(path)?.isSecret === true;
const takesText = (path: string): boolean => !isOfChart(path) || settingAt(path)?.kind === "text";

const generate = (): void => {
  typed.value = { ...Object.fromEntries(missingSecrets.peek().filter(isPassword).map((path) => [path, randomPassword()])), ...typed.peek() };
};

export function MissingSecrets() {
  const isEmpty = Object.keys(typed.value).length === 0;
  const others = missingSecrets.value.filter((path) => !takesText(path));
  return (
    <Dialog title={TEXT.missingSecrets.title}>
      <p>{isRunning.value ? TEXT.missingSecrets.aboutRunning : TEXT.missingSecrets.about}</p>
      {missingSecrets.value.some(isOfChart) && <p>{TEXT.chart.omitted}</p>}
      {others.length > 0 && (
        <p class="banner warning">
          {TEXT.chart.setLater} <code>{others.map(dotted).join(", ")}</code>
        </p>
      )}
      {missingSecrets.value.filter(takesText).map((path) => (
        <label class="stack" key={path}>
          <span>
            {settingAt(path)?.title} <code>{dotted(path)}</code>
          </span>
          <TextInput
            id={`missing${path}`}
            value={typed.value[path] ?? ""}
            setText={(text) => {
              typed.value = { ...typed.value, [path]: text };
            }}
          />
        </label>
      ))}
      <p class="downloads">
        <button type="button" class="main" disabled={isEmpty} title={isEmpty ? TEXT.missingSecrets.needsText : undefined} onClick={use}>
          {TEXT.missingSecrets.use}
        </button>
        {!isRunning.value && missingSecrets.value.some(isPassword) && (
          <button type="button" onClick={generate}>
            {TEXT.missingSecrets.generate}
          </button>
        )}
        <button
          type="button"
          onClick={() => {
            dialog.value = null;
          }}
        >
          {TEXT.missingSecrets.later}
        </button>
      </p>
    </Dialog>
  );
}
