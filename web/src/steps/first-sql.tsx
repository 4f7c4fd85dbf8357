// The step that shows whether the SQL for the first start has run.
import { release } from "../state/draft.ts";
import { isFilled } from "../state/features.ts";
import { allValues, picture } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";
import { Step } from "./step.tsx";

export function FirstSqlStep() {
  const set = picture.value?.sets[0];
  if (set === undefined || !["text", "configMapName", "secretName"].some((key) => isFilled(allValues.value, `/initSql/${key}`))) return null;
  return (
    <Step title={TEXT.checks.sql.title}>
      <p class="about">{TEXT.checks.sql.about}</p>
      <Snippet label={TEXT.checks.sql.title} text={`kubectl logs --namespace ${release.value.namespace} ${set.name}-0 --container rqlite | grep init.sh\n`} />
    </Step>
  );
}
