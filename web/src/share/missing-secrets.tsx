// Asks for the passwords of a link's values, because links contain none.
import { signal } from "@preact/signals";
import { settingAt } from "../form/visible.ts";
import { editTogether } from "../state/edits.ts";
import { isRunning } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { randomPassword } from "../state/password.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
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

const generate = (): void => {
  typed.value = Object.fromEntries(missingSecrets.peek().map((path) => [path, typed.peek()[path] ?? randomPassword()]));
};

export function MissingSecrets() {
  const isEmpty = Object.keys(typed.value).length === 0;
  return (
    <Dialog title={TEXT.missingSecrets.title}>
      <p>{isRunning.value ? TEXT.missingSecrets.aboutRunning : TEXT.missingSecrets.about}</p>
      {missingSecrets.value.map((path) => (
        <label class="stack" key={path}>
          <span>
            {settingAt(path)?.title} <code>{dotted(path)}</code>
          </span>
          <input
            type="text"
            autocomplete="off"
            spellcheck={false}
            value={typed.value[path] ?? ""}
            onInput={(event) => {
              typed.value = { ...typed.value, [path]: event.currentTarget.value };
            }}
          />
        </label>
      ))}
      <p class="downloads">
        <button type="button" class="main" disabled={isEmpty} title={isEmpty ? TEXT.missingSecrets.needsText : undefined} onClick={use}>
          {TEXT.missingSecrets.use}
        </button>
        {!isRunning.value && (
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
