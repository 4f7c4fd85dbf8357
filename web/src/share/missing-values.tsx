// Asks for the values that a link or a stored draft lacks: passwords, and the free texts that a link's sender hasn't chosen.
import { signal } from "@preact/signals";
import { showInText } from "../form/field-value.ts";
import { isMaskedAt } from "../form/own/masks.ts";
import { nameInChart } from "../form/schema.ts";
import { settingAt } from "../form/visible.ts";
import { CUSTOM } from "../state/chart.ts";
import { origin } from "../state/draft.ts";
import { editTogether } from "../state/edits.ts";
import { isRunning, mayRun } from "../state/existing.ts";
import { dotted, type Edit, isWithin, keysOf, parentOf, valueAt } from "../state/json.ts";
import { goOnWithout, missingValues } from "../state/omitted.ts";
import { randomPassword } from "../state/password.ts";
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

const isPassword = (path: string): boolean => isMaskedAt(values.value, path);
/** Other credentials belong to somebody else, who must know them. */
const canBeGenerated = (path: string): boolean => isWithin(path, "/auth") && settingAt(path)?.isSecret === true;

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
    const value = settingAt(path)?.kind === "integer" && /^\d{1,15}$/.test(text) ? Number(text) : text;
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
  const passwords = missingValues.peek().filter(canBeGenerated);
  typed.value = { ...typed.peek(), ...Object.fromEntries(passwords.map((path) => [path, typed.peek()[path] || randomPassword()])) };
}

export function MissingValues() {
  const paths = missingValues.value;
  const isEmpty = Object.keys(typed.value).length === 0 && left.value.size === 0;
  const areSecrets = paths.every(isPassword);
  const { title, titleWithTexts, about, aboutTexts } = origin.value.kind === "link" ? TEXTS.link : TEXTS.draft;
  const hasOwnPasswords = paths.some(canBeGenerated);
  return (
    <Dialog title={areSecrets ? title : titleWithTexts}>
      <p>
        {areSecrets ? about : aboutTexts} {hasOwnPasswords && (isRunning.value ? TEXTS.aboutRunning : TEXTS.aboutNew)}
      </p>
      {paths.map((path) => (
        <MissingValue key={path} path={path} />
      ))}
      <p class="downloads">
        <button type="button" class="main" disabled={isEmpty} title={isEmpty ? TEXTS.needsText : undefined} onClick={use}>
          {TEXTS.use}
        </button>
        {!mayRun.value && hasOwnPasswords && (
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
  // Without a setting, nothing tells the type of the value.
  const kind = settingAt(path)?.kind;
  const [takesText, hasField] = [kind === "text" || kind === "integer", kind !== undefined && kind !== "any"];
  const mayBeText = !hasField && (isPassword(path) || isWithin(path, `/${CUSTOM}`) || path.endsWith("/value"));
  const leave = (): void => {
    use();
    if (hasField) showSetting(path);
    else void showInText(path);
  };
  return (
    <div class="missing" role="group" aria-label={TEXTS.group(missingValues.value.indexOf(path))}>
      {!isLeft && (takesText || mayBeText) ? (
        <label class="stack">
          {title}
          <TextInput id={`missing${path}`} value={typed.value[path] ?? ""} setText={(text) => (typed.value = { ...typed.value, [path]: text })} />
        </label>
      ) : (
        <p>{title}</p>
      )}
      {!isLeft && !takesText && (
        <button type="button" class="quiet" onClick={leave}>
          {hasField ? TEXTS.showField : TEXTS.showText}
        </button>
      )}
      <label class="check">
        <input type="checkbox" checked={isLeft} onChange={() => (left.value = new Set(isLeft ? [...left.value].filter((other) => other !== path) : [...left.value, path]))} /> {TEXTS.without}
      </label>
    </div>
  );
}
