// The engine's requests and answers. Generated from crates/wasm/src/api by `cargo xtask codegen`.

export type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

/** The data that the page has before the engine runs. */
export interface About {
  /** The version of rqchart. */
  version: string;
  /** The chart's name, which starts the paths in archives. */
  chart: string;
  /** The chart's file name as a package. */
  archive: string;
  /** The chart's default version of rqlite. */
  rqlite: string;
  /** The JSON Schema of values, with `x-rqchart` annotations. */
  schema: Json;
  /** The defaults of all settings, without null and empty lists. */
  defaults: Json;
  /** The groups of settings (`x-rqchart.group`), in the order of the form. */
  groups: Group[];
  /** All features that a release can have. */
  features: Feature[];
  /** The disks for backups may be too small for the volumes by this factor without a warning. */
  backupTolerance: number;
  /** The chart's examples. */
  examples: Example[];
  /** The causes of findings, by code. */
  because: Record<string, string>;
  /** The preview of the new cluster that the page begins with. */
  preview: Preview;
}

/** Where clients run, and how they reach the release from there. */
export type Access = "ingress" | "loadBalancer" | "cluster" | "portForward";

/** What can happen in a scenario. */
export type Action = "kill" | "restart" | "crash" | "freeze" | "cutOff" | "powerCut" | "loseDisk" | "drain" | "restore" | "scale" | "upgrade" | "slowDns" | "quiet" | "recover";

/** A number or percentage of pods. */
export type Amount = number | string;

/** The texts that connect an application in the release's namespace. */
export interface Application {
  /** The address of the Service for clients. */
  address: string;
  /** The field `env` of its container, as YAML. */
  env: string;
  /** Whether that reads keys of the Secret with the users. */
  readsUsers: boolean;
  /** The command that writes the CA into the file `ca.crt`. `None` without TLS. */
  fetchCa: string | null;
}

/** A link, and a scenario to add to it. */
export interface AttachRequest {
  link: string;
  /** The scenario, as YAML. */
  text: string;
}

/** A place for backups. */
export interface Backup {
  /** The name of the bucket, folder or PVC. */
  place: string;
  /** When a job makes backups, in cron's syntax; null if rqlited makes them whenever data has changed. */
  schedule: string | null;
  /** The same in words, with the time zone. */
  when: string;
  /** Whether none are made, because the release is paused or the schedule is suspended. */
  isPaused: boolean;
  /** Whether they are encrypted. */
  isEncrypted: boolean;
}

/** How sure a rule is that Kubernetes refuses an object, or that a pod doesn't start. */
export type Blocker = "certain" | "probable";

/** A disruption budget, with Kubernetes' field names. */
export interface Budget {
  /** How many pods may be unavailable. */
  maxUnavailable?: Amount | null;
  /** How many pods must stay available. */
  minAvailable?: Amount | null;
  /** Whether pods that aren't Ready may be evicted in any case. */
  unhealthyPodEvictionPolicy: EvictionPolicy;
}

/** How large the database of a release may grow. */
export interface Capacity {
  /** The largest database, in bytes. */
  bytes: number;
  /** The same as a text, such as `1.4 GB`. */
  text: string;
  /** The size of a database above which `rqchart status` warns. */
  warningBytes: number;
  /** JSON pointer to the setting that limits it. */
  setting: string;
  /** The size of a voter's volume, such as `10Gi`. */
  volume: string;
  /** The largest database that this volume alone allows. */
  volumeBytes: number;
  /** What this volume holds. */
  parts: VolumePart[];
}

/** A value that differs between two versions of a chart, although the user's values are the same. */
export interface ChangedDefault {
  /** JSON pointer to the value. */
  path: string;
  /** Null if it is new. */
  from: Json;
  /** Null if it was removed. */
  to: Json;
  /** Whether it looks like a secret, or contains one. */
  isSecret: boolean;
}

/** A setting with another value than before. */
export interface ChangedSetting {
  /** JSON pointer to the setting. */
  setting: string;
  /** The old value, or its default. Null if it has neither. Secrets are hidden. */
  from: string | null;
  /** The same for the new value. */
  to: string | null;
}

/** A change of a release's chart. If both sides have the same name and version, the content differs. */
export interface ChartChange {
  /** The old chart, such as `shop 1.0.0` or `the built-in chart`. `None` if the release is new, or if its chart isn't known. */
  from: string | null;
  /** The new chart. */
  to: string;
}

/** All that gives a value which the user doesn't set. Exported sites and browsers store this for earlier versions. */
export interface ChartDefaults {
  /** The chart's `values.yaml`. */
  values: Json;
  /** The defaults in its `custom.schema.json`, as a schema. Absent if they weren't stored: they then count as unchanged. */
  schema?: Json;
  /** Its version of rqlite. Absent if it wasn't stored. */
  rqlite?: string | null;
}

/** Text to copy. */
export interface Command {
  tool: Tool;
  title: string;
  text: string;
}

/** The commands that install a release. */
export interface Commands {
  /** The command that renders the manifests. */
  render: string;
  /** The arguments of that command, as `rqchart plan` writes them into its steps. */
  arguments: string;
  /** The command that installs or changes the release in a cluster. */
  apply: string;
  /** The command that prints the steps for a change of the running release. */
  plan: string;
  /** The folder of a repository that Argo CD or Flux reads. */
  folder: string;
  commands: Command[];
}

/** The text of a values file without its secrets. */
export interface Concealed {
  /** The text, with the comments that have no secret. */
  text: string;
  /** The same as JSON. */
  values: Json;
  /** The secrets that were removed, as JSON pointers. In a list, later entries have moved up. */
  omitted: string[];
}

