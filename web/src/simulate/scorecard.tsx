// All built-in scenarios at a glance, the worst first, beside the same values with three and five replicas.
import { useState } from "preact/hooks";
import { ask } from "../engine/client.ts";
import type { Score, ScoreRow } from "../engine/types.ts";
import { selectScenario } from "../state/scenario.ts";
import type { Draft } from "../state/work.ts";
import { TEXT } from "../text.ts";
import { useAnswer } from "../ui/use-answer.ts";
import { judge } from "./judge.ts";
import { SEED, trace } from "./run.ts";
import { selectedId } from "./scenarios.ts";

const REPLICAS: [number, number] = [3, 5];
/** How many rows are shown until the user asks for all. On a desktop they fit the reserved height, so nothing moves when they arrive. */
const FIRST_ROWS = 4;
const { card } = TEXT.simulate;

async function load(input: Draft): Promise<ScoreRow[]> {
  const rows = await ask("scorecard", { input, replicas: REPLICAS, seed: SEED });
  return rows.toSorted((one, other) => judge(other.score).rank - judge(one.score).rank || other.score.outage - one.score.outage);
}

export function Scorecard() {
  // The selected scenario comes first, because both use the same worker.
  const { answer: rows = [], failure } = useAnswer(load, "", trace.value !== null);
  const [isExpanded, setExpanded] = useState(false);
  if (failure !== null) return <p class="banner error">{`${card.failed} ${failure}`}</p>;
  // The heading counts the red rows.
  const red = rows.filter(({ score }) => judge(score).look === "error");
  const isBad = red.some(({ score }) => score.verdict !== "held");
  const total = isBad ? card.bad(red.length, rows.length) : card.outages(red.length, rows.length);
  return (
    <section class="scorecard">
      <h2 class={isBad ? "error" : ""}>{rows.length === 0 ? card.working : total}</h2>
      <div tabIndex={0} role="region" aria-label={card.label}>
        <table>
          <thead>
            <tr>
              {[card.failure, card.yours, ...REPLICAS.map(card.replicas)].map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {(isExpanded ? rows : rows.slice(0, FIRST_ROWS)).map(({ name, score, others }) => (
              <tr key={name}>
                <th scope="row">
                  <button type="button" class="quiet" aria-current={name === selectedId.value} onClick={() => selectScenario(name)}>
                    {TEXT.simulate.titleOf(name)}
                  </button>
                </th>
                {[score, ...others].map((cell, index) => (
                  <Cell key={index} score={cell} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <button type="button" class="quiet" aria-expanded={isExpanded} disabled={rows.length === 0} onClick={() => setExpanded(!isExpanded)}>
        {isExpanded ? card.fewer : card.all(rows.length)}
      </button>
    </section>
  );
}

function Cell({ score }: { score: Score | null }) {
  if (score === null) return <td>{card.none}</td>;
  const { look, short } = judge(score);
  return <td class={look}>{short}</td>;
}
