// Asks which release the imported values belong to. Values don't say that, and a wrong name would install a second cluster.
import { release } from "../state/draft.ts";
import { confirmImport } from "../state/existing.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { Dialog } from "./dialog.tsx";

const { importQuestion: TEXTS } = TEXT;
const LIST = "kubectl get statefulsets --all-namespaces --label-columns app.kubernetes.io/instance\n";

function submit(form: HTMLFormElement): void {
  const fields = new FormData(form);
  confirmImport({ name: String(fields.get("name")).trim(), namespace: String(fields.get("namespace")).trim() }, fields.has("exact"));
  form.closest("dialog")?.close();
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
      <label class="check">
        <input type="checkbox" name="exact" defaultChecked /> {TEXTS.exact}
      </label>
      <button type="submit" class="main">
        {TEXTS.done}
      </button>
    </form>
  </Dialog>
);