/** The kind of a consequence. Its name is stable. */
export type ConsequenceKind = "first-install" | "rolling-restart" | "write-pause" | "partition-holds" | "scale-out" | "scale-in" | "readers-gone" | "version-change" | "scripts-change" | "retention-keeps" | "volume-left" | "objects-removed" | "restart-by-hand" | "update-stopped" | "immutable-field" | "selector-change" | "volume-expansion" | "volume-attributes" | "volume-change" | "disks-start-empty" | "claims-deleted" | "retention-deletes" | "scale-in-with-restart" | "members-stay" | "role-change" | "recovery" | "major-upgrade" | "no-way-back" | "downgrade" | "unknown-version" | "scale-with-upgrade" | "join-with-change" | "node-tls-change" | "ca-change" | "client-tls-change" | "auth-change" | "object-replaced" | "service-gone" | "port-change" | "autoscaler-takes-over" | "unknown-cluster" | "scale-in-loses-quorum" | "upgrade-skips" | "unsupported-version" | "downgrade-impossible" | "becomes-ephemeral" | "data-lost" | "recovery-while-stopped" | "addresses-change" | "data-left-behind" | "cluster-removed" | "volume-replaced" | "still-used" | "user-change" | "unsupported-change" | "unrendered-change" | "contents-deleted" | "rows-diverge" | "extension-added" | "backup-overwritten" | "cdc-permission" | "unknown-effect" | "new-warning" | "new-error" | "fewer-backups" | "protection-removed" | "exposed" | "restart-needed" | "digest-unchanged" | "pods-not-ready" | "no-quorum" | "claims-differ" | "storage-class-unfit" | "partition-left" | "other-manager" | "backup-store" | "access-change" | "resized-while-paused" | "backup-key" | "init-sql-ignored" | "password-change" | "changed-while-paused" | "needs-running-pods" | "no-backup" | "claims-reused" | "unknown-claims" | "stricter-placement" | "older-scripts" | "hook-runs" | "job-runs" | "object-kept" | "unknown-strategy" | "only-labelled" | "claim-abandoned" | "config-not-reloaded" | "rollout-shares-claim" | "scales-to-one" | "new-route" | "volume-pruned" | "application-removed" | "resource-pruned" | "generated-secret" | "secret-looks-generated" | "locked-out" | "mutual-node-tls" | "secrets-needed" | "users-removed" | "client-tls-removed" | "node-tls-removed" | "network-policy-removed" | "scheduled-backups-removed" | "automatic-backups-removed" | "backup-encryption-removed" | "open-to-outside" | "application-replaced";

/** What an imported text contains. */
export type Conversion = {
  content: "objects";
} | {
  content: "values";
  /** Null if the text can't be parsed. */
  values: Json;
  /** Their conversion, if they are valid for the official chart, too. */
  converted: Converted | null;
} | {
  content: "official";
  converted: Converted;
} | {
  content: "invalid";
  errors: Finding[];
};

/** Text that the user imports. */
export interface ConvertRequest {
  text: string;
  /** The name of the new release. */
  release: string;
  /** Random passwords for the users of the pods. */
  passwords: string[];
  /** Whether the database keeps the image of its chart. The notes then list `image` as not carried over. */
  keepsImage?: boolean;
}

/** Values that were converted from those of the official chart. */
export interface Converted {
  /** The text of values.yaml. It has no passwords. */
  text: string;
  /** The same as JSON. */
  values: Json;
  /** The namespace of the old release, if the text names it. */
  namespace: string | null;
  /** The manifests of the Secrets that the values name, with the passwords and keys of the old values. */
  secrets: string;
  secretNames: string[];
}

/** What the user probably meant at a finding's path. */
export type Correction = {
  key: string;
} | {
  value: Json;
} | {
  move: string;
};

/** Two versions of a chart, and the user's values. */
export interface DefaultsRequest {
  /** The defaults of the version that the values were made for. */
  from: ChartDefaults;
  /** The id of a loaded chart. Null for the built-in one. */
  to?: string | null;
  values: Json;
}

/** Values that were derived from the objects of a cluster. */
export interface Derived {
  /** The text of values.yaml. */
  text: string;
  /** The same as JSON. */
  values: Json;
  /** Whether the objects are from this chart. */
  own: boolean;
  /** The release that they are for. A cluster of another chart is moved to a new one. */
  name: string;
  namespace: string;
  /** Whether the values lack something, which their comments list. */
  partial: boolean;
}

/** Two texts of values, for one release. */
export interface DiffRequest {
  release: ReleaseTarget;
  from: string;
  to: string;
}

/** The differences between two sets of values. */
export interface Difference {
  /** Every object of both sides: the new ones in their order, then the removed ones. */
  documents: DocumentDifference[];
  /** Every changed setting. The one with the strongest effect comes first. */
  effects: SettingEffect[];
}

/** How an object differs between the two sides. */
export type DocumentChange = "added" | "removed" | "changed" | "same";

/** An object of one or both sides. */
export interface DocumentDifference {
  /** The template that renders it, such as `templates/statefulset.yaml`. */
  template: string;
  /** The object's kind. */
  kind: string;
  /** The object's name. */
  name: string;
  /** Whether the object is added, removed or changed. */
  change: DocumentChange;
  /** What the change does to a running cluster. */
  effect: Effect;
  /** JSON pointers to the settings that change the object. */
  settings: string[];
  /** The changed lines, with a few lines around them. */
  hunks: Hunk[];
}

/** The settings behind each line of a document. */
export interface DocumentOrigins {
  /** The template that renders it, such as `templates/statefulset.yaml`. */
  template: string;
  /** The object's kind. */
  kind: string;
  /** The object's name. */
  name: string;
  /** For each line the indices of its settings in the list of all settings. The setting with the fewest lines comes first. */
  lines: number[][];
}

/** How manifests are tried without changing anything. */
export type DryRun = "apply" | "create" | "parse";

/** A setting to write into the text or to remove from it. */
export interface EditRequest {
  /** The release for the preview of the edited text. Absent if the text is a scenario. */
  release?: ReleaseTarget | null;
  text: string;
  /** JSON pointer to the setting. */
  path: string;
  /** The new value. Absent: remove the setting. */
  value?: Json;
  /** The old index or key, to move or rename an entry of the same list or map. Its text stays. */
  from?: string | null;
  /** Where the new value is written. It keeps its spelling and its comments, and so its findings. */
  source?: ValueSource | null;
}

/** The edited text, and its preview, which the page needs next. */
export interface Edited {
  text: string;
  preview: Preview | null;
}

/** The effect of changing a setting in a running cluster. */
export type Effect = "none" | "roll" | "immutable" | "data";

/** The expected state of the cluster at the end of a scenario. Lost rows and a split brain are never expected. */
export type Ends = "serving" | "waiting" | "either";

/** An object through which clients outside of Kubernetes connect. */
export interface Entrance {
  kind: string;
  name: string;
  leadsToDatabase: boolean;
}

/** A file of an archive. */
export interface Entry {
  path: string;
  text: string;
}

