// The warning before manifests with a Secret are committed.
import { files } from "../state/results.ts";
import { TEXT } from "../text.ts";

export function SecretsWarning() {
  const names = files.value.filter(({ kind }) => kind === "Secret").map(({ name }) => name);
  return names.length === 0 ? null : <p class="banner warning">{TEXT.install.gitOps.secrets(names)}</p>;
}
