// The step that creates the Secrets with the passwords and keys from values of the official chart.
import { computed, signal } from "@preact/signals";
import { release } from "../state/draft.ts";
import { move } from "../state/existing.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { download } from "../ui/download.ts";
import { Snippet } from "../ui/snippet.tsx";
import { FileButton, Step } from "./step.tsx";

const { movedSecrets: TEXTS } = TEXT.install;
const FILE = "secrets.yaml";

const movedSecrets = computed(() => move.value?.secrets ?? "");
/** The manifests that were downloaded last. */
const downloaded = signal("");

function downloadSecrets(): void {
  download(FILE, movedSecrets.peek(), "application/yaml");
  downloaded.value = movedSecrets.peek();
}

function showImport(): void {
  dialog.value = "import";
}

export function MovedSecretsStep({ names }: { names: readonly string[] }) {
  const state = downloaded.value === "" ? "missing" : downloaded.value === movedSecrets.value ? "current" : "outdated";
  return (
    <Step title={TEXTS.title}>
      {movedSecrets.value === "" ? (
        <p>
          {TEXTS.forgotten(names)}{" "}
          <button type="button" onClick={showImport}>
            {TEXTS.again}
          </button>
        </p>
      ) : (
        <FileButton name={FILE} state={state} obstacle={null} download={downloadSecrets} about={TEXTS.about(names)} />
      )}
      {/* Unlike apply, create never replaces the passwords of a running cluster. */}
      <Snippet label={TEXTS.title} text={`kubectl create --namespace ${release.value.namespace} -f ${FILE} && rm ${FILE}\n`} />
    </Step>
  );
}