/** Something that happened. */
export interface Event {
  /** The time since the scenario began, in milliseconds. */
  at: number;
  /** The pod that it happened to; null if it concerns several pods. */
  pod: string | null;
  /** Whether it is a step of the scenario, and not a consequence of one. */
  step: boolean;
  /** What happened. */
  text: string;
}

/** When pods that aren't Ready can be evicted. */
export type EvictionPolicy = "IfHealthyBudget" | "AlwaysAllow";

/** An example of a values file. */
export interface Example {
  name: string;
  /** Its purpose, in one line. */
  about: string;
  text: string;
  /** The values in that text. */
  values: Json;
}

/** Something that a release has or lacks, and that can interact with other features. */
export interface Feature {
  /** The id, such as `init-sql`. */
  name: string;
  /** Its settings, as JSON pointers. The most important one is first. */
  settings: string[];
  /**
   * Values have the feature if they have one of these: a pointer to a value that isn't null, false, 0 or empty, or `POINTER=TEXT`.
   * Unlike a topology, these also tell it for values with errors.
   */
  signs: string[];
  /** Values lack the feature if they have one of these. */
  unless: string[];
  /** What must exist for it in the cluster or outside. Empty if nothing. */
  needs: string;
  /** Its name in the picture of a cluster. Empty if the picture shows it in another way, or not at all. */
  label: string;
  /** The feature without which its sample doesn't work. */
  buildsOn: string | null;
  /** The settings that turn it on: a JSON pointer, and a sample value as JSON. */
  sample: Record<string, string>;
}

/** One line of what a release gets. */
export interface FeatureLine {
  /** The id of the feature that it is about, or `capacity`. */
  feature: string;
  /** Whether the release has that feature. */
  isOn: boolean;
  /** One or two sentences, which need no knowledge of Raft or Kubernetes. */
  text: string;
  /** Whether production data shouldn't live with it. */
  isRisk: boolean;
  /** The setting that decides it, as a JSON pointer. */
  setting: string;
}

/** A field that changes. */
export interface FieldChange {
  /** The path of the field: `spec.template.spec.containers[rqlite].image`. */
  path: string;
  /** The old value; absent for new fields and for secrets. */
  from?: string | null;
  /** The new value; absent for removed fields and for secrets. */
  to?: string | null;
  /** Whether Kubernetes refuses the change. */
  refused: boolean;
}

/** One rendered document. */
export interface File {
  /** Its template, such as `templates/statefulset.yaml`, or its entry in extraObjects. */
  template: string;
  kind: string;
  name: string;
  /** Absent for cluster-scoped kinds. */
  namespace?: string | null;
  text: string;
}

/** One finding. */
export interface Finding {
  /** The stable code, such as `even-voters`. `About` explains it. */
  code: string;
  severity: Level;
  /** JSON pointer to the setting. Empty for the whole text or the release. */
  path: string;
  /** The mistake, in one sentence without a full stop. */
  message: string;
  /** How to correct it. */
  hint?: string | null;
  /** The correction that the hint proposes. */
  correction?: Correction | null;
  /** Set if the warning says that Kubernetes refuses an object, or that a pod starts in no cluster. */
  blocker?: Blocker | null;
  /** The built-in scenario that shows the problem. */
  scenario?: string | null;
  /** The file and line of the chart, if the mistake is there. */
  inChart?: string | null;
  /** The line in the text, from 1. */
  line?: number | null;
  /** The column in characters, from 1. */
  column?: number | null;
  /** The number of characters to mark, at least 1. */
  length?: number | null;
}

/** The order in which pods start. */
export type Formation = "ordered" | "parallel";

/** Free text that the user can choose for a link: a text, a list with texts, or the value of an unknown key. */
export interface FreeText {
  /** JSON pointer to the value. */
  path: string;
  /** The value without the secrets in it. */
  value: Json;
}

export interface Group {
  id: string;
  title: string;
}

/** A release that Helm has installed. */
export interface HelmRelease {
  /** Its name. */
  name: string;
  /** Its namespace. */
  namespace: string;
}

export interface HookLine {
  event: string;
  /** Such as `Job/migration`. */
  object: string;
}

/** A group of changed lines, with a few unchanged ones around them. */
export interface Hunk {
  /** The number of its first line in the old text, from 1. */
  fromLine: number;
  /** The number of its first line in the new text, from 1. */
  toLine: number;
  /** Its lines. */
  lines: Line[];
}

/** A release and the text of its values file. */
export interface Input {
  release: ReleaseTarget;
  /** The text of `values.yaml`. */
  text: string;
}

/** The manifests of a release. */
export interface InstallRequest {
  manifests: string;
  /** The name of the file with the manifests. */
  file: string;
  /** The objects of the release, if it runs already. What they use exists, so it is no requirement. */
  running?: string;
  /** The user that an application logs in as. */
  user?: string;
}

/** What to do before and after the manifests are applied. */
export interface Installation {
  /** What must exist before. */
  requirements: Requirement[];
  /** The command that reports missing objects. Null if there are none to check. */
  check: string | null;
  /** The commands that apply the file and wait until the cluster is ready. */
  apply: string;
  /** The commands that only wait. */
  wait: string;
  /** How to connect afterwards. */
  connect: Snippet[];
  /** The same for each way of access. */
  routes: Route[];
  /** The commands that try the scheduled backup. Null if there is none. */
  backupTest: string | null;
  /** How an application in the cluster connects. Null if there is no Service for clients. */
  application: Application | null;
  /** The hooks of an install, in the order in which they run. Those of other events follow. */
  hooks: HookLine[];
}

/** The comments around a key. Each line begins with its `#`. */
export interface KeyComments {
  /** JSON pointer to the key. */
  path: string;
  /** Its line, from 0. */
  line: number;
  /** The lines directly above it, unless they are indented more than the key. */
  above: string[];
  /** The comment at the end of its line, or empty text. */
  beside: string;
}

export type Level = "warning" | "error";

/** A line of a hunk. */
export interface Line {
  /** Which text has the line. */
  tag: Tag;
  /** The text, without the line break. */
  text: string;
}

/** A link. */
export interface Link {
  link: string;
}

/** What `rqchart lint` adds to a preview. */
export interface Linted {
  /** Such as those about single faults, and about a chart's files. */
  findings: Finding[];
  /** The chart's notes. */
  notes: string | null;
  entrances: Entrance[];
  /** Those of the application. */
  workloads: Workload[];
}

