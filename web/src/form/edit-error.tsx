import { editError } from "../state/edits.ts";

/** Says why the last edit was refused. */
export const EditError = () =>
  editError.value !== null && (
    <p class="banner error" role="alert">
      {editError.value}
    </p>
  );
