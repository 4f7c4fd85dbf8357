// The chart's examples, which the user can start from, and the button that deletes what the browser has stored.
import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Example } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { draft, replaceWork, text, work } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { discard, otherWorks, restorePrevious } from "../state/previous.ts";
import { clearStorage } from "../state/store.ts";
import { newWork, succeeding, type Work } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { titleOf } from "./schema.ts";
import "./examples.css";

const examples = computed<readonly Omit<Example, "values">[]>(() => [{ name: TEXT.examples.defaults, about: TEXT.examples.defaultsAbout, text: "" }, ...(about.value?.examples ?? [])]);
/** The text of the example that is open. A computed value, so that typing any other text doesn't draw the list again. */
const openExample = computed(() => examples.value.find((example) => example.text === text.value)?.text);

export function Examples() {
  return (
    <>
      <p class="about">{TEXT.examples.hint}</p>
      <ul>
        {otherWorks.value.map(([key, previous]) => (
          <PreviousItem key={key} id={key} previous={previous} />
        ))}
        {examples.value.map((example) => (
          <ExampleItem key={example.name} example={example} />
        ))}
      </ul>
      <ClearStorage />
    </>
  );
}

function ExampleItem({ example }: { example: Omit<Example, "values"> }) {
  const title = titleOf(example.name);
  const use = (): void => {
    const { release } = draft.peek();
    replaceWork(succeeding(work.peek(), newWork({ release, text: example.text }, { kind: "example" }, { data: work.peek().data })));
    notify(TEXT.examples.used(title), draft.peek());
  };
  return <Item title={title} about={example.about} values={example.text} use={use} />;
}

interface ItemProps {
  title: string;
  about: string;
  values: string;
  use: () => void;
  children?: ComponentChildren;
}

const Item = ({ title, about: purpose, values, use, children }: ItemProps) => (
  <li class={openExample.value === values ? "example open" : "example"}>
    <div class="example-head">
      <strong>{title}</strong>
      <button type="button" aria-label={`${TEXT.examples.use} ${title}`} onClick={use}>
        {TEXT.examples.use}
      </button>
    </div>
    <p class="about">
      {purpose} {children}
    </p>
    <details>
      <summary>{TEXT.examples.values}</summary>
      <pre tabIndex={0}>{values === "" ? TEXT.examples.none : values}</pre>
    </details>
  </li>
);

function PreviousItem({ id, previous }: { id: string; previous: Work }) {
  const title = TEXT.examples.previous(previous.draft.release);
  const use = (): void => {
    restorePrevious(id, previous);
    notify(TEXT.examples.restored(previous.draft.release), draft.peek());
  };
  return (
    <Item title={title} about={TEXT.examples.previousAbout} values={previous.draft.text} use={use}>
      <button type="button" class="quiet" aria-label={`${TEXT.examples.discard}: ${title}`} onClick={() => discard(id)}>
        {TEXT.examples.discard}
      </button>
    </Item>
  );
}

/** Deletes at the second click, because this can't be undone. */
function ClearStorage() {
  const [isConfirming, setConfirming] = useState(false);
  const click = (): void => {
    setConfirming(true);
    if (!isConfirming) return;
    clearStorage();
    // Loading the page without a link also removes what is in memory.
    location.replace(location.pathname);
  };
  return (
    <div class="example">
      <button type="button" onClick={click} onBlur={() => setConfirming(false)}>
        {isConfirming ? TEXT.examples.clearNow : TEXT.examples.clear}
      </button>
      <p class="about">{TEXT.examples.clearAbout}</p>
    </div>
  );
}
