// What a person must do after a run that the cluster doesn't get over by itself.
import type { Score } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

export function Repair({ score: { repair } }: { score: Score }) {
  if (repair === null) return null;
  const { name, namespace } = release.value;
  return (
    <p class="about repair">
      <b>{TEXT.simulate.repair}</b> <Prose text={repair.replace("RELEASE", () => `${name} --namespace ${namespace}`)} />
    </p>
  );
}
