// The list of all objects, each with its purpose and the settings that shape it.
import type { File as Manifest } from "../engine/types.ts";
import { dotted, isWithin, keysOf, pointer, valueAt } from "../state/json.ts";
import { latestOrigins } from "../state/origins.ts";
import { fileKey, files, values } from "../state/results.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { purposeOf } from "./purposes.ts";

export const Objects = ({ open }: { open: (file: string) => void }) => (
  <ul class="objects">
    {files.value.map((file) => (
      <li key={fileKey(file)}>
        <button type="button" class="quiet" onClick={() => open(fileKey(file))}>
          <b>{file.kind}</b> {file.name}
        </button>
        <Purpose file={file} more={changedSettings(file)} />
      </li>
    ))}
  </ul>
);

/** Returns the settings in the values that write lines of an object, down to their second key. */
function changedSettings(file: Manifest): string[] {
  const known = latestOrigins.value;
  const indices = new Set(known?.documents.find((document) => fileKey(document) === fileKey(file))?.lines.flat());
  const paths = known?.settings.filter((path, index) => indices.has(index) && valueAt(values.value, path) !== undefined) ?? [];
  return [...new Set(paths.map((path) => pointer(keysOf(path).slice(0, 2))))];
}

export function Purpose({ file, more = [] }: { file: Manifest; more?: readonly string[] }) {
  const { sentence, settings } = purposeOf(file);
  const others = more.filter((path) => !settings.some((main) => isWithin(path, main) || isWithin(main, path)));
  return (
    <p class="purpose">
      {sentence} <span>{TEXT.manifests.settings}</span>
      {[...settings, ...others].map((path) => (
        <button type="button" class="quiet" key={path} onClick={() => showSetting(path)}>
          <code>{dotted(path)}</code>
        </button>
      ))}
    </p>
  );
}
