// The editor of a text or a number: one line, or several lines for a text that has them.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { about } from "../state/about.ts";
import { chart } from "../state/chart.ts";
import { fieldResets } from "../state/draft.ts";
import { openDoubts } from "../state/lint.ts";
import { passwordLike } from "../state/password.ts";
import { samples } from "../state/samples.ts";
import { TEXT } from "../text.ts";
import { TextInput } from "../ui/text-input.tsx";
import { isSampleAt } from "./own/passwords.ts";
import { formatValue } from "./schema.ts";
import { isPrivateKey } from "./secrets.ts";
import { parseTyped, shownValue } from "./typed.ts";
import { aria, type ValueProps } from "./value-props.ts";

/** Whether a unit will probably follow, as after the `50` of `50Gi`. A number of CPUs needs none. */
const lacksUnit = ({ type, id }: ValueProps, text: string): boolean => type.hasUnit && !id.endsWith("/cpu") && /^\d(.*[\d.])?$/.test(text);
/** Whether more digits will probably follow, as after `0.` or `1.0`. */
const lacksDigits = ({ type }: ValueProps, text: string): boolean => type.takesDecimals && /^-?[\d.]*$/.test(text) && text !== "" && String(Number(text)) !== text;

/**
 * Returns the text to show and functions that change it. Two texts are only in the field, until the user is done with it:
 *
 * - An empty one. The field stays empty, even if another value, such as a default, takes effect.
 * - A number that lacks its unit or digits. The value stays as it is, so no error appears while the user types.
 */
function useFieldText(props: ValueProps, valueText: string, onReplaced: () => void) {
  const [typed, setTyped] = useState<string | null>(null);
  const lastText = useRef(valueText);
  const showValue = (): void => setTyped(null);
  // A layout effect, because a later one could undo what is typed meanwhile.
  useLayoutEffect(showValue, [fieldResets.value]);
  useLayoutEffect(() => {
    if (valueText !== lastText.current && typed === null) onReplaced();
    lastText.current = valueText;
  }, [valueText]);
  const setValue = (to: string): void => {
    lastText.current = to;
    setTyped(to === "" ? "" : null);
    props.change("", parseTyped(to, props.type));
  };
  const isIncomplete = (to: string): boolean => (to === "" && props.type.emptied === null) || lacksUnit(props, to) || lacksDigits(props, to);
  const setText = (to: string): void => (isIncomplete(to) ? setTyped(to) : setValue(to));
  const finish = (): void => {
    if (typed !== null && isIncomplete(typed)) setValue(typed);
    showValue();
  };
  return { text: typed ?? valueText, setText, showValue, finish };
}

/** Returns the next higher or lower number, or null if the schema doesn't allow it. */
function nextNumber({ type, value }: ValueProps, by: 1 | -1): number | null {
  const now = [value, type.default].find((one) => typeof one === "number") ?? 0;
  const next = Math.min(type.maximum, Math.max(type.minimum, now + by));
  return next === now ? null : next;
}

function placeholderOf({ type, value, id }: ValueProps): string {
  if (type.emptied !== undefined) return value === null ? TEXT.form.null : "";
  // The schema doesn't know the chart's version of rqlite.
  if (id === "set/image/tag") return (chart.value ?? about.value)?.rqlite ?? "";
  if (value === null) return TEXT.form.null;
  // The example of a password could look like one that is set.
  const example = type.isSecret ? TEXT.form.unset : type.isOwn && type.example !== undefined ? TEXT.chart.example(type.example) : (type.example ?? "");
  const usual = formatValue(type.default) || example;
  return usual === "null" ? TEXT.form.unset : usual;
}

/** A generated password can't replace a key that has a format of its own. */
const isKeyFile = (id: string, sample: string): boolean => isPrivateKey(sample) || /(private|tls|ssh|gpg|pgp|rsa|host|deploy)\W?key|htpasswd/i.test(id);

const needsReplacing = (path: string): boolean => samples.peek().includes(path) || openDoubts.peek().some((doubt) => doubt.path === path);

export function TextField(props: ValueProps) {
  const { type, value, change, id, label } = props;
  const valueText = formatValue(shownValue(value, type));
  const [isRevealed, setRevealed] = useState(false);
  /** The user's own text can be the sample on its way, as in `changeme2`. */
  const hasTyped = useRef(false);
  // A revealed password is hidden when another one takes its place, for example after list entries were moved.
  const { text, setText, showValue, finish } = useFieldText(props, valueText, () => {
    hasTyped.current = false;
    setRevealed(false);
  });
  const isSecret = type.isSecret || isPrivateKey(text);
  const isSample = isSecret && type.isOwn && isSampleAt(id.slice("set".length), text);
  // Dots would hide that the user's text is added to the sample.
  const hidesSample = isSample && !isRevealed && !hasTyped.current;
  const generate = (): void => {
    // This button disappears, so the focus moves to the field.
    document.getElementById(id)?.focus();
    change("", passwordLike(text));
  };
  const passwordButtons = isSecret && (
    <>
      {(text === "" || isSample) && !isKeyFile(id, text) && (
        <button type="button" class="quiet" aria-label={`${TEXT.form.generate}: ${label}`} onClick={generate}>
          {TEXT.form.generate}
        </button>
      )}
      {text !== "" && (
        <button type="button" class="quiet" aria-pressed={isRevealed} onClick={() => setRevealed(!isRevealed)}>
          {isRevealed ? TEXT.form.hide : TEXT.form.show}
        </button>
      )}
    </>
  );
  const stepButton = (by: 1 | -1) => {
    if (type.kind !== "integer" || type.nullable || type.takesDecimals || String(type.default).includes(".")) return null;
    const next = nextNumber(props, by);
    return (
      <button
        type="button"
        class="icon"
        aria-label={by < 0 ? TEXT.form.decrease(label) : TEXT.form.increase(label)}
        aria-disabled={next === null}
        onClick={() => {
          if (next === null) return;
          showValue();
          change("", next);
        }}
      >
        {by < 0 ? "−" : "+"}
      </button>
    );
  };
  const canBeNull = type.nullable && (type.default ?? null) !== null && value !== null;
  return (
    <span class="line-field">
      {stepButton(-1)}
      <TextInput
        {...aria(props)}
        aria-label={label}
        value={hidesSample ? "" : text}
        placeholder={hidesSample ? TEXT.chart.samplePassword : placeholderOf(props)}
        isDocument={type.isDocument}
        isMasked={isSecret && !isRevealed}
        isSample={() => needsReplacing(id.slice("set".length))}
        inputMode={type.takesDecimals ? "decimal" : type.kind === "integer" && !type.isGuessed ? "numeric" : undefined}
        class={type.kind}
        setText={(to) => {
          hasTyped.current = true;
          setText(to);
        }}
        finish={finish}
      />
      {stepButton(1)}
      {passwordButtons}
      {canBeNull && (
        <button
          type="button"
          class="quiet"
          onClick={() => {
            // This button disappears, so the focus moves to the field.
            document.getElementById(id)?.focus();
            change("", null);
          }}
        >
          {TEXT.form.setNull}
        </button>
      )}
    </span>
  );
}
