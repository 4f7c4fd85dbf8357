// The form: all settings in groups.
import { computed } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { chart } from "../state/chart.ts";
import { isWithin, parentOf } from "../state/json.ts";
import { hasSyntaxError } from "../state/results.ts";
import { settingsQuery, showLine, targetSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { EditError } from "./edit-error.tsx";
import { Examples } from "./examples.tsx";
import { GroupSection, openGroupsOf, OwnValues } from "./groups.tsx";
import { changedOnly, fieldBeside, fields, groups, isFiltered, isSearchingManifests, ownGroup, showAll, sortBySearch, visibleSettings } from "./visible.ts";

const hasDatabaseSettings = computed(() => [...visibleSettings.value].some(({ isOwn }) => !isOwn));

/** How far the form was scrolled when it was last closed. */
let lastScroll = 0;

export function Form() {
  useTargetSetting();
  const form = useRef<HTMLDivElement>(null);
  /** The element that scrolls: on wide screens the form itself. */
  const scroller = useRef<Element | null>(null);
  useLayoutEffect(() => {
    const element = form.current?.closest(".pane > .form, .panel") ?? null;
    scroller.current = element;
    element?.scrollTo(0, lastScroll);
    return () => {
      lastScroll = element?.scrollTop ?? 0;
    };
  }, []);
  return (
    <div class="form" ref={form}>
      <Tools scrollToTop={() => scroller.current?.scrollTo(0, 0)} />
      {isFiltered.value && <ResultCount />}
      {ownGroup.value !== null && <OwnValues group={ownGroup.value} />}
      {hasDatabaseSettings.value && <h2 class={chart.value === null ? "unseen" : "part"}>{TEXT.chart.database}</h2>}
      {!isFiltered.value && <ExamplesSection />}
      {sortBySearch(groups.value).map((group) => (
        <GroupSection key={group.id} group={group} />
      ))}
    </div>
  );
}

function Tools({ scrollToTop }: { scrollToTop: () => void }) {
  return (
    <div class="form-tools">
      <label class="search">
        <Icon name="search" />
        <input
          type="search"
          value={settingsQuery.value}
          aria-label={TEXT.form.search}
          placeholder={TEXT.form.search}
          title={TEXT.form.searchHint}
          onInput={(event) => {
            settingsQuery.value = event.currentTarget.value;
            // The best result is at the top.
            scrollToTop();
          }}
        />
      </label>
      <div class="segments" role="radiogroup" aria-label={TEXT.form.levels}>
        {[false, true].map((all) => (
          <label key={String(all)}>
            <input
              type="radio"
              name="level"
              checked={showAll.value === all}
              onChange={() => {
                showAll.value = all;
              }}
            />
            <span>{all ? TEXT.form.all : TEXT.form.essential}</span>
          </label>
        ))}
      </div>
      <label class="check">
        <input
          type="checkbox"
          checked={changedOnly.value}
          onChange={(event) => {
            changedOnly.value = event.currentTarget.checked;
          }}
        />{" "}
        {TEXT.form.changedOnly}
      </label>
      {hasSyntaxError.value && <p class="banner warning">{TEXT.form.syntaxError}</p>}
      <EditError />
    </div>
  );
}

function ResultCount() {
  const count = visibleSettings.value.size;
  return (
    <p class="found" role="status">
      {count > 0 ? TEXT.form.found(count) : isSearchingManifests.value ? TEXT.form.searching : TEXT.form.noMatch}
    </p>
  );
}

function ExamplesSection() {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="group" aria-label={TEXT.examples.title} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <h3>{TEXT.examples.title}</h3>
      </summary>
      {isOpen && <Examples />}
    </details>
  );
}

/** Shows and focuses the setting that another part of the page asks for. */
function useTargetSetting(): void {
  const target = targetSetting.value;
  useEffect(() => {
    if (target === null) return;
    targetSetting.value = null;
    const { path, line, column } = target;
    const field = fields.peek().find((setting) => isWithin(path, setting.path) || isWithin(setting.path, path)) ?? fieldBeside(path);
    if (field === undefined) {
      // An unknown key has no field, but a line in the text.
      if (typeof line === "number") showLine(line, column ?? 1);
      return;
    }
    settingsQuery.value = "";
    changedOnly.value = false;
    if (!visibleSettings.peek().has(field)) showAll.value = true;
    openGroupsOf(field, [...(ownGroup.peek()?.parts ?? []), ...groups.peek()]);
    // The field exists after the next drawing.
    setTimeout(() => focusSetting(path, field.path));
  }, [target]);
}

const INPUTS = ":is(input, select, textarea)";

/** Focuses the element for a path: an entry of the field, the field itself, or the object that contains it. */
function focusSetting(path: string, fieldPath: string): void {
  const field = document.querySelector<HTMLElement>(`[data-path="${CSS.escape(fieldPath)}"]`);
  const shortest = Math.min(path.length, fieldPath.length);
  let exact: HTMLElement | null = null;
  for (let place = path; exact === null && place.length >= shortest; place = parentOf(place)) {
    exact = document.getElementById(`set${place}`);
  }
  exact ??= field;
  const [first] = ["summary", "input:checked", INPUTS, ":is(button, [tabindex])"].flatMap(
    (selector) => exact?.querySelector<HTMLElement>(selector) ?? [],
  );
  // A group that was closed during a search isn't recorded as closed.
  const group = field?.closest("details");
  if (group) group.open = true;
  (exact?.closest(".field") ?? field)?.scrollIntoView({ block: "center" });
  (exact?.matches(`${INPUTS}, fieldset`) === true ? exact : first)?.focus({ preventScroll: true });
}