/** The package of a chart. */
export interface LoadRequest {
  /** Its bytes, as base64. */
  archive: string;
}

/** A setting to find in a text. */
export interface LocateRequest {
  text: string;
  /** JSON pointer to the setting. */
  path: string;
}

/** What is wrong with each field of `Logins`. Null if it is right. */
export interface LoginMistakes {
  username: string | null;
  password: string | null;
  adminPassword: string | null;
}

/** The application's user, and an administrator. */
export interface Logins {
  username: string;
  password: string;
  /** The password of the user `admin`. */
  adminPassword: string;
}

/** A release's manifests. */
export interface Manifests {
  /** All documents in one text, as `rqchart template` prints them. */
  stream: string;
  /** `values.yaml`, one file for each template, and a `Kustomization` that lists them, as `rqchart template --output-dir` writes them. */
  files: Entry[];
}

/** The bytes that one setting needs. 0 if it needs none. */
export interface NeededSize {
  /** JSON pointer to the setting. */
  setting: string;
  /** For the database of the request, with room to grow. */
  forDatabase: number;
  /** For the largest database that the voters' volumes allow. */
  forVolume: number;
}

/** Top-level keys of a text, and the top-level key that they move below. */
export interface NestRequest {
  text: string;
  keys: string[];
  below: string;
}

/** An object that differs between the two states. */
export interface ObjectChange {
  /** The object's kind. */
  kind: string;
  /** The API group of a custom resource. */
  group?: string | null;
  /** The object's namespace, if it has one. */
  namespace?: string | null;
  /** The object's name. */
  name: string;
  /** What happens to the object. */
  change: ObjectFate;
  /** The fields that change. Empty for objects that are created or no longer rendered. */
  fields?: FieldChange[];
  /** For a StatefulSet: the pod at which an earlier update has stopped. */
  stoppedAt?: string | null;
}

/** What happens to an object. */
export type ObjectFate = "added" | "changed" | "replaced" | "removed";

/** An object in the cluster. A reference without a group equals one with a group, unless that makes it another kind than Kubernetes' own. */
export interface ObjectRef {
  /** Its kind: `StatefulSet`. */
  kind: string;
  /** The API group of a custom resource. */
  group?: string | null;
  /** Its namespace; absent for the namespace of kubectl's context, and for objects without one. */
  namespace?: string | null;
  /** Its name. */
  name: string;
}

/** A link, and the texts that the user can choose for it. */
export interface Offer {
  shared: Shared;
  texts: FreeText[];
}

/** A built-in scenario. */
export interface Offered {
  name: string;
  /** Its description, in one sentence. */
  about: string;
  /** The scenario, as YAML. */
  text: string;
}

/** A link to open. */
export interface OpenRequest {
  /** The link, or an address that ends with `#` and the link. */
  link: string;
}

/** The content of a link. */
export interface Opened {
  release: ReleaseTarget;
  /** Its values, as the text of `values.yaml`. */
  text: string;
  /** The same as JSON. */
  values: Json;
  /** The values that the link leaves out, as JSON pointers. */
  omitted: string[];
  /** Whether the release runs already. */
  running: boolean;
}

/** The settings behind each line of a release. */
export interface Origins {
  /** JSON pointers to the settings that any line depends on. */
  settings: string[];
  /** The documents, in the order in which they are rendered. */
  documents: DocumentOrigins[];
}

/** A chart of the user's own. All of its texts are a stranger's input. */
export interface OwnChart {
  /** `NAME@VERSION`, by which releases name it. */
  id: string;
  name: string;
  version: string;
  /** From its `Chart.yaml`, or empty text. */
  description: string;
  /** Its `README.md`, or empty text. */
  readme: string;
  /** Its default version of rqlite. */
  rqlite: string;
  /** The JSON Schema of its own values, without references. Null if it has none. */
  schema: Json;
  /** Its `values.yaml`. */
  values: Json;
  /** The text of that file, for the examples in its comments. */
  text: string;
  /** The comments in that file. */
  comments: KeyComments[];
  /** What to keep for a comparison with a later version. */
  defaults: ChartDefaults;
}

/** The text of values. */
export interface PackRequest {
  /** The text of `values.yaml`. */
  text: string;
  /** The id of a loaded chart, which keeps its own values. */
  chart?: string | null;
}

/** What a drawing of a cluster shows. */
export interface Picture {
  /** The StatefulSets: the voters', then the reader pool if there is one. */
  sets: Set[];
  /** All Services, including the headless ones. */
  services: Service[];
  /** The disruption budget of the voters' set, or null. */
  budget: Budget | null;
  /** How strongly the pods of the voters' set keep apart. */
  spread: Separation;
  /** Whether clients must use TLS. */
  tls: boolean;
  /** Whether clients need a user and password. */
  users: boolean;
  /** Where backups go: rqlited's own, then those of the scheduled job. */
  backups: Backup[];
  /** Whether no pod runs. Everything else shows the cluster as it is when they run again. */
  isPaused: boolean;
}

/** The consequences of a change, and the steps that apply it. */
export interface Plan {
  /** The most severe verdict of the consequences. */
  verdict: PlanVerdict;
  /** The consequences, the most severe ones first. Lost protection comes before others with its verdict. */
  consequences: PlanConsequence[];
  /** The objects that differ, in the order of the new manifests. Objects that are no longer rendered come last. */
  objects: ObjectChange[];
  /** The pods that restart, in order. */
  restarts: Restart[];
  /** What to do, in an order in which no data is lost. Empty if nothing differs. */
  steps: PlanStep[];
  /** The charts, if they differ. A plan compares manifests, so only the caller can fill this in. */
  chart?: ChartChange | null;
}

/**
 * One action of a step. Each says when it has succeeded; the next one must not start before that.
 * 
 * A step is idempotent: its actions can be run again from the first one, after any of them has failed or was interrupted.
 */
