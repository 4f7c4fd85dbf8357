// The editor of a value, depending on its type. Lists, maps and objects contain further editors.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Json } from "../engine/types.ts";
import { fieldResets } from "../state/draft.ts";
import { applyEdit, isObject, type JsonObject, objectOf, pointer, valueAt } from "../state/json.ts";
import { newEntry } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { Choice, Switch } from "./choice.tsx";
import { entryLike, typeFor } from "./own/free.ts";
import { formatPublic, type Setting, type ValueType } from "./schema.ts";
import { isSecretEntry } from "./secrets.ts";
import { TextField } from "./text-field.tsx";
import { AnyFields, TextOnly, type TextPlace, WrongType } from "./text-only.tsx";
import { fitsTextField, shownValue } from "./typed.ts";
import type { Change, ValueProps } from "./value-props.ts";

export function ValueEditor(given: ValueProps): ComponentChildren {
  const props = { ...given, type: typeFor(given.type, given.value) };
  switch (props.type.kind) {
    case "boolean":
      return <Switch {...props} />;
    case "enum":
      return <Choice {...props} />;
    case "integer":
    case "text": {
      const shown = shownValue(props.value, props.type);
      return fitsTextField(shown) ? <TextField {...props} /> : <WrongType {...props} value={shown} />;
    }
    case "list":
      return <ListEditor {...props} />;
    case "map":
      return <MapEditor {...props} />;
    case "object":
      return <ObjectEditor {...props} />;
    case "any":
      return <AnyFields {...props} />;
  }
}

/** Returns the value that a new entry starts with. */
function initialValue(type: ValueType): Json {
  if (type.isFree) return "";
  switch (type.kind) {
    case "object": {
      const required = type.children.filter((child) => child.required);
      return Object.fromEntries(required.map((child) => [child.key, child.default ?? initialValue(child)]));
    }
    case "list":
      return [];
    case "map":
    case "any":
      return {};
    case "boolean":
      return false;
    // The user must choose an option: the first one could be the most dangerous, as with permissions.
    case "enum":
    case "integer":
    case "text":
      return "";
  }
}

interface Entries {
  value: Json;
  /** Whether the values set the list or map. Otherwise `value` is its default. */
  isSet: boolean;
  change: Change;
}

/** Returns the function that changes one entry. The first change of a default writes all of its entries. */
function changeEntry({ value: entries, isSet, change }: Entries, key: string | number): Change {
  const path = pointer([key]);
  if (isSet) return (below, value, from) => change(path + below, value, from);
  return (below, value, from) => change("", applyEdit(entries, { path: path + below, value, from }));
}

/** Keeps an entry that is emptied. If it were removed, the user would go on typing in the next one. */
const keepEmptied =
  (change: Change, type: ValueType): Change =>
  (below, value, from) =>
    change(below, below === "" ? (value ?? initialValue(type)) : value, from);

const masked = <T extends ValueType>(type: T, isSecret: boolean): T => (isSecret && !type.isPublic ? { ...type, isSecret } : type);

const FIELDS = "input, select, textarea";

const pathOf = (id: string): string => id.slice("set".length);

/** Returns a handler that ends the work on a new entry when the focus leaves it. */
const endNewEntry = (id: string) => (event: FocusEvent) => {
  const isInside = event.relatedTarget instanceof Node && (event.currentTarget as Node).contains(event.relatedTarget);
  if (!isInside && newEntry.peek() === pathOf(id)) newEntry.value = null;
};

/** Returns a function that moves the focus to the element with an ID once it exists, unless the edit is refused. */
function useFocusWhenAdded(): (id: string) => void {
  const addedId = useRef("");
  useLayoutEffect(() => {
    const entry = document.getElementById(addedId.current);
    if (entry === null) return;
    addedId.current = "";
    (entry.matches(FIELDS) ? entry : entry.querySelector<HTMLElement>(FIELDS))?.focus();
  });
  useLayoutEffect(() => {
    addedId.current = "";
  }, [fieldResets.value]);
  return (id) => {
    addedId.current = id;
    newEntry.value = pathOf(id);
  };
}

/** This many entries of a list or map have an editor. */
const MAX_ENTRIES = 100;

function MoreEntries({ count, ...place }: { count: number } & TextPlace) {
  if (count <= 0) return null;
  return <TextOnly {...place}>{TEXT.form.moreEntries(count)}</TextOnly>;
}

