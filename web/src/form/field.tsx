// A setting with its editor, description and findings.
import { computed, useComputed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Finding } from "../engine/types.ts";
import { dotted, type Edit, isWithin, pathsTo, valueAt } from "../state/json.ts";
import { latestOrigins } from "../state/origins.ts";
import { findings, values } from "../state/results.ts";
import { samples } from "../state/samples.ts";
import { highlightedSetting, resultTab, showFinding, showLinesOf } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { Prose, splitFirstSentence } from "../ui/prose.tsx";
import { DoubtsAt } from "./doubts.tsx";
import { changeField, fieldValue, openText } from "./field-value.ts";
import { FindingAction } from "./finding-action.tsx";
import { NoEffect } from "./own/no-effect.tsx";
import { usePastedYaml } from "./own/pasted-yaml.tsx";
import { formatPublic, type Setting } from "./schema.ts";
import { TextOnly } from "./text-only.tsx";
import { ValueEditor } from "./value.tsx";
import type { Change } from "./value-props.ts";
import { focusedSettings, lineCounters, needsOrigins } from "./visible.ts";

interface FindingsAtProps {
  path: string;
  /** Whether findings about children are included. */
  withChildren: boolean;
  id: string;
}

/** The findings about a path. */
export function FindingsAt({ path, withChildren, id }: FindingsAtProps) {
  const here = useComputed(() =>
    findings.value.filter((finding) => (withChildren ? isWithin(finding.path, path) : finding.path === path)),
  );
  return <FindingList findings={here.value} path={path} id={id} />;
}

/** Shows findings below a path. */
export function FindingList({ findings: found, path, id }: { findings: readonly Finding[]; path: string; id?: string }) {
  if (found.length === 0) return null;
  return (
    <ul class="at-field" id={id}>
      {found.map((finding) => (
        <FindingItem key={`${finding.code}${finding.path}${finding.message}`} finding={finding} path={path} />
      ))}
    </ul>
  );
}

function FindingItem({ finding, path }: { finding: Finding; path: string }) {
  return (
    <li class={finding.severity}>
      <strong>{TEXT.findings[finding.severity]}</strong>{" "}
      {finding.path !== path && path !== "" && <code>{dotted(finding.path.slice(path.length))} </code>}
      {path === "" && finding.path !== "" && (
        <button type="button" class="quiet" onClick={() => showFinding(finding)}>
          <code>{dotted(finding.path)}</code>
        </button>
      )}{" "}
      <Prose text={finding.message} />
      {finding.hint && <span class="hint"> — <Prose text={finding.hint} /></span>}
      <FindingAction finding={finding} />
    </li>
  );
}

/**
 * A field counts as focused for this many milliseconds after it loses the focus. If it disappeared earlier, the page would move under the
 * click that took the focus.
 */
const CLICK_TIME = 300;

function useFocus(setting: Setting) {
  const { path } = setting;
  const enter = (): void => {
    focusedSettings.value = new Set(focusedSettings.peek()).add(setting);
    // The manifests highlight the lines of the focused setting.
    if (resultTab.peek() === "manifests") highlightedSetting.value = path;
  };
  const leave = (): void => {
    setTimeout(() => {
      // The focus may have moved within the field, or to a new element for it.
      if (document.activeElement?.closest(`[data-path="${CSS.escape(path)}"]`)) return;
      focusedSettings.value = new Set([...focusedSettings.peek()].filter((other) => other !== setting));
    }, CLICK_TIME);
  };
  useEffect(() => leave, []);
  return { onFocusIn: enter, onFocusOut: leave };
}

interface FieldProps {
  setting: Setting;
  /** A title that explains the setting by itself, so no help is shown. */
  title?: string;
  /** Whether emptying it leaves an empty text in the values. */
  isRequired?: boolean;
  /** Called after each edit, to make others that are undone with it. */
  onEdit?: (edit: Edit, undoStep: string) => void;
}