export type PlanAction = {
  action: "confirm";
} | {
  action: "stop";
} | {
  action: "check";
  /** What must hold. */
  condition: PlanCondition;
} | {
  action: "wait";
  /** What must hold. */
  condition: PlanCondition;
} | {
  action: "apply";
  /** The manifests. */
  manifests: PlanManifests;
  /** The Helm release to upgrade, if Helm owns the objects. */
  helm?: HelmRelease | null;
  /** The objects to leave out. No shell command can do that. */
  except?: ObjectRef[];
} | {
  action: "scale";
  /** The StatefulSet. */
  set: ObjectRef;
  /** The new number. */
  replicas: number;
} | {
  action: "set-image";
  /** The StatefulSet. */
  set: ObjectRef;
  /** The name of the container. */
  container: string;
  /** The new image. */
  image: string;
} | {
  action: "patch";
  /** The objects. */
  objects: ObjectRef[];
  /** A JSON merge patch. */
  patch: Json;
} | {
  action: "patch-claims";
  /** The pods. */
  pods: PlanPods;
  /** The name of the claim template. */
  claim: string;
  /** A JSON merge patch. */
  patch: Json;
} | {
  action: "forget-replicas";
  /** The StatefulSet, or a workload of the application. */
  set: ObjectRef;
} | {
  action: "delete";
  /** The objects. */
  objects: ObjectRef[];
} | {
  action: "delete-claims";
  /** The claims. */
  claims: ObjectRef[];
} | {
  action: "orphan-pods";
  /** The StatefulSet. */
  set: ObjectRef;
} | {
  action: "replace-pod";
  /** The pod. */
  pod: ObjectRef;
} | {
  action: "replace-pods";
  /** The pods. */
  pods: PlanPods;
  /** Whether the lowest ordinal comes first, and not the highest. */
  upwards: boolean;
  /** The claim template whose claim is deleted with each pod. */
  claim?: string | null;
  /** The ordinals of the pods that stay, because their claims need no change. */
  except?: number[];
} | {
  action: "remove-members";
  /** The cluster. */
  cluster: PlanEndpoint;
  /** The names of the members' pods. */
  members: string[];
} | {
  action: "back-up";
  /** The cluster. */
  cluster: PlanEndpoint;
  /** Whether clients may be writing. Then each row count may lie between those before and after the download. */
  allowsWrites: boolean;
  /** Whether the release's Services are closed until a later action has loaded this backup, unless Helm owns them. */
  closesServices?: boolean;
} | {
  action: "load";
  /** The cluster. */
  cluster: PlanEndpoint;
  /** The StatefulSet that was backed up. */
  backup: ObjectRef;
  /** Whether the cluster has one node. */
  isSingleNode: boolean;
} | {
  action: "run-hook";
  /** The event: `pre-upgrade`. */
  event: string;
  /** The object. */
  hook: ObjectRef;
} | {
  action: "clean-up-hooks";
  /** The event. */
  event: string;
} | {
  action: "start-temporary";
  /** The Deployment that is replaced. */
  deployment: ObjectRef;
  /** The copy. */
  temporary: ObjectRef;
};

/** Something that holds in the cluster, or of a backup. */
export type PlanCondition = {
  is: "accepted";
  /** The manifests. */
  manifests: PlanManifests;
  /** The kind of dry run. */
  dryRun: DryRun;
} | {
  is: "exported";
  /** The release. */
  release: HelmRelease;
} | {
  is: "storage-class";
  /** The name of the StorageClass. */
  name: string;
} | {
  is: "field";
  /** The object. */
  object: ObjectRef;
  /** The field, as a JSONPath: `.status.replicas`. */
  path: string;
  /** The value, as text. */
  value: string;
} | {
  is: "pods-ready";
  /** The pods. */
  pods: ObjectRef[];
} | {
  is: "set-ready";
  /** The pods. */
  pods: PlanPods;
} | {
  is: "rolled-out";
  /** The StatefulSet. */
  set: ObjectRef;
} | {
  is: "stable";
  /** The pod. */
  pod: ObjectRef;
} | {
  is: "answers";
  /** The cluster. */
  cluster: PlanEndpoint;
  /** The Service. */
  service: ObjectRef;
} | {
  is: "no-newer-rows";
  /** The cluster. */
  cluster: PlanEndpoint;
  /** The StatefulSet that was backed up. */
  backup: ObjectRef;
} | {
  is: "data-fits";
  /** The StatefulSet that was backed up. */
  backup: ObjectRef;
  /** The largest backup that fits. */
  bytes: number;
} | {
  is: "workloads-ready";
  /** The workloads. */
  workloads: ObjectRef[];
};

/** One consequence of a change. */
export interface PlanConsequence {
  /** The stable id of its kind. */
  id: ConsequenceKind;
  /** How severe it is. */
  verdict: PlanVerdict;
  /** The object that it concerns, such as `StatefulSet/rqdb`; absent if it concerns the whole release. */
  object?: string | null;
  /** What happens, and why. */
  message: string;
}

/** How to reach an rqlite cluster. */
export interface PlanEndpoint {
  /** The StatefulSet of the voters. */
  set: ObjectRef;
  /** The name of a pod that is running. */
  pod: string;
  /** The name of the container that runs rqlited. */
  container: string;
  /** Whether the container has the scripts, certificates and users of this chart. */
  hasScripts: boolean;
  /** Whether clients use HTTPS. */
  tls: boolean;
  /** Whether clients must log in. */
  authenticates: boolean;
}

/** The manifests of one state. */
export interface PlanManifests {
  /** Whether they are those of the old state, and not of the new one. */
  isOld: boolean;
  /** Settings that get other values, each as for `--set`. */
  settings?: string[];
}

/** The first pods of a StatefulSet. */
export interface PlanPods {
  /** The StatefulSet. */
  set: ObjectRef;
  /** How many; absent for all that it has when the action runs. */
  count?: number | null;
}

/** The manifests before and after a change. */
export interface PlanRequest {
  old: string;
  new: string;
  /** The arguments with which `rqchart template` renders the new manifests. */
  arguments: string;
  /** The values of both sides, for the warnings that the change brings. */
  values?: DiffRequest | null;
}

/** One step of a plan. */
export interface PlanStep {
  /** What to do, and why. */
  text: string;
  /** The actions as shell commands, in order. Empty if the step can't be done with a command. */
  commands: string[];
  /** What the step does, in order. Empty for a reminder at the end. */
  actions: PlanAction[];
}

/** What happens when the new manifests are applied unchanged. */
export type PlanVerdict = "safe" | "needs-steps" | "dangerous";

