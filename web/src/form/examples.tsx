// The chart's examples, which the user can start from, and the button that deletes what the browser has stored.
import { computed } from "@preact/signals";
import { useState } from "preact/hooks";
import type { Example } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { usedExample } from "../state/comparison.ts";
import { draft, replaceDraft, text } from "../state/draft.ts";
import { notify } from "../state/notice.ts";
import { clearStorage } from "../state/store.ts";
import { replacedDraft } from "../state/visits.ts";
import { TEXT } from "../text.ts";
import { titleOf } from "./schema.ts";
import "./examples.css";

const examples = computed<readonly Omit<Example, "values">[]>(() => {
  const previous = replacedDraft.value;
  return [
    { name: TEXT.examples.defaults, about: TEXT.examples.defaultsAbout, text: "" },
    ...(previous === null ? [] : [{ name: TEXT.examples.previous, about: TEXT.examples.previousAbout, text: previous.text }]),
    ...(about.value?.examples ?? []),
  ];
});
/** The text of the example that is open. A computed value, so that typing any other text doesn't draw the list again. */
const openExample = computed(() => examples.value.find((example) => example.text === text.value)?.text);

export function Examples() {
  return (
    <>
      <p class="about">{TEXT.examples.hint}</p>
      <ul>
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
    replaceDraft({ text: example.text });
    usedExample.value = example.text;
    notify(TEXT.examples.used(title), draft.peek());
  };
  return (
    <li class={openExample.value === example.text ? "example open" : "example"}>
      <div class="example-head">
        <strong>{title}</strong>
        <button type="button" onClick={use}>
          {TEXT.examples.use(title)}
        </button>
      </div>
      <p class="about">{example.about}</p>
      <details>
        <summary>{TEXT.examples.values}</summary>
        <pre tabIndex={0}>{example.text === "" ? TEXT.examples.none : example.text}</pre>
      </details>
    </li>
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
