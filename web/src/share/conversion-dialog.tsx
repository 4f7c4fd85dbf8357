// Shows what has become of values of the official Helm chart.
import type { Converted, Finding } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { dotted } from "../state/json.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { report } from "./conversion.ts";
import { Dialog } from "./dialog.tsx";
import { readNotes } from "./notes.ts";

const { conversion: TEXTS } = TEXT;

export function ConversionDialog() {
  const shown = report.value;
  if (shown === null) return null;
  return "errors" in shown ? <Errors errors={shown.errors} /> : <Notes converted={shown.converted} />;
}

function Notes({ converted: { text, secretNames } }: { converted: Converted }) {
  const { name, namespace } = release.value;
  // The first paragraph says the same as the page's own text.
  const notes = readNotes(text).slice(1);
  return (
    <Dialog title={TEXTS.title}>
      <p>{TEXTS.about(name, namespace)}</p>
      {secretNames.length > 0 && <p class="banner">{TEXTS.passwords}</p>}
      {notes.map((note, index) => (
        <div key={index} class="note">
          <p>
            <Prose text={note.text} />
          </p>
          {note.items.length > 0 && (
            <ul>
              {note.items.map((item) => (
                <li key={item}>
                  <Prose text={item} />
                </li>
              ))}
            </ul>
          )}
          {note.values !== "" && <pre tabIndex={0}>{note.values}</pre>}
        </div>
      ))}
      <p class="about">{TEXTS.comments}</p>
      <button type="button" class="main" onClick={(event) => event.currentTarget.closest("dialog")?.close()}>
        {TEXTS.done}
      </button>
    </Dialog>
  );
}

const Errors = ({ errors }: { errors: readonly Finding[] }) => (
  <Dialog title={TEXTS.failed}>
    <p>{TEXTS.correct}</p>
    <ul class="at-field">
      {errors.map(({ path, line, message, hint }, index) => (
        <li key={index} class="error">
          <code>{dotted(path)}</code> {line && TEXT.findings.line(line)} <Prose text={hint ? `${message} — ${hint}` : message} />
        </li>
      ))}
    </ul>
  </Dialog>
);