/** A plan for a change. */
export interface Planned {
  plan: Plan;
  /** The plan as Markdown, for a pull request. */
  markdown: string;
  /** The steps as one shell script. */
  script: string;
  /** How many of the first consequences are about lost protection. */
  lost: number;
  /** The warnings that only the new values have, unless they are among the consequences. */
  warnings: Finding[];
  /** Whether `rqchart apply` can make the change: the release keeps its name, and no other tool manages it. */
  canApply: boolean;
  /** The other tool that manages the release, if the old objects have its marks. */
  manager: Tool | null;
  /** The settings that differ between the values of the request. */
  settings: ChangedSetting[];
}

/** A scenario to play. */
export interface PlayRequest {
  simulator: Json;
  /** The scenario, as JSON or YAML. */
  text: string;
  seed: number;
}

/** The result of a scenario. */
export interface Played {
  /** The mistakes in the scenario. */
  findings: Finding[];
  /** The parsed scenario. Null if it has errors. */
  scenario: Scenario | null;
  /** Null if the scenario has errors. */
  trace: Trace | null;
  /** Null if the scenario has errors. */
  score: Score | null;
}

/** A pod. */
export interface Pod {
  /** The pod's name. */
  name: string;
  /** The pod's number in its StatefulSet. */
  ordinal: number;
  /** The pod's role in the cluster. */
  role: PodRole;
  /** Whether the pod is a seed: seeds start a new cluster together, and joining pods contact them. */
  seed: boolean;
  /** Whether the pod can start a new cluster: the first seed does, after all seeds have notified it. */
  mayFound: boolean;
  /** The node on which the pod is drawn. */
  node: string;
  /** The zone in which the pod is drawn. */
  zone: string;
  /** The pod's volumes, the database's first. */
  volumes: Volume[];
}

/** The role of a pod in the cluster. */
export type PodRole = "voter" | "nonVoter" | "reader";

/** A pod at the end of a simulation. */
export interface PodState {
  /** The pod's name. */
  name: string;
  /** Whether the pod is Ready. */
  ready: boolean;
  /** Whether the pod answers requests. */
  answers: boolean;
  /** The leader that the pod follows, or its own name. */
  leader: string | null;
  /** The voters, as far as the pod knows. */
  voters: string[];
  /** The members without a vote, as far as the pod knows. */
  nonVoters: string[];
  /** How many acknowledged rows the pod lacks. */
  lacks: number;
}

/** A port of a Service. */
export interface Port {
  /** The port's name. */
  name: string;
  /** The port's number. */
  port: number;
}

/** The result for a release and a text of values. */
export interface Preview {
  /** All findings, in the order of the text. Findings without a position come last. */
  findings: Finding[];
  /** The values as JSON. Null if the text can't be parsed. */
  values: Json;
  /** The manifests, in the order in which they are applied. Empty if there are errors. */
  files: File[];
  /** The cluster to draw. Null if the values are invalid. */
  topology: Picture | null;
  /** The cluster in words and numbers. */
  summary: Summary | null;
  /** What the release gets from each of its features. Empty if the values are invalid. */
  features: FeatureLine[];
  /** How large the database may grow. Null if the values are invalid. */
  capacity: Capacity | null;
}

/** The release that the values are for, before it is checked: a `Target` as JSON. */
export interface ReleaseTarget {
  /** Its name, and the prefix of its objects. */
  name: string;
  /** The namespace of its objects. */
  namespace: string;
  /** The cluster's version of Kubernetes, such as `1.34`. */
  kubeVersion?: string | null;
  /** API versions that the cluster offers, such as `gateway.networking.k8s.io/v1`. Empty: assume that all are available. */
  apiVersions?: string[];
  /** The id of a loaded chart. Absent: the built-in chart. */
  chart?: string;
}

/** An object or a bucket that must exist before the manifests are applied. */
export interface Requirement {
  /** The kind of the object, such as `Secret`, or `Bucket`. */
  kind: string;
  /** Its name. */
  name: string;
  /** What it is for. */
  purpose: string;
  /** The keys that a Secret or ConfigMap must have, as far as they are known. */
  keys: string[];
  /** A command that creates it, where one can. For a Secret it reads files with the names of its keys, or asks for each value. */
  command: string | null;
  /** Whether it is a Secret that the values ask rqchart to generate. `rqchart apply` then creates it. */
  isGenerated: boolean;
}

/** A pod that restarts. */
export interface Restart {
  /** The name of the pod. */
  pod: string;
  /** Whether the pod votes. */
  votes: boolean;
  /** The state of the quorum while the pod is down; absent if it is unknown who votes, or voters are down already. */
  standing?: Standing | null;
}

/** One way to reach a release. */
export interface Route {
  /** Which way it is. */
  access: Access;
  /** The address. `None` for a load balancer, which gets its address later. */
  address: string | null;
  /** Commands and programs that connect this way. */
  snippets: Snippet[];
}

/** A running release. */
export interface Running {
  /** The release that the objects belong to, or the one that was looked for. */
  name: string;
  namespace: string;
  /** The command that prints all of its objects. */
  command: string;
  /** What the objects may lack, if they aren't the whole output of that command. */
  unseen: string | null;
  /** The values that its objects stand for, if they have one rqlite cluster. */
  derived: Derived | null;
}

/** Objects that may be those of a running release. */
export interface RunningRequest {
  /** The output of `kubectl get`. Empty if there is none yet. */
  old: string;
  /** The new manifests. */
  new: string;
  /** The release to look for if `old` names none. */
  release: ReleaseTarget;
}

/** What happens to a cluster, and what is expected of it. */
export interface Scenario {
  /** The scenario's name. */
  name: string;
  /** What the scenario shows, in a sentence. */
  about?: string;
  /** Whether the scenario begins before the installation. Otherwise it begins when all pods are Ready. */
  fromNothing: boolean;
  /** What happens. Steps with the same time are done in this order. */
  steps: ScenarioStep[];
  /** The expected state at the end. */
  ends: Ends;
  /** The longest time without an acknowledged write that is allowed. */
  longestOutage?: string | null;
  /** Whether a majority of the voters must be Ready at all times. */
  keepsQuorum: boolean;
}

/** One thing that happens in a scenario. */
export interface ScenarioStep {
  /** The time since the scenario began. */
  at: string;
  /** What happens. */
  what: Action;
  /** The names of pods, StatefulSets, nodes or zones, or `leader`, `follower` or `other`. Without a name, it happens to all pods. */
  which?: string[];
  /** How long it lasts. Without a time, it lasts until a `restore`. */
  for?: string | null;
  /** The new number of pods, for `scale`. */
  replicas?: number | null;
}