function ListEditor(props: ValueProps) {
  const { type, value, change, id, label, describedBy, openText } = props;
  const focusWhenAdded = useFocusWhenAdded();
  const { item } = type;
  if (item === undefined) return null;
  if (value !== undefined && value !== null && !Array.isArray(value)) return <WrongType {...props} />;
  const list = value ?? (value !== null && Array.isArray(type.default) ? type.default : []);
  const entries = { value: list, isSet: Array.isArray(value), change };
  const add = (): void => {
    focusWhenAdded(`${id}/${list.length}`);
    changeEntry(entries, list.length)("", item.isFree ? entryLike(list[0] ?? "") : initialValue(item));
  };
  const shown = list.slice(0, MAX_ENTRIES);
  const moveButton = (index: number, by: 1 | -1) => {
    const to = index + by;
    const isPossible = to in shown;
    return (
      <button
        type="button"
        class="icon"
        id={`${id}/${index}:${by}`}
        aria-label={TEXT.form.move(`${label} ${index + 1}`, by)}
        aria-disabled={!isPossible}
        onClick={() => {
          if (!isPossible) return;
          // The focus moves with the entry.
          document.getElementById(`${id}/${to}:${by}`)?.focus();
          changeEntry(entries, to)("", list[index], index);
        }}
      >
        <Icon name={by < 0 ? "up" : "down"} />
      </button>
    );
  };
  return (
    <div class="list" role="group" aria-label={label} aria-describedby={describedBy} id={id} tabIndex={-1}>
      {shown.map((entry, index) => {
        const name = `${label} ${index + 1}`;
        const changeThis = changeEntry(entries, index);
        const isOneLine = !["object", "map", "list", "any"].includes(typeFor(item, entry).kind);
        return (
          <div class={isOneLine ? "entry one-line" : "entry"} key={index} onFocusOut={endNewEntry(`${id}/${index}`)}>
            {!isOneLine && <div class="entry-title">{TEXT.form.entry(index)}</div>}
            <ValueEditor type={masked(item, type.isSecret)} value={entry} change={keepEmptied(changeThis, item)} id={`${id}/${index}`} label={name} openText={openText} />
            <div class="tools">
              {moveButton(index, -1)}
              {moveButton(index, 1)}
              <RemoveButton name={name} change={changeThis} />
            </div>
          </div>
        );
      })}
      <MoreEntries count={list.length - MAX_ENTRIES} id={id} openText={openText} />
      <button type="button" class="add" aria-label={TEXT.form.addTo(label)} onClick={add}>
        <Icon name="plus" /> {TEXT.form.add}
      </button>
    </div>
  );
}

function RemoveButton({ name, change }: { name: string; change: Change }) {
  return (
    <button
      type="button"
      class="icon"
      aria-label={TEXT.form.remove(name)}
      onClick={(event) => {
        // This button disappears, so the focus moves to the button that adds an entry.
        event.currentTarget.closest(".list")?.querySelector<HTMLElement>(":scope > .add, :scope > .line-field > .add")?.focus();
        change("", undefined);
      }}
    >
      <Icon name="close" />
    </button>
  );
}

function MapEditor(props: ValueProps) {
  const { type, value, change, id, label, describedBy, openText } = props;
  const { item } = type;
  const order = useRef<readonly string[]>([]);
  if (item === undefined) return null;
  if (value !== undefined && value !== null && !isObject(value)) return <WrongType {...props} />;
  const map = value ?? (value !== null && isObject(type.default) ? type.default : {});
  const entries = { value: map, isSet: isObject(value), change };
  // The order in which the keys first appeared. JavaScript sorts keys of digits first, which would move an entry while its key is typed.
  const keys = [...new Set([...order.current.filter((key) => Object.hasOwn(map, key)), ...Object.keys(map)])];
  order.current = keys;
  return (
    <div class="list" role="group" aria-label={label} aria-describedby={describedBy} id={id} tabIndex={-1}>
      {keys.slice(0, MAX_ENTRIES).map((key, index) => (
        // The index identifies the entry, because it stays the same when the key changes.
        <MapEntry
          key={index}
          mapProps={props}
          entryKey={key}
          map={map}
          type={item}
          change={changeEntry(entries, key)}
          rename={(to) => {
            order.current = keys.map((other) => (other === key ? to : other));
            changeEntry(entries, to)("", map[key], key);
          }}
        />
      ))}
      <MoreEntries count={keys.length - MAX_ENTRIES} id={id} openText={openText} />
      <NewMapEntry id={id} label={label} map={map} add={(key) => changeEntry(entries, key)("", initialValue(item))} />
    </div>
  );
}

interface MapEntryProps {
  mapProps: ValueProps;
  entryKey: string;
  map: JsonObject;
  type: ValueType;
  change: Change;
  rename: (to: string) => void;
}

