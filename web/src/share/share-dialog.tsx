// The dialog Share. With a chart, its link can have more than that in the address bar.
import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import { formatValue } from "../form/schema.ts";
import { loadCommand } from "../install/load-command.ts";
import { chart, chartFlag } from "../state/chart.ts";
import { hostedChart } from "../state/charts.ts";
import { source } from "../state/data.ts";
import { type Draft, draft, release } from "../state/draft.ts";
import { isRunning, isUndecided } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { missingValues } from "../state/omitted.ts";
import { registryAddress } from "../state/package.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { Icon } from "../ui/icon.tsx";
import { urlOf } from "./address.ts";
import { choices } from "./choices.ts";
import { Dialog } from "./dialog.tsx";
import { MAX_LENGTH, scenarioPart } from "./link.ts";
import { quoteSecretNumbers } from "./numbers.ts";
import { chosenPaths, type Row, rowsOf } from "./texts.ts";

/** The user's choices. One for a text doesn't count for the next text in its place. */
const ticks = signal<ReadonlyMap<string, boolean>>(new Map());
const keyOf = ({ path, value }: Row): string => JSON.stringify([path, value]);
const isTicked = (row: Row): boolean => !row.isMasked && (ticks.value.get(keyOf(row)) ?? row.isUsual);

function tick(rows: readonly Row[], isOn: boolean): void {
  ticks.value = new Map([...ticks.peek(), ...rows.map((row) => [keyOf(row), isOn] as const)]);
}

interface Offer {
  link: string;
  omitted: readonly string[];
  rows: readonly Row[];
}

async function makeOffer(now: Draft): Promise<Offer> {
  const state = { running: isRunning.peek(), missing: missingValues.peek() };
  const quoted = await quoteSecretNumbers(now);
  const [{ shared, texts }, [values = null]] = await Promise.all([ask("offer", { ...quoted, ...state }), ask("parse", now.text)]);
  const rows = rowsOf(texts, values);
  if (rows.length === 0) return { ...shared, rows };
  const chosen = chosenPaths(rows, isTicked);
  return { ...(await ask("offer", { ...(await quoteSecretNumbers(now, chosen)), ...state, chosen })).shared, rows };
}

/** While a choice isn't in the link yet, the rows stay, but there is no link. */
function useOffer(): { offer: Offer | null; rows: readonly Row[]; failure: string | null } {
  const [state, setState] = useState<{ offer?: Offer; failure?: string | null; inputs?: unknown[] }>({});
  const inputs = [draft.value, ticks.value, isRunning.value, missingValues.value];
  useEffect(() => {
    let isCancelled = false;
    makeOffer(draft.peek()).then(
      (offer) => isCancelled || setState({ offer, inputs }),
      (error: unknown) => isCancelled || setState({ failure: messageOf(error) }),
    );
    return () => {
      isCancelled = true;
    };
  }, inputs);
  const isCurrent = inputs.every((input, index) => input === state.inputs?.[index]);
  return { offer: isCurrent ? (state.offer ?? null) : null, rows: state.offer?.rows ?? [], failure: state.failure ?? null };
}

export function ShareDialog() {
  const { offer, rows, failure } = useOffer();
  const link = offer === null ? "" : offer.link + scenarioPart.value;
  const error = failure ?? (link.length > MAX_LENGTH ? TEXT.share.tooLong : null);
  const changed = rows.filter(({ isDefault }) => !isDefault);
  return (
    <Dialog title={TEXT.share.title}>
      <p>
        {TEXT.share.about} {changed.length === 0 && TEXT.share.inAddress}
      </p>
      {changed.length > 0 && <Texts rows={changed} />}
      {error !== null && <p class="banner error">{error}</p>}
      {error === null && (offer !== null || changed.length > 0) && <Link link={link} omitted={offer?.omitted ?? []} />}
    </Dialog>
  );
}

function Texts({ rows }: { rows: readonly Row[] }) {
  const { title, about, all, masked, inList } = TEXT.share.texts;
  return (
    <fieldset class="texts">
      <legend>{title}</legend>
      <p class="about">
        {about} {rows.some(({ list }) => list) && inList}{" "}
        <button type="button" class="quiet" onClick={() => tick(rows, true)}>
          {all}
        </button>
      </p>
      <ul>
        {rows.map((row) => (
          <li key={row.path}>
            <label>
              <input type="checkbox" checked={isTicked(row)} disabled={row.isMasked} onChange={(event) => tick([row], event.currentTarget.checked)} />
              <span>
                <code>{dotted(row.path)}</code> <span>{row.isMasked ? masked : typeof row.value === "string" ? formatValue(row.value) : JSON.stringify(row.value)}</span>
              </span>
            </label>
          </li>
        ))}
      </ul>
    </fieldset>
  );
}

/** `link` is empty until it is known. */
function Link({ link, omitted }: { link: string; omitted: readonly string[] }) {
  const url = link === "" ? "" : urlOf(link, choices.value);
  const from = source.value;
  const flag = registryAddress.value === null ? chartFlag(release.value) : ` --chart ${registryAddress.value}`;
  return (
    <>
      <label class="stack">
        {TEXT.share.link}
        <textarea readOnly rows={chart.value === null ? 4 : 2} value={url} onFocus={(event) => event.currentTarget.select()} />
      </label>
      {omitted.length > 0 && (
        <p class="banner warning">
          {chart.value === null ? TEXT.share.omitted : TEXT.share.texts.omitted} <code>{omitted.map(dotted).join(", ")}</code>
        </p>
      )}
      {release.value.chart !== undefined && release.value.chart !== hostedChart.value?.id && <p>{TEXT.chart.inLink}</p>}
      {isRunning.value && <p>{TEXT.share.running}</p>}
      {isUndecided.value && !isRunning.value && <p class="about">{TEXT.share.undecided}</p>}
      {from !== null && <p>{TEXT.share.source[from.kind === "store" ? "store" : "file"]}</p>}
      {scenarioPart.value !== "" && <p>{TEXT.share.scenario}</p>}
      <button type="button" class="main" disabled={link === ""} onClick={() => copy(url)}>
        <Icon name="copy" /> {TEXT.share.copy}
      </button>
      <p>{TEXT.share.cli}</p>
      <pre tabIndex={0}>rqchart {isRunning.value ? "apply" : "template"}{flag} --from-link '{link}'</pre>
      {from !== null && (
        <>
          <p>{TEXT.share.cliSource}</p>
          <pre tabIndex={0}>{loadCommand(from.kind, from.name || TEXT.install.load.noName, release.value)}</pre>
        </>
      )}
    </>
  );
}
