// The questions whose answers are no settings: how much data there is, and where it is today.
import type { ComponentChildren } from "preact";
import { TotalStorage } from "../diagram/capacity.tsx";
import { data, dataBytes, dataText, setData, source, type Source, SOURCES, UNITS } from "../state/data.ts";
import { mayRun } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { INPUTS, shortage } from "../state/unfinished.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Card } from "./card.tsx";
import { followData, proposedSizes } from "./sizes.ts";

const { data: TEXTS, source: SOURCE_TEXTS } = TEXT.start;

function setSize(part: { amount: string } | { unit: string }): void {
  setData(part);
  followData();
}

function raiseSizes(): void {
  // The button disappears, so the focus moves to the field.
  document.getElementById(INPUTS.amount)?.focus();
  followData({ isForced: true });
}

export function SizeQuestion({ children }: { children: ComponentChildren }) {
  const { amount, unit } = data.value;
  const isWrong = amount.trim() !== "" && dataBytes.value === 0;
  return (
    <fieldset class="question">
      <legend>{TEXTS.title}</legend>
      <div class="field">
        <label class="field-head field-title" for={INPUTS.amount}>
          {TEXTS.amount}
        </label>
        <span class="line-field">
          <input
            id={INPUTS.amount}
            type="text"
            class="integer"
            inputMode="decimal"
            autocomplete="off"
            aria-invalid={isWrong}
            aria-describedby="data-about"
            value={amount}
            onInput={(event) => setSize({ amount: event.currentTarget.value })}
          />
          <select aria-label={TEXTS.unit} value={unit} onChange={(event) => setSize({ unit: event.currentTarget.value })}>
            {Object.keys(UNITS).map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </span>
        <p id="data-about" class={isWrong ? "about problem" : "about"}>
          {isWrong ? TEXTS.isWrong : mayRun.value ? TEXTS.aboutRunning : TEXTS.about}
        </p>
      </div>
      {children}
      <ProposedSizes />
    </fieldset>
  );
}

function ProposedSizes() {
  const sizes = proposedSizes.value;
  return (
    <div class="proposed" role="status">
      {sizes.length > 0 && (
        <p class="about">
          {dataBytes.value > 0 ? TEXTS.set(dataText.value) : TEXTS.setForDisk}
          {sizes.map(({ path, size }) => (
            <button key={path} type="button" class="quiet" onClick={() => showSetting(path)}>
              {TEXTS.sizes[path] ?? dotted(path)}: {size}
            </button>
          ))}
        </p>
      )}
      <TotalStorage />
      {shortage.value !== null && (
        <p class="banner warning">
          {shortage.value}.{" "}
          <button type="button" onClick={raiseSizes}>
            {TEXTS.raise}
          </button>
        </p>
      )}
    </div>
  );
}

export function SourceQuestion() {
  const chosen = source.value?.kind ?? "none";
  return (
    <fieldset class="question">
      <legend>{SOURCE_TEXTS.title}</legend>
      <div class="answers">
        {SOURCES.map((kind) => (
          <Card key={kind} name="source" text={SOURCE_TEXTS[kind]} isChosen={kind === chosen} choose={() => setData({ source: kind })} />
        ))}
        {chosen !== "none" && <p class="about">{SOURCE_TEXTS[chosen].about}</p>}
      </div>
      {chosen !== "none" && <SourceName kind={chosen} />}
    </fieldset>
  );
}

const SourceName = ({ kind }: { kind: Source }) => (
  <div class="field">
    <label class="field-head field-title" for={INPUTS.name}>
      {SOURCE_TEXTS[kind].name}
    </label>
    <span class="line-field">
      <input
        id={INPUTS.name}
        type="text"
        class="text"
        autocomplete="off"
        spellcheck={false}
        value={data.value[kind]}
        onInput={(event) => setData({ [kind]: event.currentTarget.value })}
      />
    </span>
    <p class="about">
      {kind === "store" ? SOURCE_TEXTS.aboutStore : SOURCE_TEXTS.aboutFile}
      {kind === "store" && (
        <button type="button" class="quiet" onClick={() => showSetting("/restore")}>
          {SOURCE_TEXTS.otherObject}
        </button>
      )}
    </p>
  </div>
);
