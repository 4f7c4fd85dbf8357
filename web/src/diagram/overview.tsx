// What the user gets, in words that need no knowledge of Raft or Kubernetes.
import type { Backup, Picture, Summary } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { isRunning } from "../state/existing.ts";
import { valueAt } from "../state/json.ts";
import { findings, isPaused, picture, summary, values } from "../state/results.ts";
import { TEXT } from "../text.ts";
import { describeBackup } from "./backup.ts";

interface Fact {
  text: string;
  /** Whether it is something that production data shouldn't live with. */
  isRisk: boolean;
}

function factsOf({ sets, users, tls, backups }: Picture, { voters, mayLose }: Summary): Fact[] {
  const { overview } = TEXT;
  const volume = sets[0]?.pods[0]?.volumes[0];
  const isEphemeral = volume?.ephemeral !== false;
  const isOpen = findings.value.some(({ path }) => path === "/auth/anonymous");
  const isSuspended = valueAt(values.value, "/backup/scheduled/suspend") === true;
  const backupFact = ({ place, schedule }: Backup): Fact =>
    isPaused.value || (isSuspended && schedule !== null)
      ? { text: overview.pausedBackup(place), isRisk: true }
      : { text: `${TEXT.diagram.backupPlace(place, describeBackup(schedule))}.`, isRisk: false };
  return [
    isPaused.value ? { text: overview.paused, isRisk: true } : { text: overview.copies(voters, mayLose), isRisk: mayLose === 0 },
    { text: isEphemeral ? overview.noDisk : overview.disk(volume.size), isRisk: isEphemeral },
    { text: users && isOpen ? overview.anonymous : overview.access(users, tls), isRisk: !users || isOpen },
    ...(backups.length === 0 ? [{ text: overview.noBackup, isRisk: true }] : backups.map(backupFact)),
  ];
}

export function Overview() {
  if (picture.value === null || summary.value === null) return null;
  return (
    <section class="overview">
      <h2>{TEXT.overview.title}</h2>
      {isRunning.value && <p class="banner">{TEXT.overview.running(release.value.name)}</p>}
      <ul>
        {factsOf(picture.value, summary.value).map(({ text, isRisk }) => (
          <li key={text} class={isRisk ? "risk" : ""}>
            {text}
          </li>
        ))}
      </ul>
    </section>
  );
}
