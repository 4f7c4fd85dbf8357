// The questions of the quick start. Each answer is a few settings, so the form and values.yaml always show the same.
//
// An answer is given only if all that its text says is true. The engine says which settings turn a feature on.
import type { Json, ReleaseTarget } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { isForLaptop } from "../state/access.ts";
import { isNewCluster } from "../state/data.ts";
import { has, isFilled, signsOf } from "../state/features.ts";
import { isWithin, leafValues, parentOf, valueAt } from "../state/json.ts";
import { databaseEntrances } from "../state/lint.ts";
import { SAMPLE_ACCOUNT, SAMPLE_ADDRESSES, SAMPLE_BUCKET, SAMPLE_HOST, SAMPLE_SERVER } from "../state/samples.ts";
import { usesManifests } from "../state/tool.ts";
import { hasOpenEntrance } from "../state/unfinished.ts";
import { TEXT } from "../text.ts";
import { applied, type Change, provide, remove } from "./changes.ts";
import { mayExist, NAMED } from "./names.ts";
import { ENCRYPTION, protectExporter } from "./switches.ts";
import type { Answer, Question } from "./types.ts";

const { purpose, size: sizeText, users, backup, clients } = TEXT.start;

const DEFAULT_REPLICAS = 3;

const hasFewerVoters = (values: Json, replicas: number): boolean => Number(valueAt(values, "/maxVoters") ?? replicas) < replicas;
const SEPARATE_NODES = "/antiAffinity/host";
const hasSeparateNodes = (values: Json): boolean => valueAt(values, SEPARATE_NODES) === "hard";
const size = (replicas: number, { onSeparateNodes, ...text }: { title: string; about: string; onSeparateNodes?: string }): Answer => ({
  ...text,
  aboutFor: (values) => (hasSeparateNodes(values) ? onSeparateNodes : undefined),
  features: ["one-voter"],
  isGiven: (values) => (valueAt(values, "/replicas") ?? DEFAULT_REPLICAS) === replicas && !hasFewerVoters(values, replicas),
  changes: (values) => [
    { path: "/replicas", value: replicas === DEFAULT_REPLICAS ? undefined : replicas },
    ...(hasFewerVoters(values, replicas) ? remove(values, "/maxVoters") : []),
  ],
});

const SCHEDULED = "/backup/scheduled";
const REMOTE = `${SCHEDULED}/remote`;
/** Every night at 2:00. */
const NIGHTLY = "0 2 * * *";
const BACKUPS = ["automatic-s3", "automatic-gcs", "automatic-file", "scheduled-volume", "scheduled-s3", "scheduled-remote"];
const SCHEDULE_SETTINGS = { [`${SCHEDULED}/keep`]: backup.settings.keep, [`${SCHEDULED}/timeZone`]: backup.settings.timeZone };

const hasNightlySchedule = (values: Json): boolean => /^(\d+ (0?[0-6]|2[23]) \* \* \*|@daily|@midnight)$/.test(String(valueAt(values, `${SCHEDULED}/schedule`)));
const isNightly = (values: Json): boolean => hasNightlySchedule(values) && !isFilled(values, `${SCHEDULED}/suspend`);

/** Returns the changes for nightly backups to one place, which is a key of `backup.scheduled`. They remove the other places. */
const nightly = (values: Json, place: string): Change[] => [
  ...(hasNightlySchedule(values) ? [] : [{ path: `${SCHEDULED}/schedule`, value: NIGHTLY }]),
  ...remove(values, ...["suspend", "volume", "s3", "remote"].filter((key) => key !== place).map((key) => `${SCHEDULED}/${key}`)),
];

/** An answer with a store of rclone. `store` has the sample of its settings. */
const remote = (text: { title: string; about: string }, type: string, store: Record<string, Json>, settings: Record<string, string>): Answer => ({
  ...text,
  features: ["scheduled-remote", "encryption"],
  ownPaths: () => [REMOTE],
  isGiven: (values) => isNightly(values) && valueAt(values, `${REMOTE}/type`) === type && !has(values, "scheduled-s3"),
  changes: (values, { name }) => [
    ...nightly(values, "remote"),
    ...(valueAt(values, `${REMOTE}/type`) === type ? [] : [{ path: REMOTE, value: { type, ...store, secretName: NAMED.storeKeys.nameFor(name) } }]),
  ],
  settings: { ...settings, ...SCHEDULE_SETTINGS },
  switches: [ENCRYPTION],
});

