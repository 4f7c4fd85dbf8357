// The tabs of the objects. With a chart, either the application's objects or the database's are behind a single tab.
import type { File as Manifest } from "../engine/types.ts";
import { chart } from "../state/chart.ts";
import { fileKey, touchedLines } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { isOfChart, mainWorkload } from "./purposes.ts";

const Dot = ({ files }: { files: readonly Manifest[] }) =>
  files.some((file) => touchedLines.value.has(fileKey(file))) && <i class="dot" role="img" aria-label={TEXT.manifests.touched} />;

/** Shows the kind. If several objects have it, also the end of the name. */
function FileTitle({ file, others }: { file: Manifest; others: readonly Manifest[] }) {
  const hasTwin = others.some((other) => other.kind === file.kind && other !== file);
  return (
    <>
      <b>{file.kind}</b>{" "}
      <span class={hasTwin ? "file-name" : "unseen"} data-end={file.name.split("-").at(-1)}>
        <span class="unseen">{file.name}</span>
      </span>
      <Dot files={[file]} />
    </>
  );
}

const unfolded = (files: readonly Manifest[]) => files.map((file) => ({ id: fileKey(file), text: <FileTitle file={file} others={files} /> }));

function folded(title: string, files: readonly Manifest[]) {
  const first = mainWorkload(files) ?? files[0];
  const text = (
    <>
      {title} <span class="count">{TEXT.manifests.objects(files.length)}</span>
      <Dot files={files} />
    </>
  );
  return first === undefined ? [] : [{ id: fileKey(first), text }];
}

export function fileTabs(all: readonly Manifest[], open: Manifest | undefined) {
  const own = all.filter(isOfChart);
  if (chart.value === null || own.length === 0) return unfolded(all);
  const others = all.filter((file) => !isOfChart(file));
  if (open === undefined || isOfChart(open)) return [...unfolded(own), ...folded(TEXT.chart.database, others)];
  return [...folded(chart.value.name, own), ...unfolded(others)];
}
