// The search in the manifests. The browser highlights the matches (CSS Custom Highlight API), so the text's elements don't change.
import { signal } from "@preact/signals";
import type { RefObject } from "preact";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";

export const query = signal("");
const matchCount = signal(0);
const currentIndex = signal(0);
let matches: StaticRange[] = [];

const MAX_MATCHES = 2000;

/** Converts to lower case without changing the text's length. `İ` is the only character whose lower case is longer. */
export const lowerCase = (text: string): string => text.replaceAll("İ", "i").toLowerCase();

function highlight(): void {
  if (!("highlights" in CSS)) return;
  CSS.highlights.set("found", new Highlight(...matches));
  CSS.highlights.set("found-here", new Highlight(...matches.slice(currentIndex.peek(), currentIndex.peek() + 1)));
}

/** Removes all highlights. */
export function clearMatches(): void {
  matches = [];
  highlight();
}

/** Searches the lines in an element. */
export function search(element: Element | null): void {
  const wanted = lowerCase(query.peek());
  if (wanted === "" && matches.length === 0) return;
  matches = wanted === "" || element === null ? [] : findRanges(element, wanted);
  matchCount.value = matches.length;
  if (currentIndex.peek() >= matches.length) currentIndex.value = 0;
  highlight();
}

function findRanges(element: Element, wanted: string): StaticRange[] {
  const ranges: StaticRange[] = [];
  for (const line of element.querySelectorAll(".line")) {
    const text = lowerCase(line.textContent ?? "");
    for (let start = text.indexOf(wanted); start >= 0 && ranges.length < MAX_MATCHES; start = text.indexOf(wanted, start + wanted.length)) {
      const range = rangeIn(line, start, start + wanted.length);
      if (range !== null) ranges.push(range);
    }
  }
  return ranges;
}

/** Converts positions in a line's text into positions in its text nodes. */
function rangeIn(line: Element, start: number, end: number): StaticRange | null {
  const walker = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
  let position = 0;
  let first: [Node, number] | null = null;
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const length = node.textContent?.length ?? 0;
    if (start < position + length) first ??= [node, start - position];
    if (first !== null && end <= position + length) {
      return new StaticRange({ startContainer: first[0], startOffset: first[1], endContainer: node, endOffset: end - position });
    }
    position += length;
  }
  return null;
}

/** Scrolls to a match, counted from the current one. */
export function showMatch(offset: number): void {
  if (matches.length === 0) return;
  currentIndex.value = (currentIndex.peek() + offset + matches.length) % matches.length;
  highlight();
  // A folded script with a match opens when it is drawn next.
  requestAnimationFrame(() => matches[currentIndex.peek()]?.startContainer.parentElement?.scrollIntoView({ block: "center" }));
}

interface SearchProps {
  /** The element to search. */
  element: RefObject<Element | null>;
  /** Shows another file that has a match. Called if the element has none. */
  showOtherFile: () => void;
}

export function Search({ element, showOtherFile }: SearchProps) {
  const move = (offset: 1 | -1): void => (matchCount.peek() === 0 ? showOtherFile() : showMatch(offset));
  return (
    <div class="search-box" role="search">
      <label class="search">
        <Icon name="search" />
        <input
          type="search"
          aria-label={TEXT.manifests.search}
          placeholder={TEXT.manifests.search}
          value={query.value}
          onInput={(event) => {
            query.value = event.currentTarget.value;
            currentIndex.value = 0;
            search(element.current);
            showMatch(0);
          }}
          onKeyDown={(event) => {
            if (event.key === "Enter") move(event.shiftKey ? -1 : 1);
          }}
        />
      </label>
      {query.value !== "" && (
        <>
          <span role="status" class="matches">
            {TEXT.manifests.matches(currentIndex.value + 1, matchCount.value)}
            {matchCount.value === MAX_MATCHES && "+"}
          </span>
          <button type="button" class="icon" aria-label={TEXT.manifests.previous} onClick={() => move(-1)}>
            <Icon name="up" />
          </button>
          <button type="button" class="icon" aria-label={TEXT.manifests.next} onClick={() => move(1)}>
            <Icon name="down" />
          </button>
        </>
      )}
    </div>
  );
}
