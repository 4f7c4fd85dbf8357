// When backups are made, in words.
import { computed } from "@preact/signals";
import { valueAt } from "../state/json.ts";
import { values } from "../state/results.ts";
import { TEXT } from "../text.ts";

const timeZone = computed(() => {
  const zone = valueAt(values.value, "/backup/scheduled/timeZone");
  return typeof zone === "string" ? zone : null;
});

export const describeBackup = (schedule: string | null): string => TEXT.diagram.backup(schedule, timeZone.value);
