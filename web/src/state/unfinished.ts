// The answers that are missing or wrong. While there are any, the result is a draft.
import { computed } from "@preact/signals";
import type { Finding } from "../engine/types.ts";
import { TEXT } from "../text.ts";
import { chart } from "./chart.ts";
import { THROWN } from "./chart-findings.ts";
import { data, dataBytes, dataText, source } from "./data.ts";
import { origin } from "./draft.ts";
import { isPreparingEdits } from "./edits.ts";
import { has, isFilled } from "./features.ts";
import { dotted, isWithin, valueAt } from "./json.ts";
import { openDoubts } from "./lint.ts";
import { misplacedKeys, MOVE_BUTTON } from "./misplaced.ts";
import { INCOMPLETE, isIncomplete, missingValues } from "./omitted.ts";
import { namedChartState } from "./package.ts";
import { allValues, capacity, checkedDraft, errors, findings, isOutdated } from "./results.ts";
import { samples } from "./samples.ts";

const { backup, clients, switches } = TEXT.start;
const { unfinished: TEXTS } = TEXT;

export const SCRAPER_NAMESPACE = "/metrics/exporter/scrapers/0/namespaceSelector/matchLabels/kubernetes.io~1metadata.name";

/**
 * The titles of the fields that answers of the quick start need, by path. Emptying one leaves an empty text in the values. Without the
 * setting they would mean something else, such as no TLS.
 */
export const REQUIRED: Readonly<Record<string, string>> = {
  "/backup/scheduled/s3/bucket": backup.settings.bucket,
  "/backup/scheduled/remote/options/account": backup.settings.account,
  "/backup/scheduled/remote/options/host": backup.settings.host,
  "/ingress/hosts/0/host": clients.hostName,
  "/ingress/tls/0/secretName": clients.certificate,
  "/tls/client/issuer/name": switches.clientTls.issuer,
  "/tls/client/secretName": switches.clientTls.secret,
  "/tls/node/issuer/name": switches.nodeTls.issuer,
  "/tls/node/secretName": switches.nodeTls.secret,
  [SCRAPER_NAMESPACE]: switches.monitoring.namespace,
};

/** The IDs of the quick start's inputs that are no settings. */
export const INPUTS = { amount: "data-amount", name: "data-name", backups: "question/backup", password: "question/auth" };

/** Something to do, and where: at a setting, at one of those inputs, in a dialog, or at the button with an ID. */
export type Task = { text: string } & ({ path: string; finding?: Finding; doubt?: string } | { input: string } | { dialog: "secrets" | "import" } | { button: string });

/** Says why the release is too small for the user's data. Null if it isn't. */
export const shortage = computed(() => {
  const limit = capacity.value;
  if (limit === null || isOutdated.value || isPreparingEdits.value || dataBytes.value <= limit.warningBytes) return null;
  return TEXTS.tooSmall(dataText.value, dotted(limit.setting), limit.text);
});

function dataTasks(): Task[] {
  const from = source.value;
  const hasStore = has(allValues.value, "scheduled-s3", "scheduled-remote") || isFilled(allValues.value, "/backup/scheduled/volume/existingClaim");
  // The sender of a link has chosen the sizes.
  const isSized = origin.value.kind === "link" && isFilled(allValues.value, "/storage/size");
  return [
    dataBytes.value === 0 && ((from !== null && !isSized) || data.value.amount.trim() !== "") && { text: TEXTS.amount, input: INPUTS.amount },
    shortage.value !== null && { text: shortage.value, input: INPUTS.amount },
    from?.name === "" && { text: TEXTS.empty(TEXT.start.source[from.kind].name), input: INPUTS.name },
    from?.kind === "store" && !hasStore && { text: TEXTS.store, input: INPUTS.backups },
  ].filter((task) => task !== false);
}

/** Whether an error is about a way from outside into a database without a password. The exporter and backups have the same code. */
const isOpenEntrance = ({ code, path }: Finding): boolean => code === "open-access" && !["/metrics", "/backup"].some((top) => isWithin(path, top));

export const hasOpenEntrance = computed(() => errors.value.some(isOpenEntrance));

const titleOf = (path: string): string => REQUIRED[path] ?? dotted(path);

function taskFor(finding: Finding): Task {
  const { path, code, message, inChart, line } = finding;
  const object = /^[A-Z]\w+ [\w.-]+(?=: )/.exec(message)?.[0];
  const place = titleOf(path) || (inChart ?? object ?? "");
  if (isOpenEntrance(finding)) return { text: TEXTS.password(place), input: INPUTS.password };
  return { text: code === THROWN ? TEXTS.thrown(message) : TEXTS.wrong(place, line ?? null), path, finding };
}

/** The warnings that must be corrected. Those that can be wrong are doubts. */
export const refusals = computed(() => findings.value.filter(({ blocker, severity }) => blocker === "certain" && severity === "warning"));

/** A value that a link has left out is asked for once, also if its default is a sample. */
export const openSamples = computed(() => samples.value.filter((path) => !missingValues.value.includes(path)));

export const tasks = computed<readonly Task[]>(() => {
  const empty = Object.keys(REQUIRED).filter((path) => valueAt(allValues.value, path) === "");
  const wrong = [...errors.value, ...refusals.value].filter(({ path }) => !empty.includes(path));
  // Until the engine has read the values, all of them seem missing.
  const missing = missingValues.value.filter((path) => checkedDraft.value !== null && !wrong.some((finding) => finding.path === path));
  const isOtherChart = chart.value !== null && namedChartState.value === "other";
  return [
    ...(isOtherChart ? [{ text: TEXTS.otherChart, dialog: "import" as const }] : []),
    ...(isIncomplete.value ? [{ text: TEXTS.incomplete, path: "", doubt: INCOMPLETE }] : []),
    ...(misplacedKeys.value.length > 0 ? [{ text: TEXTS.misplaced, button: MOVE_BUTTON }] : []),
    ...missing.map((path) => ({ text: TEXTS.omitted(titleOf(path), origin.value.kind === "link"), dialog: "secrets" as const })),
    ...empty.map((path) => ({ text: TEXTS.empty(titleOf(path)), path })),
    ...wrong.map(taskFor),
    ...dataTasks(),
    ...openSamples.value.map((path) => ({ text: TEXTS.sample(titleOf(path)), path })),
    ...openDoubts.value.map(({ id, question, path }) => ({ text: question, path, doubt: id })),
  ];
});

export const isUnfinished = computed(() => tasks.value.length > 0 || isOutdated.value);
