// Asks which release the imported values belong to. Values don't say that, and a wrong name would install a second cluster.
import { chart } from "../state/chart.ts";
import { chartNamedIn, nameInId } from "../state/chart-id.ts";
import { charts } from "../state/charts.ts";
import { context, release } from "../state/draft.ts";
import { confirmImport } from "../state/existing.ts";
import { earlierVersions } from "../state/site.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { Dialog } from "./dialog.tsx";

const { importQuestion: TEXTS } = TEXT;
const LIST = "kubectl get statefulsets --all-namespaces --label-columns app.kubernetes.io/instance\n";

function submit(form: HTMLFormElement): void {
  const fields = new FormData(form);
  const target = { name: String(fields.get("name")).trim(), namespace: String(fields.get("namespace")).trim() };
  confirmImport(target, fields.has("exact"), fields.get("chart")?.toString());
  form.closest("dialog")?.close();
}

/** Asks for the version of the chart, unless the values name it. If the page knows several versions, it proposes none. */
function ChartVersion() {
  const present = chart.value;
  if (present === null || chartNamedIn(context.value.import?.values ?? null) !== undefined) return null;
  const ids = new Set([present.id, ...charts.value.keys(), ...earlierVersions.value.map(({ id }) => id)]);
  const versions = [...ids].filter((id) => nameInId(id) === present.name);
  return (
    <label class="stack">
      {TEXTS.chart}
      <select name="chart" required>
        {versions.length > 1 && <option value="">{TEXTS.chooseChart}</option>}
        {[...versions, `${present.name}@`].map((id) => (
          <option key={id} value={id}>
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
      <label class="check">
        <input type="checkbox" name="exact" defaultChecked /> {TEXTS.exact}
      </label>
      <button type="submit" class="main">
        {TEXTS.done}
      </button>
    </form>
  </Dialog>
);
