// The groups of the form, which fold, and the objects and fields in them.
import { signal, useComputed } from "@preact/signals";
import { chartValues } from "../state/chart.ts";
import { edit } from "../state/edits.ts";
import { isEmptyValue, isWithin, objectOf, parentOf, pointer, valueAt } from "../state/json.ts";
import { errors, values } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { openText } from "./field-value.ts";
import { Field, FindingsAt } from "./field.tsx";
import { addedSetting } from "./own/free.ts";
import { isMaskedAt } from "./own/masks.ts";
import { usePastedYaml } from "./own/pasted-yaml.tsx";
import type { Group } from "./own/sections.ts";
import { requestedFields } from "./own/requested.ts";
import type { Setting } from "./schema.ts";
import { TextOnly } from "./text-only.tsx";
import { changedSettings, isFiltered, sortBySearch, visibleSettings } from "./visible.ts";

const OPEN_AT_START: ReadonlySet<string> = new Set(["cluster", "storage"]);
/** The groups that the user has opened or closed. */
const toggledGroups = signal<ReadonlySet<string>>(new Set());
const isGroupOpen = ({ id }: Group): boolean => toggledGroups.value.has(id) !== OPEN_AT_START.has(id);

function toggleGroup(id: string): void {
  const next = new Set(toggledGroups.peek());
  if (!next.delete(id)) next.add(id);
  toggledGroups.value = next;
}

/** Opens the group with a field, and its sections that have the field. */
export function openGroupsOf(field: Setting, candidates: readonly Group[]): void {
  const group = candidates.find((one) => one.fields.includes(field));
  if (group === undefined) return;
  if (!isGroupOpen(group)) toggleGroup(group.id);
  openGroupsOf(field, group.parts);
}

const useIsVisible = (group: Group): boolean => useComputed(() => group.fields.some((setting) => visibleSettings.value.has(setting))).value;

/** If a group is a single object, its fields are shown directly. */
const soleObject = ({ settings: [first, ...others] }: Group): Setting | undefined => (others.length === 0 && first?.kind === "object" ? first : undefined);

export function OwnValues({ group }: { group: Group }) {
  if (!useIsVisible(group)) return null;
  return (
    <>
      <h2 class="part">{group.title}</h2>
      <GroupContent group={group} />
    </>
  );
}

function GroupContent({ group }: { group: Group }) {
  const object = soleObject(group);
  const isNull = useComputed(() => object?.isOwn === true && valueAt(values.value, object.path) === null).value;
  if (object === undefined || isNull) return <SettingNodes settings={group.settings} />;
  const hasParts = group.parts.length > 0 && !isFiltered.value;
  return (
    <>
      <ObjectHead setting={object} />
      {hasParts ? group.parts.map((part) => <GroupSection key={part.id} group={part} />) : <SettingNodes settings={object.children} />}
      {object.isOwn && object.isOpen && <AddedKeys setting={object} />}
      {object.isOwn && object.isOpen && !isFiltered.value && (
        <TextOnly id={idOf(object)} openText={() => void openText(object)}>
          {TEXT.chart.otherKeys}
        </TextOnly>
      )}
    </>
  );
}

const SettingNodes = ({ settings }: { settings: readonly Setting[] }) => sortBySearch(settings).map((setting) => <SettingNode key={setting.path} setting={setting} />);

export function GroupSection({ group }: { group: Group }) {
  const changedCount = useComputed(() => group.fields.filter((setting) => changedSettings.value.has(setting)).length);
  const errorCount = useComputed(() => errors.value.filter((finding) => group.settings.some(({ path }) => isWithin(finding.path, path))).length);
  const isOpen = useComputed(() => isFiltered.value || isGroupOpen(group));
  if (!useIsVisible(group)) return null;
  const object = soleObject(group);
  return (
    <details
      class="group"
      id={object && idOf(object)}
      aria-label={group.title}
      open={isOpen.value}
      onToggle={(event) => {
        if (isFiltered.peek() || event.currentTarget.open === isOpen.peek()) return;
        toggleGroup(group.id);
      }}
    >
      <summary>
        <h3>{group.title}</h3>
        {changedCount.value > 0 && <span class="count">{TEXT.form.changedCount(changedCount.value)}</span>}
        {errorCount.value > 0 && <span class="count error">{TEXT.findings.errors(errorCount.value)}</span>}
      </summary>
      {isOpen.value && <GroupContent group={group} />}
    </details>
  );
}

const isVisible = (setting: Setting): boolean =>
  setting.kind === "object" ? setting.children.some(isVisible) : visibleSettings.value.has(setting);

/** A field, or the fields of an object. */
function SettingNode({ setting }: { setting: Setting }) {
  const isShown = useComputed(() => isVisible(setting));
  const isNull = useComputed(() => valueAt(values.value, setting.path) === null).value;
  if (!isShown.value) return null;
  if (setting.kind !== "object") return <Field setting={setting} />;
  const canBeNull = setting.nullable && (setting.default ?? null) !== null;
  return (
    <fieldset class="object" id={idOf(setting)} tabIndex={-1}>
      <legend>{setting.title}</legend>
      <ObjectHead setting={setting} />
      {(canBeNull || isNull) && (
        <p>
          {isNull && TEXT.form.null}{" "}
          <button
            type="button"
            class="quiet"
            aria-label={isNull ? TEXT.form.reset(setting.name) : `${TEXT.form.setNull}: ${setting.name}`}
            onClick={() => edit({ path: setting.path, value: isNull ? undefined : null })}
          >
            {isNull ? TEXT.form.resetShort : TEXT.form.setNull}
          </button>
        </p>
      )}
      {!isNull && <SettingNodes settings={setting.children} />}
      {!isNull && setting.isOwn && setting.isOpen && <AddedKeys setting={setting} />}
    </fieldset>
  );
}

/** More keys would be a whole values file in the wrong place. */
const MAX_ADDED = 50;

/** The keys that the user's values add to one of the chart's mappings, or that a template asks for. */
function AddedKeys({ setting }: { setting: Setting }) {
  const value = useComputed(() => valueAt(values.value, setting.path)).value;
  const yaml = usePastedYaml(setting, value);
  const isOutermost = !isEmptyValue(valueAt(chartValues.value, parentOf(setting.path)));
  const requested = requestedFields.value.filter(({ path }) => parentOf(path) === setting.path).map(({ key }) => key);
  const keys = [...new Set([...requested, ...Object.keys(objectOf(value))])].filter((key) => !setting.children.some((child) => child.key === key));
  return (
    <>
      {keys.slice(0, MAX_ADDED).map((key) => (
        <Field key={key} setting={addedSetting(setting, key, isMaskedAt(values.peek(), setting.path + pointer([key])))} />
      ))}
      {isOutermost && yaml.elements}
    </>
  );
}

const idOf = ({ path }: Setting): string => `set${path}`;

function ObjectHead({ setting: { path, description } }: { setting: Setting }) {
  return (
    <>
      <p class="about">
        <Prose text={description} />
      </p>
      <FindingsAt path={path} withChildren={false} id={`set${path}.found`} />
    </>
  );
}
