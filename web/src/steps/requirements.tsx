// The step that creates what the manifests use but don't contain.
import type { Requirement } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { Step } from "./step.tsx";

export function RequirementsStep({ requirements, check }: { requirements: readonly Requirement[]; check: string | null }) {
  if (requirements.length === 0) return null;
  return (
    <Step title={TEXT.install.before}>
      <ul class="requirements">
        {requirements.map(({ kind, name, purpose, command }) => (
          <li key={`${kind}/${name}`}>
            <p>
              {kind} <code>{name}</code> <span class="about"><Prose text={TEXT.install.purpose(purpose, command ?? null)} /></span>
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