function MapEntry({ mapProps, entryKey, map, type, change, rename }: MapEntryProps) {
  const [typedKey, setTypedKey] = useState(entryKey);
  useLayoutEffect(() => setTypedKey(entryKey), [entryKey, fieldResets.value]);
  const label = `${mapProps.label}: ${entryKey}`;
  const problem = typedKey === entryKey ? "" : typedKey === "" ? TEXT.form.emptyKey : Object.hasOwn(map, typedKey) ? TEXT.form.duplicateKey : "";
  return (
    <div class="entry pair" onFocusOut={endNewEntry(mapProps.id + pointer([entryKey]))}>
      <input
        type="text"
        class="pair-key"
        value={typedKey}
        aria-label={TEXT.form.key(label)}
        aria-invalid={problem === "" ? undefined : "true"}
        spellcheck={false}
        autocomplete="off"
        onInput={(event) => setTypedKey(event.currentTarget.value)}
        onChange={() => {
          if (typedKey !== entryKey && problem === "") rename(typedKey);
        }}
      />
      <ValueEditor
        type={masked(type, mapProps.type.isSecret || isSecretEntry(entryKey, map))}
        value={map[entryKey]}
        change={keepEmptied(change, type)}
        id={mapProps.id + pointer([entryKey])}
        label={label}
        openText={mapProps.openText}
      />
      <span class="problem" role="status">
        {problem}
      </span>
      <div class="tools">
        <RemoveButton name={entryKey} change={change} />
      </div>
    </div>
  );
}

function NewMapEntry({ id, label, map, add }: { id: string; label: string; map: JsonObject; add: (key: string) => void }) {
  const focusWhenAdded = useFocusWhenAdded();
  const field = useRef<HTMLInputElement>(null);
  const [key, setKey] = useState("");
  /** Whether the user tried to add an entry without a key. */
  const [isMissing, setMissing] = useState(false);
  const isTaken = Object.hasOwn(map, key);
  const problem = isTaken ? TEXT.form.duplicateKey : isMissing ? TEXT.form.emptyKey : "";
  const submit = (): void => {
    if (key === "" || isTaken) {
      setMissing(key === "");
      field.current?.focus();
      return;
    }
    focusWhenAdded(id + pointer([key]));
    add(key);
    setKey("");
  };
  return (
    <span class="line-field">
      <input
        ref={field}
        type="text"
        value={key}
        placeholder={TEXT.form.newKey(id)}
        aria-label={`${TEXT.form.newKey(id)}: ${label}`}
        aria-invalid={problem === "" ? undefined : "true"}
        spellcheck={false}
        onInput={(event) => {
          setKey(event.currentTarget.value);
          setMissing(false);
        }}
        onBlur={() => setMissing(false)}
        onKeyDown={(event) => {
          if (event.key === "Enter") submit();
        }}
      />
      <button type="button" class="add" aria-label={TEXT.form.addTo(label)} onClick={submit}>
        <Icon name="plus" /> {TEXT.form.add}
      </button>
      <span class="problem" role="status">
        {problem}
      </span>
    </span>
  );
}

/** An object inside a list or map. Objects outside of these are sections of the form. */
function ObjectEditor(props: ValueProps) {
  const { type, value, change, id, label, openText } = props;
  if (value !== undefined && value !== null && !isObject(value)) return <WrongType {...props} />;
  const object = objectOf(value);
  const children = type.children.map((child) => masked(child, type.isSecret || (child.key === "value" && isSecretEntry(child.key, object))));
  const others = Object.entries(object).filter(([key]) => !children.some((child) => child.key === key));
  return (
    <div class="members" role="group" aria-label={label} id={id} tabIndex={-1}>
      {children.map((child) => (
        <Member key={child.key} {...{ child, id, openText, change }} value={valueAt(object, pointer([child.key]))} label={label} />
      ))}
      {type.isOpen && (
        <TextOnly id={id} openText={openText}>
          {type.isOwn ? TEXT.chart.otherKeys : TEXT.form.otherFields}
          {type.isOwn && others.length > 0 && <code>{formatPublic(Object.fromEntries(others), {})}</code>}
        </TextOnly>
      )}
    </div>
  );
}

interface MemberProps extends TextPlace {
  child: Setting;
  value: Json | undefined;
  change: Change;
  label: string;
}

function Member({ child, value, change, id, label, openText }: MemberProps) {
  const path = pointer([child.key]);
  return (
    <div class="member">
      <span class="member-title" title={child.description}>
        {child.title}
        {child.required && <abbr title="required">*</abbr>}
      </span>
      <ValueEditor
        type={child}
        value={value}
        // A required field that is emptied stays in the text.
        change={(below, to, from) => change(path + below, below === "" && to === undefined && child.required ? "" : to, from)}
        id={id + path}
        label={`${label}: ${child.title}`}
        openText={openText}
      />
    </div>
  );
}
