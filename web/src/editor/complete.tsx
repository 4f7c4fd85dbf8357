// Completes keys and values of values.yaml, and shows what settings mean. Both come from the chart's schema.
import { autocompletion, type Completion, type CompletionContext, type CompletionResult, startCompletion } from "@codemirror/autocomplete";
import type { Extension } from "@codemirror/state";
import { type EditorView, hoverTooltip, type Tooltip } from "@codemirror/view";
import { render } from "preact";
import { formatPublic, type Setting, type ValueType } from "../form/schema.ts";
import { typeAt } from "../form/visible.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { type Place, placeAt } from "./place.ts";

/** Shows a description. */
function describe(type: Partial<ValueType>, title = ""): HTMLElement {
  const { description = "", default: value } = type;
  const box = document.createElement("div");
  box.className = "cm-setting";
  const usual = value === undefined || value === null ? "" : `${TEXT.form.default} \`${formatPublic(value, type)}\``;
  const texts = [title && `\`${title}\``, description, usual].filter(Boolean);
  render(texts.map((text) => <p key={text}><Prose text={text} /></p>), box);
  return box;
}

/** Inserts a key and what follows it: a new line for objects and lists, or the value, with its own completion. */
function insertKey(setting: Setting, { isFlow }: Place) {
  return (view: EditorView, _completion: Completion, from: number, to: number): void => {
    const { text, from: lineStart } = view.state.doc.lineAt(to);
    const indentation = " ".repeat(from - lineStart + 2);
    const isBlock = !isFlow && ["object", "map", "list"].includes(setting.kind);
    const rest = isBlock ? `:\n${indentation}${setting.kind === "list" ? "- " : ""}` : ": ";
    const insert = text.slice(to - lineStart).startsWith(":") ? setting.key : setting.key + rest;
    view.dispatch({ changes: { from, to, insert }, selection: { anchor: from + insert.length }, userEvent: "input.complete", scrollIntoView: true });
    if (setting.options.length > 0 || setting.kind === "boolean") startCompletion(view);
  };
}

function complete({ explicit, pos, state }: CompletionContext): CompletionResult | null {
  const text = state.doc.toString();
  const place = placeAt(text, pos);
  if (place === null || /\w/.test(text[pos] ?? "")) return null;
  const word = text.slice(place.from, pos);
  const type = typeAt(place.path) ?? {};
  const values = type.kind === "boolean" ? ["true", "false"].map((value) => ({ value, description: "" })) : (type.options ?? []);
  const keys = place.isKey ? (type.children ?? []).filter(({ key }) => !place.keys.has(key)) : [];
  const options: Completion[] = [
    ...keys.map((setting) => ({ label: setting.key, info: () => describe(setting), apply: insertKey(setting, place) })),
    ...values.map((option) => ({ label: option.value, info: () => (option.description === "" ? null : describe(option)) })),
  ];
  // Enter after a finished word begins a new line.
  const isFinished = options.some(({ label }) => label === word);
  return options.length === 0 || (!explicit && (word === "" || isFinished)) ? null : { from: place.from, options };
}

function explain(view: EditorView, pos: number): Tooltip | null {
  const text = view.state.doc.toString();
  const line = view.state.doc.lineAt(pos);
  const key = /^[\w.-]*/.exec(text.slice(pos))?.[0] ?? "";
  const end = pos + key.length;
  // After its colon, a key is part of the path.
  const place = placeAt(text, text[end] === ":" ? Math.min(end + 2, line.to) : end);
  if (place === null || place.path.length === 0) return null;
  const setting = typeAt(place.path);
  if (!setting?.description) return null;
  return { pos, end, create: () => ({ dom: describe(setting, place.path.join(".").replaceAll(".-", "[]")) }) };
}

export const documentation: Extension = [
  autocompletion({
    override: [complete],
    icons: false,
    filterStrict: true,
    compareCompletions: () => 0, // as the schema has them: the important ones first
    interactionDelay: 0,
    // The editor is too narrow for a description beside the list.
    positionInfo: (_view, list, _option, info, space) => ({
      style: `${list.bottom + info.bottom - info.top < space.bottom ? "top" : "bottom"}: ${list.bottom - list.top}px`,
    }),
  }),
  hoverTooltip(explain),
];
