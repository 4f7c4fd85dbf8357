import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface Tab<T extends string> {
  id: T;
  text: ComponentChildren;
}
interface TabsProps<T extends string> {
  /** The prefix of the element IDs: the panel must have the ID `NAME-panel`. */
  name: string;
  label: string;
  tabs: readonly Tab<T>[];
  selected: T;
  select: (id: T) => void;
  class?: string;
}

/** Tabs as the ARIA practices describe them: Tab reaches the selected one, arrow keys move between them. */
export function Tabs<T extends string>({ name, label, tabs, selected, select, class: names = "" }: TabsProps<T>) {
  const list = useRef<HTMLDivElement>(null);
  // On a phone not all tabs are visible at once.
  useLayoutEffect(() => {
    const [tabList, tab] = [list.current, list.current?.querySelector<HTMLElement>("[aria-selected=true]")];
    if (tabList === null || !tab) return undefined;
    // A list that is hidden can't scroll. It gets its size when it is shown.
    const observer = new ResizeObserver(() => (tabList.scrollLeft = tab.offsetLeft - (tabList.clientWidth - tab.clientWidth) / 2));
    observer.observe(tabList);
    return () => observer.disconnect();
  }, [selected]);
  const move = (event: KeyboardEvent): void => {
    const index = tabs.findIndex((tab) => tab.id === selected);
    const last = tabs.length - 1;
    const next = { ArrowRight: index === last ? 0 : index + 1, ArrowLeft: index === 0 ? last : index - 1, Home: 0, End: last }[event.key];
    const tab = next === undefined ? undefined : tabs[next];
    if (tab === undefined || next === undefined) return;
    event.preventDefault();
    select(tab.id);
    (event.currentTarget as Element).querySelectorAll<HTMLElement>("[role=tab]")[next]?.focus();
  };
  return (
    <div ref={list} class={`tabs ${names}`} role="tablist" aria-label={label} tabIndex={-1} onKeyDown={move}>
      {tabs.map((tab, index) => (
        <button
          key={tab.id}
          type="button"
          role="tab"
          id={`${name}-tab-${index}`}
          aria-selected={tab.id === selected}
          aria-controls={tab.id === selected ? `${name}-panel` : undefined}
          tabIndex={tab.id === selected ? 0 : -1}
          onClick={() => select(tab.id)}
        >
          {tab.text}
        </button>
      ))}
    </div>
  );
}
