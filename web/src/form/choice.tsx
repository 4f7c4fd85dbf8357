// Editors for values with a few options: a switch, buttons or a list.
import { useRef } from "preact/hooks";
import { fieldResets } from "../state/draft.ts";
import { TEXT } from "../text.ts";
import { aria, type ValueProps } from "./value-props.ts";

export function Switch(props: ValueProps) {
  const { type, value, change, label } = props;
  if (type.nullable || (value !== undefined && typeof value !== "boolean")) return <Choice {...props} />;
  const isOn = (value ?? type.default) === true;
  // The browser changes the element at once. After a refused edit it must be drawn again.
  void fieldResets.value;
  return (
    <label class="switch">
      <input
        {...aria(props)}
        type="checkbox"
        role="switch"
        aria-label={label}
        checked={isOn}
        onChange={(event) => change("", event.currentTarget.checked)}
      />
      <span aria-hidden="true">{isOn ? TEXT.form.on : TEXT.form.off}</span>
    </label>
  );
}

/** Up to this many options are buttons. More are a list to open. */
const MAX_BUTTONS = 4;
const BOOLEANS = [
  { value: "true", json: true, description: "" },
  { value: "false", json: false, description: "" },
];

export function Choice(props: ValueProps) {
  const { type, value, change, id, label } = props;
  const isBoolean = type.kind === "boolean";
  const options = isBoolean ? BOOLEANS : type.options;
  const current = value === undefined ? type.default : value;
  const selected = current === undefined || current === null ? "" : String(current);
  const isKnown = selected === "" || options.some((option) => option.value === selected);
  /** "Not set" removes the setting, unless its default isn't null: then only null means "not set". */
  const unset = type.nullable && (type.default ?? null) !== null ? null : undefined;
  const select = (option: string): void => change("", options.find((one) => one.value === option)?.json ?? (option === "" ? unset : option));
  const description = options.find((option) => option.value === selected)?.description;
  // As in `Switch`.
  void fieldResets.value;
  const hasButtons = useRef(false);
  // While an element has the focus, it isn't replaced by one of the other kind, because that would lose the focus.
  if (document.activeElement?.id !== id) {
    hasButtons.current = options.length <= MAX_BUTTONS && !isBoolean && !type.nullable && isKnown && selected !== "";
  }
  return (
    <div class="choice">
      {hasButtons.current ? (
        <div {...aria(props)} class="segments" role="radiogroup" aria-label={label}>
          {options.map((option) => (
            <label key={option.value} title={option.description}>
              <input type="radio" name={id} checked={option.value === selected} onChange={() => select(option.value)} />
              <span>{option.value || TEXT.form.unset}</span>
            </label>
          ))}
        </div>
      ) : (
        <select {...aria(props)} aria-label={label} value={selected} onChange={(event) => select(event.currentTarget.value)}>
          {(type.nullable || selected === "") && <option value="">{TEXT.form.unset}</option>}
          {!isKnown && <option value={selected}>{selected}</option>}
          {options.map((option) => (
            <option key={option.value} value={option.value}>
              {isBoolean ? (option.value === "true" ? TEXT.form.on : TEXT.form.off) : option.value}
            </option>
          ))}
        </select>
      )}
      {description !== undefined && description !== "" && <span class="option-description">{description}</span>}
    </div>
  );
}