export function Field({ setting, title, isRequired = false, onEdit }: FieldProps) {
  const { path } = setting;
  const name = title ?? setting.name;
  const element = useRef<HTMLDivElement>(null);
  const focusHandlers = useFocus(setting);
  const value = useComputed(() => fieldValue(setting));
  const isChanged = useComputed(() => valueAt(values.value, path) !== undefined).value;
  const hasFindings = useComputed(() => findings.value.some((finding) => isWithin(finding.path, path)));
  const hasErrors = useComputed(() => findings.value.some((finding) => finding.severity === "error" && isWithin(finding.path, path)));
  const hasSample = useComputed(() => samples.value.some((sample) => isWithin(sample, path)));
  const change: Change = (below, to, from) => {
    const own = { path: path + below, value: isRequired ? (to ?? "") : to, from };
    changeField(setting, own);
    onEdit?.(own, `form:${own.path}`);
  };
  const isMissing = isRequired && value.value === "";
  const reset = (): void => {
    change("", undefined);
    // The reset button disappears, so the focus moves to the editor.
    element.current?.querySelector<HTMLElement>("input, select, textarea, .add, .text-only button")?.focus();
  };
  const id = `set${path}`;
  const yaml = usePastedYaml(setting, value.value);
  const isFree = setting.isFree || setting.item?.isFree === true;
  const showInText = (valueId: string): void => void openText(setting, valueId.slice("set".length));
  return (
    <div class={isChanged ? "field changed" : "field"} ref={element} data-path={path} onPasteCapture={yaml.onPaste} {...focusHandlers}>
      <div class="field-head">
        <span class="field-title">{title ?? setting.title}</span>
        {isChanged && !isRequired && (
          <button type="button" class="quiet reset" aria-label={TEXT.form.reset(name)} onClick={reset}>
            <Icon name="reset" /> {TEXT.form.resetShort}
          </button>
        )}
      </div>
      <ValueEditor
        type={setting}
        value={value.value}
        change={change}
        id={id}
        label={name}
        describedBy={[title === undefined && `${id}.about`, (isMissing || hasFindings.value) && `${id}.found`].filter(Boolean).join(" ")}
        isInvalid={isMissing || hasErrors.value}
        openText={showInText}
      />
      {(isFree || yaml.elements !== null) && (
        <div class="field-actions">
          {yaml.elements}
          {isFree && <TextOnly id={id} openText={showInText} />}
        </div>
      )}
      {setting.isOwn && <NoEffect path={path} />}
      <DoubtsAt path={path} />
      {hasSample.value && <p class="sample">{TEXT.form.sample}</p>}
      {isMissing ? <p class="problem" id={`${id}.found`}>{TEXT.form.required}</p> : <FindingsAt path={path} withChildren id={`${id}.found`} />}
      {title === undefined && <Help setting={setting} id={`${id}.about`} />}
    </div>
  );
}

/** The first sentence about a setting. It opens to everything else that is known about it. */
function Help({ setting, id }: { setting: Setting; id: string }) {
  const [isOpen, setOpen] = useState(false);
  const [first, rest] = splitFirstSentence(setting.description);
  return (
    <details class="about help" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span id={id}>
          {first === "" ? <code>{dotted(setting.path)}</code> : <Prose text={first} />}
        </span>
      </summary>
      {isOpen && (
        <>
          {rest !== "" && (
            <p>
              <Prose text={rest} />
            </p>
          )}
          <Facts setting={setting} />
        </>
      )}
    </details>
  );
}

const fact = (label: string, content: ComponentChildren) => (
  <>
    <dt>{label}</dt>
    <dd>{content}</dd>
  </>
);

function Facts({ setting }: { setting: Setting }) {
  const { path, unit, example, flag, effect, docs } = setting;
  const usual = formatPublic(setting.default, setting);
  const hasDefault = usual !== "" && usual !== "null";
  return (
    <>
      <dl class="facts">
        {fact(TEXT.form.path, <code>{dotted(path)}</code>)}
        {hasDefault && fact(TEXT.form.default, <code>{usual}</code>)}
        {unit && fact(TEXT.form.unit, unit)}
        {example && !hasDefault && fact(TEXT.form.example, <code>{example}</code>)}
        {flag && fact(TEXT.form.flag, <code>{flag}</code>)}
        {effect && fact(TEXT.form.effect, <span class={`effect ${effect}`}>{TEXT.form.effects[effect]}</span>)}
      </dl>
      {docs && (
        <a href={docs} rel="noreferrer" target="_blank">
          {TEXT.form.docs}
        </a>
      )}
      <LineCount path={path} />
    </>
  );
}

/** How many lines of the manifests each setting makes, including its children. */
const lineCounts = computed<ReadonlyMap<string, number>>(() => {
  const counts = new Map<string, number>();
  const origins = needsOrigins.value ? latestOrigins.value : null;
  if (origins === null) return counts;
  const withParents = origins.settings.map(pathsTo);
  for (const line of origins.documents.flatMap(({ lines }) => lines)) {
    for (const path of new Set(line.flatMap((index) => withParents[index] ?? []))) counts.set(path, (counts.get(path) ?? 0) + 1);
  }
  return counts;
});

/** A button that shows the lines that a setting makes. */
function LineCount({ path }: { path: string }) {
  const count = useComputed(() => lineCounts.value.get(path) ?? 0);
  useEffect(() => {
    lineCounters.value += 1;
    return () => {
      lineCounters.value -= 1;
    };
  }, []);
  if (count.value === 0) return null;
  return (
    <button type="button" class="quiet" onClick={() => showLinesOf(path)}>
      {TEXT.form.lines(count.value)}
    </button>
  );
}