const CLIENT_TYPE = "/services/client/type";
const SOURCE_RANGES = "/services/client/loadBalancerSourceRanges";
const isLoadBalancer = (values: Json): boolean => valueAt(values, CLIENT_TYPE) === "LoadBalancer";
/** The settings of a Service that only work, or only matter, if it can be reached from outside. */
const EXTERNAL = [
  "type", "externalIPs", "nodePort", "externalTrafficPolicy", "healthCheckNodePort", "loadBalancerClass", "loadBalancerSourceRanges",
  "allocateLoadBalancerNodePorts",
];
const externalPaths = (services: readonly string[]): string[] => services.flatMap((service) => EXTERNAL.map((key) => `${service}/${key}`));

/** Returns the path of the certificate, if the answer with a load balancer has proposed it. */
function proposedCertificate(values: Json, { name }: ReleaseTarget): string[] {
  // Any other certificate is the user's, and clients may rely on it.
  const { path, nameFor } = NAMED.certificate;
  return isLoadBalancer(values) && valueAt(values, path) === nameFor(name) && !mayExist(path, nameFor(name)) ? [path] : [];
}

function withoutExternalServices(values: Json, release: ReleaseTarget): Change[] {
  const services = new Set(signsOf(values, "external-service").map(parentOf));
  return remove(values, ...externalPaths([...services]), ...proposedCertificate(values, release));
}
const withoutHost = (values: Json): Change[] => (has(values, "ingress") ? remove(values, "/ingress") : []);

/** An answer that exposes nothing. */
const unexposed = (text: { title: string; about: string }, isLaptop: boolean): Answer => ({
  ...text,
  aboutFor: () => {
    if (databaseEntrances.value.length > 0) return TEXT.start.exposed.database(databaseEntrances.value);
    // The engine lists no entrances for a release with errors.
    return hasOpenEntrance.value ? TEXT.start.exposed.withoutPassword : undefined;
  },
  isGiven: (values) => !has(values, "ingress", "gateway", "external-service") && isForLaptop.value === isLaptop,
  changes: (values, release) => [...withoutHost(values), ...remove(values, "/gateway"), ...withoutExternalServices(values, release)],
  onGiven: () => {
    isForLaptop.value = isLaptop;
  },
});

const THREE_PODS = size(DEFAULT_REPLICAS, sizeText.three);

export const OPEN_TO = "/auth/openTo";
const isOpenToAll = (values: Json): boolean => valueAt(values, OPEN_TO) === "all";
const isForNamespace = (values: Json): boolean =>
  !isOpenToAll(values) && !isFilled(values, "/networkPolicy/clients") && valueAt(values, "/networkPolicy/enabled") !== false;

const NO_PASSWORD: Answer = {
  ...users.none,
  aboutFor: (values) => (isForNamespace(values) ? undefined : users.beyondNamespace),
  isGiven: (values) => !has(values, "users"),
  isImplied: (values) => !isFilled(values, OPEN_TO),
  changes: (values) => [{ path: "/auth", value: { openTo: valueAt(values, OPEN_TO) ?? "namespace" } }],
};

const GENERATED_USERS = "/auth/generate";

function provideUsers(values: Json, { name }: ReleaseTarget): Change[] {
  if (isFilled(values, GENERATED_USERS)) return remove(values, NAMED.users.path);
  if (isFilled(values, "/auth/users") || isFilled(values, NAMED.users.path)) return [];
  // A generated Secret needs the CLI. For those who can do without the CLI, the browser makes the passwords.
  const needsCli = !usesManifests.peek() || isFilled(values, "/tls/node/generate");
  return [needsCli ? { path: GENERATED_USERS, value: true } : { path: NAMED.users.path, value: NAMED.users.nameFor(name) }];
}

