// The questions about values that are valid, but probably don't work. The page asks each of them once.
import { useComputed } from "@preact/signals";
import { accept } from "../state/draft.ts";
import { isWithin } from "../state/json.ts";
import { openDoubts } from "../state/lint.ts";
import { TEXT } from "../text.ts";

export function KeepButton({ doubt }: { doubt: string }) {
  const keep = (event: Event): void => {
    // This button disappears, so the focus moves to the editor or to the result.
    const field = (event.currentTarget as Element).closest(".field")?.querySelector<HTMLElement>("input, select, textarea");
    (field ?? document.getElementById("result-panel"))?.focus({ preventScroll: true });
    accept(doubt);
  };
  return (
    <button type="button" class="finding-action" onClick={keep}>
      {TEXT.doubts.keep}
    </button>
  );
}

/** The field shows the message of a finding itself. */
export function DoubtsAt({ path }: { path: string }) {
  const doubts = useComputed(() => openDoubts.value.filter((doubt) => isWithin(doubt.path, path))).value;
  return (
    <>
      {path === "/initSql/text" && <p class="about">{TEXT.checks.sql.unchecked}</p>}
      {doubts.map(({ id, question, finding }) => (
        <p key={id} class="sample doubt">
          {finding === undefined ? question : TEXT.checks.probablyFails} <KeepButton doubt={id} />
        </p>
      ))}
    </>
  );
}
