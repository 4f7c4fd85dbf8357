// The dialog Share. Its link has the free texts that the user ticks, which the address bar never has.
import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { FreeText } from "../engine/types.ts";
import { loadCommand } from "../install/load-command.ts";
import { chartFlag } from "../state/chart.ts";
import { hostedChart } from "../state/charts.ts";
import { source } from "../state/data.ts";
import { draft, release } from "../state/draft.ts";
import { isRunning, isUndecided } from "../state/existing.ts";
import { dotted } from "../state/json.ts";
import { missingValues } from "../state/omitted.ts";
import { registryAddress } from "../state/package.ts";
import type { Draft } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { Icon } from "../ui/icon.tsx";
import { urlOf } from "./address.ts";
import { choices } from "./choices.ts";
import { Dialog } from "./dialog.tsx";
import { MAX_LENGTH, scenarioPart } from "./link.ts";
import { isUsual } from "./texts.ts";

/** The user's choices. One for a text doesn't count for the next text in its place. */
const ticks = signal<ReadonlyMap<string, boolean>>(new Map());
const keyOf = ({ path, value }: FreeText): string => JSON.stringify([path, value]);
const isTicked = (row: FreeText): boolean => ticks.value.get(keyOf(row)) ?? isUsual(row);

function tick(rows: readonly FreeText[], isOn: boolean): void {
  ticks.value = new Map([...ticks.peek(), ...rows.map((row) => [keyOf(row), isOn] as const)]);
}

interface Offer {
  link: string;
  omitted: readonly string[];
  rows: readonly FreeText[];
}

const SERIES = Symbol("offer");

async function makeOffer(now: Draft): Promise<Offer> {
  const request = { ...now, running: isRunning.peek(), missing: missingValues.peek() };
  const { shared, texts: rows } = await ask("offer", request, SERIES);
  const chosen = rows.filter(isTicked).map(({ path }) => path);
  return { ...(chosen.length === 0 ? shared : await ask("share", { ...request, chosen }, SERIES)), rows };
}

/** While a choice isn't in the link yet, the rows stay, but there is no link. */
function useOffer(): { offer: Offer | null; rows: readonly FreeText[]; failure: string | null } {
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
  return (
    <Dialog title={TEXT.share.title}>
      <p>
        {TEXT.share.about} {rows.length === 0 && TEXT.share.inAddress}
      </p>
      {rows.length > 0 && <Texts rows={rows} />}
      {error !== null && <p class="banner error">{error}</p>}
      {error === null && (offer !== null || rows.length > 0) && <Link link={link} omitted={offer?.omitted ?? []} />}
    </Dialog>
  );
}

function Texts({ rows }: { rows: readonly FreeText[] }) {
  const { title, about, all } = TEXT.share.texts;
  return (
    <fieldset class="texts">
      <legend>{title}</legend>
      <p class="about">
        {about}{" "}
        <button type="button" class="quiet" onClick={() => tick(rows, true)}>
          {all}
        </button>
      </p>
      <ul>
        {rows.map((row) => (
          <li key={row.path}>
            <label>
              <input type="checkbox" checked={isTicked(row)} onChange={(event) => tick([row], event.currentTarget.checked)} />
              <span>
                <code>{dotted(row.path)}</code> <span>{typeof row.value === "string" ? row.value : JSON.stringify(row.value)}</span>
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
        <textarea readOnly rows={3} value={url} onFocus={(event) => event.currentTarget.select()} />
      </label>
      {omitted.length > 0 && (
        <p class="banner warning">
          {TEXT.share.omitted} <code>{omitted.map(dotted).join(", ")}</code>
        </p>
      )}
      {release.value.chart !== undefined && release.value.chart !== hostedChart.value?.id && <p>{TEXT.chart.inLink}</p>}
      {isRunning.value && <p>{TEXT.share.running}</p>}
      {isUndecided.value && <p class="about">{TEXT.share.undecided}</p>}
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
