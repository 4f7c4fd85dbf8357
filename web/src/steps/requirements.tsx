// The steps before the manifests are applied: replacing samples, and creating what the manifests use but don't contain.
import type { Requirement } from "../engine/types.ts";
import { dotted } from "../state/json.ts";
import { samples } from "../state/samples.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { Step } from "./step.tsx";

export function SamplesStep() {
  if (samples.value.length === 0) return null;
  return (
    <Step title={TEXT.install.samples}>
      <p class="banner warning">
        {samples.value.map((path) => (
          <button key={path} type="button" class="quiet" onClick={() => showSetting(path)}>
            <code>{dotted(path)}</code>
          </button>
        ))}
      </p>
    </Step>
  );
}

export function RequirementsStep({ requirements, check }: { requirements: readonly Requirement[]; check: string | null }) {
  if (requirements.length === 0) return null;
  return (
    <Step title={TEXT.install.before}>
      <ul class="requirements">
        {requirements.map(({ kind, name, purpose, command }) => (
          <li key={`${kind}/${name}`}>
            <p>
              {kind} <code>{name}</code> <span class="about">{TEXT.install.purpose(purpose, command ?? null)}</span>
            </p>
            {command && <Snippet label={TEXT.install.create(kind, name)} text={`${command}\n`} />}
          </li>
        ))}
      </ul>
      {check !== null && (
        <details class="more">
          <summary>{TEXT.install.check}</summary>
          <Snippet label={TEXT.install.check} text={`${check}\n`} />
        </details>
      )}
    </Step>
  );
}