export const PASSWORD: Answer = {
  ...users.password,
  features: ["users"],
  isGiven: (values) => has(values, "users") && !isFilled(values, "/auth/anonymous"),
  changes: (values, release) => [
    ...provideUsers(values, release),
    ...remove(values, "/auth/anonymous", OPEN_TO),
    // In a cluster that exists, a guess could lock its Prometheus out.
    ...(isNewCluster.peek() && has(values, "monitoring") ? protectExporter(values) : []),
  ],
};

export const USERS: Question = {
  title: users.title,
  titleBesideChart: users.titleBesideChart,
  paths: ["/auth"],
  writtenPaths: () => ["/auth"],
  answers: [NO_PASSWORD, PASSWORD],
};

/** Returns the password for an answer that exposes a new cluster. It would lock the clients of an existing one out, so there the user decides. */
function passwordForEntrance(values: Json, release: ReleaseTarget): Change[] {
  if (!isNewCluster.peek() || isOpenToAll(values)) return [];
  // The limit to the namespace also holds with users, and would keep the new clients out.
  return has(values, "users") ? remove(values, OPEN_TO) : PASSWORD.changes(values, release);
}

const BUCKET: Answer = {
  ...backup.bucket,
  features: ["scheduled-s3", "encryption"],
  isGiven: (values) => isNightly(values) && has(values, "scheduled-s3"),
  changes: (values, { name }) => [
    ...nightly(values, "s3"),
    ...provide(values, `${SCHEDULED}/s3`, {
      bucket: SAMPLE_BUCKET,
      folder: NAMED.s3Folder.nameFor(name),
      credentialsSecret: { name: NAMED.s3Keys.nameFor(name) },
    }),
  ],
  settings: {
    [`${SCHEDULED}/s3/bucket`]: backup.settings.bucket,
    [NAMED.s3Folder.path]: backup.settings.bucketFolder,
    [`${SCHEDULED}/s3/region`]: backup.settings.region,
    [`${SCHEDULED}/s3/endpoint`]: backup.settings.endpoint,
    ...SCHEDULE_SETTINGS,
  },
  switches: [ENCRYPTION],
};

/** The parts of the values that the next questions can change, each with the features that answer its question. */
const TOPICS = Object.entries({ "/auth": ["users"], "/tls/node": ["node-tls"], "/backup": BACKUPS });
const topicOf = (path: string) => TOPICS.find(([top]) => isWithin(path, top));
const productionSettings = () => leafValues(about.peek()?.examples.find(({ name }) => name === "production")?.values, "", false);
const productionPaths = (): string[] => [...new Set(productionSettings().map(([path]) => topicOf(path)?.[0] ?? path))];

/** Returns the changes to the example `production`. The user's own settings stay, except for too few pods or nodes. */
function forProduction(values: Json, release: ReleaseTarget): Change[] {
  const enough = [...remove(values, SEPARATE_NODES), ...(Number(valueAt(values, "/replicas")) < DEFAULT_REPLICAS ? THREE_PODS.changes(values, release) : [])];
  const kept = applied(values, enough);
  const isOpen = (path: string): boolean => !isFilled(kept, path) && !has(kept, ...(topicOf(path)?.[1] ?? []));
  const changes = [...enough, ...productionSettings().flatMap(([path, value]) => (isOpen(path) ? [{ path, value }] : []))];
  return has(values, "users") ? changes : [...changes, ...PASSWORD.changes(applied(values, changes), release)];
}

/** Only a new cluster has this question: the volumes of a running one may bind two pods to one node. */
export const PURPOSE: Question = {
  title: purpose.title,
  paths: ["/antiAffinity"],
  answers: [
    {
      ...purpose.trial,
      aboutFor: (values) => (has(values, "users") ? purpose.trialWithUsers : isForNamespace(values) ? undefined : purpose.trialForAll),
      ownPaths: productionPaths,
      isGiven: (values) => !hasSeparateNodes(values),
      changes: (values) => (hasSeparateNodes(values) ? remove(values, SEPARATE_NODES) : []),
    },
    { ...purpose.production, ownPaths: productionPaths, isGiven: hasSeparateNodes, changes: forProduction },
  ],
};

