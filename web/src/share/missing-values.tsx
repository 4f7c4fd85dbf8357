// Asks for the values that a link has left out: its passwords, and the texts of a chart that its sender hasn't chosen.
import { signal } from "@preact/signals";
import { isMaskedAt } from "../form/own/masks.ts";
import { defaultAt } from "../form/own/passwords.ts";
import { nameInChart } from "../form/schema.ts";
import { settingAt } from "../form/visible.ts";
import { CUSTOM } from "../state/chart.ts";
import { editTogether } from "../state/edits.ts";
import { isRunning } from "../state/existing.ts";
import { dotted, type Edit, isWithin, keysOf, parentOf, valueAt } from "../state/json.ts";
import { goOnWithout, missingValues } from "../state/omitted.ts";
import { passwordLike } from "../state/password.ts";
import { values } from "../state/results.ts";
import { dialog, showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { TextInput } from "../ui/text-input.tsx";
import { Dialog } from "./dialog.tsx";

const { missingValues: TEXTS } = TEXT;

/** With more values than this, one button leaves all of them. */
const MANY = 3;

const typed = signal<Readonly<Record<string, string>>>({});
/** The values that the user goes on without. */
const left = signal<ReadonlySet<string>>(new Set());

const isOfChart = (path: string): boolean => isWithin(path, `/${CUSTOM}`);
const isPassword = (path: string): boolean => !isOfChart(path) || isMaskedAt(values.value, path);
const takesText = (path: string): boolean => !isOfChart(path) || ["text", "integer", undefined].includes(settingAt(path)?.kind);

function titleAt(path: string): string {
  const setting = settingAt(path);
  if (setting?.name === undefined) return "";
  return setting.isOwn ? nameInChart(setting) : setting.title;
}

/** Returns the edits that enter some texts. An entry of a list is inserted, because the next one has moved into its place. */
function entering(paths: readonly string[]): Edit[] {
  const lengths = new Map<string, number>();
  return paths.flatMap((path) => {
    const [text = "", list] = [typed.peek()[path], valueAt(values.peek(), parentOf(path))];
    const value = isOfChart(path) && settingAt(path)?.kind === "integer" && /^\d{1,15}$/.test(text) ? Number(text) : text;
    if (!Array.isArray(list)) return [{ path, value }];
    const end = lengths.get(parentOf(path)) ?? list.length;
    lengths.set(parentOf(path), end + 1);
    return [{ path: `${parentOf(path)}/${end}`, value }, ...(Number(keysOf(path).at(-1)) < end ? [{ path, value, from: end }] : [])];
  });
}

function use(): void {
  const without = missingValues.peek().filter((path) => left.peek().has(path));
  const entered = missingValues.peek().filter((path) => !without.includes(path) && (typed.peek()[path] ?? "") !== "");
  // A null has kept the place of the value.
  const gaps = without.filter((path) => valueAt(values.peek(), path) === null).map((path) => ({ path, value: undefined }));
  const undoStep = editTogether([...entering(entered), ...gaps]);
  if (without.length > 0) goOnWithout(without, undoStep);
  [typed.value, left.value, dialog.value] = [{}, new Set(), null];
}

function generate(): void {
  const passwords = missingValues.peek().filter((path) => isPassword(path) && takesText(path));
  typed.value = { ...Object.fromEntries(passwords.map((path) => [path, passwordLike(String(defaultAt(path)))])), ...typed.peek() };
}

export function MissingValues() {
  const paths = missingValues.value;
  const isEmpty = Object.keys(typed.value).length === 0 && left.value.size === 0;
  const areSecrets = paths.every(isPassword);
  return (
    <Dialog title={areSecrets ? TEXTS.title : TEXTS.titleWithTexts}>
      {paths.some(isPassword) && <p>{isRunning.value ? TEXTS.aboutRunning : TEXTS.about}</p>}
      {!areSecrets && <p>{TEXTS.aboutTexts}</p>}
      {paths.map((path) => (
        <MissingValue key={path} path={path} />
      ))}
      <p class="downloads">
        <button type="button" class="main" disabled={isEmpty} title={isEmpty ? TEXTS.needsText : undefined} onClick={use}>
          {TEXTS.use}
        </button>
        {!isRunning.value && paths.some(isPassword) && (
          <button type="button" onClick={generate}>
            {TEXTS.generate}
          </button>
        )}
        {paths.length > MANY && (
          <button type="button" onClick={() => (left.value = new Set(paths.filter((path) => (typed.value[path] ?? "") === "")))}>
            {TEXTS.withoutRest}
          </button>
        )}
        <button type="button" onClick={() => (dialog.value = null)}>
          {TEXTS.later}
        </button>
      </p>
    </Dialog>
  );
}

function MissingValue({ path }: { path: string }) {
  const isLeft = left.value.has(path);
  const [name, variable] = [dotted(path), path.endsWith("/value") ? valueAt(values.value, `${parentOf(path)}/name`) : undefined];
  const title = (
    <span>
      {typeof variable === "string" ? variable : titleAt(path)} <code>{name}</code>
    </span>
  );
  const showField = (): void => {
    use();
    showSetting(path);
  };
  return (
    <div class="missing" role="group" aria-label={TEXTS.group(missingValues.value.indexOf(path))}>
      {takesText(path) && !isLeft ? (
        <label class="stack">
          {title}
          <TextInput id={`missing${path}`} value={typed.value[path] ?? ""} setText={(text) => (typed.value = { ...typed.value, [path]: text })} />
        </label>
      ) : (
        <p>
          {title}{" "}
          {!isLeft && (
            <button type="button" class="quiet" onClick={showField}>
              {TEXTS.showField}
            </button>
          )}
        </p>
      )}
      <label class="check">
        <input type="checkbox" checked={isLeft} onChange={() => (left.value = new Set(isLeft ? [...left.value].filter((other) => other !== path) : [...left.value, path]))} /> {TEXTS.without}
      </label>
    </div>
  );
}
