// Replaces the forms while no value of values.yaml is known. They would show the defaults as the user's answers.
import { errors } from "../state/results.ts";
import { showLine } from "../state/views.ts";
import { TEXT } from "../text.ts";

export function UnreadableNote() {
  // Nothing after a syntax error is read, so it is the last error with a line.
  const error = errors.value.findLast(({ line }) => typeof line === "number");
  return (
    <p class="empty">
      {TEXT.notes.unreadable}{" "}
      <button type="button" class="quiet" onClick={() => showLine(error?.line ?? 1, error?.column ?? 1)}>
        {TEXT.notes.showError}
      </button>
    </p>
  );
}