/** A cluster, as `simulator` returns it. */
export interface ScenariosRequest {
  simulator: Json;
}

/** How a run has ended. */
export interface Score {
  verdict: Verdict;
  /** The longest time without writes, in milliseconds. The time until a first installation has finished doesn't count. */
  outage: number;
  /** Whether clients can write at the end. */
  writes: boolean;
  /** The event that ends a long outage. Null if the cluster ends it by itself, or never. */
  until: Until | null;
  /** What a person must do; `RELEASE` stands for the name and the namespace. Null if the cluster needs no help. */
  repair: string | null;
}

/** The results of a built-in scenario. */
export interface ScoreRow {
  name: string;
  score: Score;
  /** With the other numbers of replicas. Null if these are invalid, or don't have the scenario. */
  others: (Score | null)[];
}

/** Values, and the numbers of replicas to compare them with. */
export interface ScorecardRequest {
  input: Input;
  replicas: number[];
  seed: number;
}

/** Secrets to write as manifests. */
export interface SecretsRequest {
  namespace: string;
  /** The texts of each Secret, by its name and their keys. */
  secrets: Record<string, Record<string, string>>;
  /** The Secret with users. */
  users?: UsersRequest | null;
}

/** The pods behind a Service. */
export type Selects = "voters" | "readers" | "pod";

/** How strongly pods keep apart: the stronger of anti-affinity and topology spread constraints. */
export interface Separation {
  /** Over nodes. */
  host: Spread;
  /** Over zones. */
  zone: Spread;
}

/** A Service. */
export interface Service {
  /** The Service's name. A Service for a single pod has the pod's name. */
  name: string;
  /** The Service's type. */
  type: ServiceKind;
  /** The Service's ports. */
  ports: Port[];
  /** The pods behind the Service. */
  selects: Selects;
}

/** The type of a Service. */
export type ServiceKind = "ClusterIP" | "NodePort" | "LoadBalancer" | "Headless";

/** A StatefulSet. */
export interface Set {
  /** Which of the StatefulSets it is. */
  role: SetRole;
  /** The StatefulSet's name. */
  name: string;
  /** Whether pods start one after the other or all at once. */
  formation: Formation;
  /** The pods by ordinal. With an autoscaler these are the pods that always exist. */
  pods: Pod[];
  /** The disruption budget, or null. */
  budget: Budget | null;
  /** How strongly the pods keep apart. */
  spread: Separation;
}

/** One of the release's StatefulSets. */
export type SetRole = "voters" | "readers";

/** What a changed setting does to a running cluster. */
export interface SettingEffect {
  /** JSON pointer to the setting. */
  setting: string;
  /** The effect. */
  effect: Effect;
  /** The effect as a sentence. */
  sentence: string;
}

/** A release and its values, for a link. */
export interface ShareRequest {
  release: ReleaseTarget;
  /** The text of `values.yaml`. */
  text: string;
  /** Whether the release runs already. */
  running?: boolean;
  /** The free texts that the user has chosen for the link, as JSON pointers. */
  chosen?: string[];
  /** The values that an earlier link has left out, and that nobody has entered since. */
  missing?: string[];
}

/** A link, and the values that it doesn't contain. */
export interface Shared {
  /** The link. An address can contain it without escapes. */
  link: string;
  /** The values that were left out, as JSON pointers. */
  omitted: string[];
}

/** Values, and the database that they are for. */
export interface SizesRequest {
  /** Settings with a mistake count as their defaults. */
  values: Json;
  /** The present size of the database in bytes, or 0 if it is unknown. */
  database: number;
}

/** A text to copy: a command, or a short program. */
export interface Snippet {
  /** What it does, or its programming language. */
  title: string;
  /** The text. */
  text: string;
}

/** How strictly pods are kept apart. */
export type Spread = "none" | "soft" | "hard";

/** The state of a quorum. */
export interface Standing {
  /** The number of voters. */
  voters: number;
  /** How many of them are up. */
  up: number;
  /** How many must be up. */
  majority: number;
  /** Whether the cluster accepts writes. Without its leader, it does so after about two seconds. */
  writes: boolean;
}

/** The state of the cluster during some time. */
export interface State {
  /** When the state began, in milliseconds. */
  from: number;
  /** The leader. */
  leader: string | null;
  /** The leader's term; 0 without a leader. */
  term: number;
  /** Whether a majority of the members follows the leader. */
  quorum: boolean;
  /** Whether writes are acknowledged. */
  writes: boolean;
  /** Whether a Ready pod answers reads that need no leader. */
  reads: boolean;
  /** The pods that exist. */
  pods: string[];
  /** The pods that answer requests. */
  answering: string[];
  /** The pods that are Ready. */
  ready: string[];
}

/**
 * How many failures a cluster tolerates, and which resources it requests.
 * 
 * Amounts are Kubernetes quantities, and `null` if there are no requests. With an autoscaler, the lowest number of
 * readers counts. The amounts don't include changes by `patches`, nor the chart's jobs and Deployments.
 */
export interface Summary {
  /** The most important facts, one sentence each. */
  sentences: string[];
  /** The number of voters. */
  voters: number;
  /** How many voters must agree on a write. */
  quorum: number;
  /** How many voters may fail while the cluster still accepts writes. */
  mayLose: number;
  /** The number of pods without a vote in the StatefulSet of the voters. */
  nonVoters: number;
  /** The number of readers. */
  readers: number;
  /** The CPU that all pods request, in cores. */
  cpu: string | null;
  /** The memory that all pods request, in bytes. */
  memory: string | null;
  /** The size of all PersistentVolumes, in bytes, including the one for scheduled backups. */
  storage: string | null;
}

/** Which of two texts has a line. */
export type Tag = " " | "+" | "-";

export type Tool = "rqchart" | "kubectl" | "kustomize" | "argo" | "flux" | "helm";

