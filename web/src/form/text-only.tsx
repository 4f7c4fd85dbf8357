// What the form shows for values that only the text of values.yaml can change.
import type { ComponentChildren } from "preact";
import { hasRoundedNumber } from "../state/json.ts";
import { TEXT } from "../text.ts";
import { formatPublic } from "./schema.ts";
import type { ValueProps } from "./value-props.ts";

/** The properties that lead to a value in the text. */
export type TextPlace = Pick<ValueProps, "id" | "openText">;

/** A note with a button that shows the value in values.yaml. */
export function TextOnly({ id, openText, children }: TextPlace & { children?: ComponentChildren }) {
  return (
    <div class="text-only">
      {children}
      <button type="button" class="quiet" onClick={() => openText(id)}>
        {TEXT.form.openText}
      </button>
    </div>
  );
}

/** A value whose type the schema leaves open. */
export function AnyFields({ type, value, id, openText }: ValueProps) {
  const shown = value === undefined && type.isOwn ? type.default : value;
  return (
    <TextOnly id={id} openText={openText}>
      {shown !== undefined && <code>{formatPublic(shown, type)}</code>}
      {!type.isOwn && <span>{TEXT.form.anyFields}</span>}
    </TextOnly>
  );
}

/** A value that its editor would damage, for example a text instead of a list. */
export const WrongType = ({ type, value, id, openText }: ValueProps) => (
  <TextOnly id={id} openText={openText}>
    {!hasRoundedNumber(value) && <code>{formatPublic(value, type)}</code>}
  </TextOnly>
);
