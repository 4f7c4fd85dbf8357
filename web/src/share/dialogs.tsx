// The open dialog, and the dialog Import.
import { signal } from "@preact/signals";
import { hostedChart } from "../state/charts.ts";
import { release, setRelease } from "../state/draft.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { ConversionDialog } from "./conversion-dialog.tsx";
import { Dialog } from "./dialog.tsx";
import { importFile, importText } from "./import.ts";
import { MissingValues } from "./missing-values.tsx";
import { RunningDialog } from "./running-dialog.tsx";
import { ShareDialog } from "./share-dialog.tsx";
import "./dialogs.css";

export function Dialogs() {
  if (dialog.value === "share") return <ShareDialog />;
  if (dialog.value === "import") return <Import />;
  if (dialog.value === "secrets") return <MissingValues />;
  if (dialog.value === "conversion") return <ConversionDialog />;
  if (dialog.value === "running") return <RunningDialog />;
  return null;
}

/** The text in the import dialog. It stays there until it is imported, even if the dialog is closed. */
const pastedText = signal("");

function Import() {
  return (
    <Dialog title={TEXT.importing.title}>
      <p>{TEXT.importing.about}</p>
      <p>
        {TEXT.chart.aboutImport}{" "}
        {release.value.chart !== hostedChart.value?.id && (
          <button type="button" class="quiet" onClick={() => setRelease({ chart: undefined }, "")}>
            {TEXT.chart.use(hostedChart.value)}
          </button>
        )}
      </p>
      <p class="about">{TEXT.importing.stored}</p>
      <label class="stack">
        {TEXT.importing.choose}
        <input
          type="file"
          accept=".yaml,.yml,.json,.tgz,.gz,text/plain"
          onChange={(event) => {
            const file = event.currentTarget.files?.[0];
            if (file !== undefined) void importFile(file);
          }}
        />
      </label>
      <label class="stack">
        {TEXT.importing.paste}
        <textarea
          rows={12}
          spellcheck={false}
          value={pastedText.value}
          onInput={(event) => {
            pastedText.value = event.currentTarget.value;
          }}
        />
      </label>
      <button
        type="button"
        class="main"
        disabled={pastedText.value === ""}
        title={pastedText.value === "" ? TEXT.importing.needsText : undefined}
        onClick={async () => {
          if (await importText(pastedText.value, TEXT.importing.pasted)) pastedText.value = "";
        }}
      >
        {TEXT.importing.use}
      </button>
    </Dialog>
  );
}
