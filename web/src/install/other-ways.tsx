// What few users need: commands that render the manifests for kubectl, and other files.
import type { Command } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { mayRun } from "../state/existing.ts";
import { downloadAs, obstacle } from "../steps/downloads.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";

export const RenderCommands = ({ commands }: { commands: readonly Command[] }) => (
  <details class="more">
    <summary>
      <h2>{TEXT.install.renderCommands}</h2>
    </summary>
    {commands.filter(({ tool }) => ["rqchart", "kubectl", "kustomize"].includes(tool)).map(({ tool, title, text }) => (
      <Snippet key={title} label={title} text={text}>
        <h3>
          {TEXT.install.tools[tool]} <small>{title}</small>
        </h3>
      </Snippet>
    ))}
  </details>
);

/** `generated` has the names of the Secrets that no file contains. */
export const OtherFiles = ({ generated }: { generated: readonly string[] }) => (
  <details class="more">
    <summary>
      <h2>{TEXT.install.otherFiles}</h2>
    </summary>
    {mayRun.value && <p class="banner warning">{TEXT.install.noPlainApply}</p>}
    <p class="downloads">
      {(["values", "yaml", "tgz", "zip"] as const).map((format) => (
        <button type="button" key={format} disabled={format !== "values" && obstacle.value !== null} onClick={() => downloadAs(format)}>
          {format === "tgz" && release.value.chart !== undefined ? TEXT.chart.file : TEXT.install.files[format]}
        </button>
      ))}
    </p>
    <p class="about">
      {obstacle.value} <Prose text={TEXT.install.package} /> {generated.length > 0 && <Prose text={TEXT.install.generated.notInFiles(generated)} />}
    </p>
  </details>
);
