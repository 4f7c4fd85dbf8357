// Makes a list or a mapping of YAML that is pasted into a value without a default.
import { useState } from "preact/hooks";
import type { Json } from "../../engine/types.ts";
import { edit } from "../../state/edits.ts";
import { isEmptyValue, isEqual } from "../../state/json.ts";
import { TEXT } from "../../text.ts";
import type { Setting } from "../schema.ts";
import { looksLikeYaml, parseCollection, typeFor } from "./free.ts";

const { yaml: TEXTS } = TEXT.chart;

/** Returns the handler for the pastes in a setting's editor, and the elements below that editor. */
export function usePastedYaml(setting: Setting, value: Json | undefined) {
  const [typed, setTyped] = useState<string | null>(null);
  const [problem, setProblem] = useState("");
  const [last, setLast] = useState<{ text: string; value: Json } | null>(null);
  const { path, key, name } = setting;
  const { kind } = typeFor(setting, value);
  const isText = kind === "text";
  const isPossible = setting.isOwn && isEmptyValue(setting.default) && isEmptyValue(value) && (setting.isFree || ["list", "map", "object"].includes(kind));
  const use = async (text: string): Promise<void> => {
    const parsed = await parseCollection(text, key).catch(() => null);
    const fits = parsed !== null && parsed.value !== null && (isText || Array.isArray(parsed.value) === (kind === "list"));
    if (fits || isText) edit(fits ? { path, ...parsed } : { path, value: text.replace(/\r\n/g, "\n") });
    setLast(fits ? { text, value: parsed.value } : null);
    setProblem(fits || isText ? "" : TEXTS.wrong(kind === "list"));
    setTyped(fits || isText ? null : text);
  };
  const onPaste = (event: ClipboardEvent): void => {
    const text = event.clipboardData?.getData("text") ?? "";
    if (!isPossible || (typed ?? "") !== "" || !looksLikeYaml(text)) return;
    event.preventDefault();
    event.stopPropagation();
    void use(text);
  };
  const elements = (
    <div class="text-only yaml" role="status">
      {last !== null && isEqual(last.value, value) && (
        <>
          {TEXTS.read(Array.isArray(value))}
          {setting.isFree && setting.kind === "text" && (
            <button type="button" class="quiet" onClick={() => edit({ path, value: last.text.replace(/\r\n/g, "\n") })}>
              {TEXTS.keepText}
            </button>
          )}
        </>
      )}
      {isPossible && !isText && typed !== null && (
        <textarea rows={4} spellcheck={false} aria-label={TEXTS.label(name)} value={typed} ref={focusOnce} onPasteCapture={onPaste} onInput={(event) => setTyped(event.currentTarget.value)} />
      )}
      {isPossible && !isText && (
        <button type="button" class="quiet" onClick={() => (typed === null ? setTyped("") : void use(typed))}>
          {typed === null ? TEXTS.open : TEXTS.use}
        </button>
      )}
      {isPossible && typed !== null && <span class="problem">{problem}</span>}
    </div>
  );
  return { onPaste, elements: isPossible || last !== null ? elements : null };
}

const focusOnce = (element: HTMLElement | null): void => element?.focus();
