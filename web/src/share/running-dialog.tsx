// Asks which release the imported values belong to. Values don't say that, and a wrong name would install a second cluster.
import { chart } from "../state/chart.ts";
import { chartNamedIn, nameInId } from "../state/chart-id.ts";
import { charts } from "../state/charts.ts";
import { release } from "../state/draft.ts";
import { answerRunning, cluster, existingValues } from "../state/existing.ts";
import { earlierVersions } from "../state/site.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { Dialog } from "./dialog.tsx";

const { importQuestion: TEXTS } = TEXT;
const LIST = "kubectl get statefulsets --all-namespaces --label-columns app.kubernetes.io/instance\n";

function submit(form: HTMLFormElement): void {
  const fields = new FormData(form);
  const target = { name: String(fields.get("name")).trim(), namespace: String(fields.get("namespace")).trim() };
  answerRunning(target, fields.has("exact"), fields.get("chart")?.toString());
  form.closest("dialog")?.close();
}

/** Asks for the version of the chart, unless the values name it. Of several versions, it proposes only the one that a download has recorded. */
function ChartVersion() {
  const present = chart.value;
  if (present === null || chartNamedIn(existingValues.value) !== undefined) return null;
  const recorded = cluster.value.kind === "undecided" ? cluster.value.chart : undefined;
  const ids = new Set([recorded ?? present.id, present.id, ...charts.value.keys(), ...earlierVersions.value.map(({ id }) => id)]);
  const versions = [...ids].filter((id) => nameInId(id) === present.name);
  return (
    <label class="stack">
      {TEXTS.chart}
      <select name="chart" required>
        {versions.length > 1 && <option value="">{TEXTS.chooseChart}</option>}
        {[...versions, `${present.name}@`].map((id) => (
          <option key={id} value={id} selected={id === recorded}>
            {TEXT.chart.title(id)}
          </option>
        ))}
      </select>
    </label>
  );
}

export const RunningDialog = () => (
  <Dialog title={TEXTS.title}>
    <p>{TEXTS.about}</p>
    <Snippet label={TEXTS.list} text={LIST} />
    <form
      onSubmit={(event) => {
        event.preventDefault();
        submit(event.currentTarget);
      }}
    >
      {(["name", "namespace"] as const).map((field) => (
        <label key={field} class="stack">
          {TEXT.release[field]}
          <input type="text" name={field} required autocomplete="off" spellcheck={false} defaultValue={release.peek()[field]} />
        </label>
      ))}
      <ChartVersion />
      {existingValues.value !== null && (
        <label class="check">
          <input type="checkbox" name="exact" defaultChecked /> {TEXTS.exact}
        </label>
      )}
      <button type="submit" class="main">
        {TEXTS.done}
      </button>
    </form>
  </Dialog>
);