/** The result of a simulation: what happened, and how it ended. */
export interface Trace {
  /** The scenario's name. */
  scenario: string;
  /** The seed of the random numbers. */
  seed: number;
  /** How the scenario ended. */
  verdict: Verdict;
  /** The reason for the verdict, unless it is held. */
  cause: string | null;
  /** How long it took until nothing happened any more, in milliseconds. */
  lasts: number;
  /** The longest time without an acknowledged write, in milliseconds. */
  longestOutage: number;
  /** How many rows were acknowledged. */
  acknowledged: number;
  /** How many acknowledged rows were lost. */
  lost: number;
  /** How many clusters were created. More than one is a split brain. */
  foundings: number;
  /** What happened, in order. */
  events: Event[];
  /** The state of the cluster before the first step. */
  before: State;
  /** The state of the cluster after each change. */
  states: State[];
  /** The pods at the end. */
  pods: PodState[];
  /** How many pods of a large cluster were not simulated. They have no vote. */
  leftOut: number;
  /** Whether the simulation stopped early because of too many events. How the scenario ends is unknown then. */
  cutShort: boolean;
  /** Failures that clients see although the cluster takes writes. They don't affect the verdict. */
  note: string | null;
}

/** The result for values that were tried. */
export interface Trial {
  findings: Finding[];
  /** Empty if there are errors. */
  files: File[];
}

/** Values to try. */
export interface TrialRequest {
  release: ReleaseTarget;
  text: string;
  /** Whether the slower checks of `rqchart lint` run, too. */
  lint: boolean;
}

/** An event without which writes wouldn't resume. The scenario chooses its time, and so the length of the outage. */
export type Until = "recovery" | "scaleUp" | "return";

/** The application's user, an administrator, and the users of the pods. */
export interface UsersRequest {
  /** The name of the Secret. */
  secret: string;
  logins: Logins;
  /** Random passwords for the users of the pods. */
  others: string[];
  /** The address of the Service for clients, for applications. */
  address?: string | null;
}

/** A value in a text. */
export interface ValueSource {
  /** A YAML mapping. Absent: the text that is edited. */
  text?: string | null;
  /** JSON pointer to the value. */
  path: string;
}

/** How a scenario ended, from the best to the worst. */
export type Verdict = "held" | "interrupted" | "degraded" | "stuck" | "led" | "lost" | "split";

/** A volume of a pod. */
export interface Volume {
  /** The name of the PersistentVolumeClaim, or that of the volume if it has no claim. */
  name: string;
  /** The size as a Kubernetes quantity; null if a claim from values has no valid size. */
  size: string | null;
  /** The StorageClass; null means the cluster's default, or that there is no claim. */
  storageClass: string | null;
  /** Whether the volume is deleted with its pod. */
  ephemeral: boolean;
}

export interface VolumePart {
  name: string;
  /** Its size, in copies of the database. */
  copies: number;
}

/** An object with pods. */
export interface Workload {
  kind: string;
  name: string;
  /** Null if it doesn't say, as a `CronJob` or beside an autoscaler. */
  replicas: number | null;
  /** That of its first container. */
  image: string;
}

/** The files for an archive. */
export interface ZipRequest {
  files: Entry[];
}

/** Each call with its request and its answer. */
export interface Calls {
  /** Loads a chart, so that releases can name it. */
  load: [request: LoadRequest, answer: OwnChart];
  /** Returns the defaults that differ between two versions of a chart. */
  defaults: [request: DefaultsRequest, answer: ChangedDefault[]];
  /** Returns the text of a file in base64. Null if it is no text. */
  decode: [request: string, answer: string | null];
  /** Returns the values in a text, as the only entry. Null if it has syntax errors. */
  parse: [request: string, answer: Json[]];
  /** Renders values: findings, manifests, picture. */
  preview: [request: Input, answer: Preview];
  /** Returns the sizes that a database needs. */
  sizes: [request: SizesRequest, answer: NeededSize[]];
  /** Returns the commands that install a release. */
  commands: [request: Input, answer: Commands];
  /** Changes one setting in a text, and renders the new text. */
  edit: [request: EditRequest, answer: Edited];
  /** Moves top-level keys below another one, as they are written. */
  nest: [request: NestRequest, answer: string];
  /** Returns the line of a setting in a text. Null if it is not there. */
  locate: [request: LocateRequest, answer: number | null];
  /** Returns the settings that write each line of the manifests. Null if the values are invalid. */
  origins: [request: Input, answer: Origins | null];
  /** Compares two texts of values. Null if one of them is invalid. */
  diff: [request: DiffRequest, answer: Difference | null];
  /** Returns a link that contains the release and its values, without secrets. */
  share: [request: ShareRequest, answer: Shared];
  /** Returns a link, and the texts that the user can choose for it. */
  offer: [request: ShareRequest, answer: Offer];
  /** Renders values that the page only tries. */
  trial: [request: TrialRequest, answer: Trial];
  /** Returns a text without its passwords. Null if it has syntax errors. */
  conceal: [request: Input, answer: Concealed | null];
  /** Reads a link. */
  open: [request: OpenRequest, answer: Opened];
  /** Returns the simulator for a cluster. Null if the values are invalid. */
  simulator: [request: Input, answer: Json];
  /** Returns the manifests as files to download. */
  manifests: [request: Input, answer: Manifests];
  /** Returns the built-in scenarios. */
  scenarios: [request: ScenariosRequest, answer: Offered[]];
  /** Plays a scenario. */
  play: [request: PlayRequest, answer: Played];
  /** Plays all built-in scenarios, also with two other numbers of replicas. */
  scorecard: [request: ScorecardRequest, answer: ScoreRow[]];
  /** Returns the findings that `rqchart lint` adds to a preview, and the notes. */
  lint: [request: Input, answer: Linted];
  /** Adds a scenario to a link. */
  attach: [request: AttachRequest, answer: Link];
  /** Returns the scenario of a link, or null. */
  attached: [request: Link, answer: string | null];
  /** Plans the change from old to new manifests. */
  plan: [request: PlanRequest, answer: Planned];
  /** Returns the running release that the output of `kubectl get` belongs to. */
  running: [request: RunningRequest, answer: Running];
  /** Finds out what an imported text contains, and converts values of the official chart. */
  convert: [request: ConvertRequest, answer: Conversion];
  /** Returns what to do before and after manifests are applied. */
  installation: [request: InstallRequest, answer: Installation];
  /** Checks a name and its passwords. */
  logins: [request: Logins, answer: LoginMistakes];
  /** Returns the manifests of Secrets. */
  secrets: [request: SecretsRequest, answer: string];
  /** Packs the chart with these values. */
  pack: [request: PackRequest, answer: Uint8Array<ArrayBuffer>];
  /** Packs files as a zip archive. */
  zip: [request: ZipRequest, answer: Uint8Array<ArrayBuffer>];
}