export const QUESTIONS: readonly Question[] = [
  {
    title: sizeText.title,
    titleBesideChart: sizeText.titleBesideChart,
    paths: ["/replicas", "/maxVoters"],
    writtenPaths: () => ["/replicas", "/maxVoters"],
    answers: [size(1, sizeText.one), THREE_PODS, size(5, sizeText.five)],
    settingsIfRunning: { "/image/tag": sizeText.version, "/paused": sizeText.paused },
  },
  USERS,
  {
    title: backup.title,
    paths: ["/backup"],
    writtenPaths: () => ["/backup"],
    answers: [
      { ...backup.none, isGiven: (values) => !has(values, ...BACKUPS), changes: (values) => remove(values, "/backup") },
      BUCKET,
      {
        ...backup.volume,
        features: ["scheduled-volume"],
        isGiven: (values) => isNightly(values) && has(values, "scheduled-volume"),
        changes: (values) => [...nightly(values, "volume"), ...remove(values, `${SCHEDULED}/encryption`)],
        settings: { [`${SCHEDULED}/volume/size`]: backup.settings.volume, ...SCHEDULE_SETTINGS },
      },
      remote(
        backup.azure,
        "azureblob",
        { path: "backups/rqlite", options: { account: SAMPLE_ACCOUNT } },
        { [`${REMOTE}/options/account`]: backup.settings.account, [`${REMOTE}/path`]: backup.settings.container },
      ),
      remote(
        backup.sftp,
        "sftp",
        { path: "backups", options: { host: SAMPLE_SERVER, user: "rqlite", known_hosts_file: "/etc/rqlite-remote/known_hosts" } },
        {
          [`${REMOTE}/options/host`]: backup.settings.host,
          [`${REMOTE}/options/port`]: backup.settings.port,
          [`${REMOTE}/options/user`]: backup.settings.user,
          [`${REMOTE}/path`]: backup.settings.folder,
        },
      ),
    ],
  },
  {
    title: clients.title,
    titleBesideChart: clients.titleBesideChart,
    paths: ["/ingress", "/gateway", "/services"],
    writtenPaths: (values, release) => [
      "/ingress",
      "/gateway",
      ...externalPaths(["/services/client", "/services/perPod", "/readers/service"]),
      ...proposedCertificate(values, release),
    ],
    answers: [
      unexposed(clients.inside, false),
      unexposed(clients.laptop, true),
      {
        ...clients.host,
        features: ["ingress"],
        isGiven: (values) => has(values, "ingress") && isFilled(values, "/ingress/tls"),
        changes: (values, release) => [
          ...withoutExternalServices(values, release),
          ...provide(values, "/ingress/hosts", [{ host: SAMPLE_HOST }]),
          ...provide(values, "/ingress/tls", [{ secretName: NAMED.ingressCertificate.nameFor(release.name) }]),
          ...passwordForEntrance(values, release),
        ],
        settings: {
          "/ingress/hosts/0/host": clients.hostName,
          [NAMED.ingressCertificate.path]: clients.certificate,
          "/ingress/annotations": clients.hostAddresses,
        },
      },
      {
        ...clients.loadBalancer,
        features: ["external-service"],
        isGiven: (values) => isLoadBalancer(values) && has(values, "client-tls") && !has(values, "ingress"),
        changes: (values, release) => [
          ...withoutHost(values),
          { path: CLIENT_TYPE, value: "LoadBalancer" },
          ...provide(values, SOURCE_RANGES, [SAMPLE_ADDRESSES]),
          ...(has(values, "client-tls") ? [] : [{ path: NAMED.certificate.path, value: NAMED.certificate.nameFor(release.name) }]),
          ...passwordForEntrance(values, release),
        ],
        settings: { [SOURCE_RANGES]: clients.addresses },
      },
    ],
  },
];
