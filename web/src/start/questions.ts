// The questions of the quick start. Each answer is a few settings, so the form and values.yaml always show the same.
import type { Json, Release } from "../engine/types.ts";
import { isForLaptop } from "../state/access.ts";
import { type Edit, valueAt } from "../state/json.ts";
import { SAMPLE_ADDRESSES, SAMPLE_BUCKET, SAMPLE_HOST } from "../state/samples.ts";
import { TEXT } from "../text.ts";
import { isUnanswered } from "./formation.ts";
import { mayExist, NAMED } from "./names.ts";

export type Change = Pick<Edit, "path" | "value">;

export interface Answer {
  title: string;
  about: string;
  /** Whether the values give this answer. */
  isGiven: (values: Json) => boolean;
  /** Returns the changes that give this answer. */
  changes: (values: Json, release: Release) => Change[];
  /** Stores the part of the answer that is no setting. */
  remember?: () => void;
  /** The titles of settings that it needs, by path. */
  settings?: Readonly<Record<string, string>>;
}

export interface Question {
  title: string;
  /** The settings that it is about. */
  paths: readonly string[];
  answers: readonly Answer[];
  /** Returns the settings that its answers have written. */
  writtenPaths: (values: Json, release: Release) => readonly string[];
  /** The titles of settings that belong to the question, whatever the answer is, by path. */
  settings?: Readonly<Record<string, string>>;
}

const DEFAULT_REPLICAS = 3;
/** Every night at 2:00. */
const NIGHTLY = "0 2 * * *";

const isSet = (values: Json, path: string): boolean => {
  const value = valueAt(values, path) ?? null;
  return value !== null && !(Array.isArray(value) && value.length === 0);
};
const remove = (path: string): Change => ({ path, value: undefined });
/** Sets a path, unless it has a value. */
const provide = (values: Json, path: string, value: Json): Change[] => (isSet(values, path) ? [] : [{ path, value }]);

const size = (replicas: number, text: { title: string; about: string }): Answer => ({
  ...text,
  // The defaults aren't "for production" before they have their formation.
  isGiven: (values) => !isUnanswered.value && (valueAt(values, "/replicas") ?? DEFAULT_REPLICAS) === replicas,
  changes: () => [{ path: "/replicas", value: replicas === DEFAULT_REPLICAS ? undefined : replicas }],
});

const hasUsers = (values: Json): boolean => isSet(values, "/auth/existingSecret") || isSet(values, "/auth/users");
const isNightly = (values: Json): boolean => isSet(values, "/backup/scheduled/schedule");
const hasBucket = (values: Json): boolean => isSet(values, "/backup/scheduled/s3");
const hasAutomaticBackup = (values: Json): boolean => ["s3", "gcs", "file"].some((place) => isSet(values, `/backup/automatic/${place}`));
const isLoadBalancer = (values: Json): boolean => valueAt(values, "/services/client/type") === "LoadBalancer";
const SOURCE_RANGES = "/services/client/loadBalancerSourceRanges";
const hasHost = (values: Json): boolean => isSet(values, "/ingress/hosts");
const withoutHost = (values: Json): Change[] => (hasHost(values) ? [remove("/ingress")] : []);

/** Returns the settings that the answer with a load balancer writes. */
function loadBalancerPaths(values: Json, { name }: Release): string[] {
  // Any other certificate is the user's, and clients may rely on it.
  const { path, nameFor } = NAMED.certificate;
  const isProposed = isLoadBalancer(values) && valueAt(values, path) === nameFor(name) && !mayExist(path, nameFor(name));
  return ["/services/client/type", SOURCE_RANGES, ...(isProposed ? [path] : [])];
}

const withoutLoadBalancer = (values: Json, release: Release): Change[] =>
  isLoadBalancer(values) ? loadBalancerPaths(values, release).filter((path) => isSet(values, path)).map(remove) : [];

/** An answer that exposes nothing. */
const unexposed = (text: { title: string; about: string }, isLaptop: boolean): Answer => ({
  ...text,
  isGiven: (values) => !hasHost(values) && !isLoadBalancer(values) && isForLaptop.value === isLaptop,
  changes: (values, release) => [...withoutHost(values), ...withoutLoadBalancer(values, release)],
  remember: () => {
    isForLaptop.value = isLaptop;
  },
});

const { size: sizeText, users, backup, clients } = TEXT.start;
const SCHEDULE_SETTINGS = { "/backup/scheduled/keep": backup.settings.keep, "/backup/scheduled/timeZone": backup.settings.timeZone };

export const QUESTIONS: readonly Question[] = [
  {
    title: sizeText.title,
    paths: ["/replicas", "/storage"],
    writtenPaths: () => ["/replicas"],
    answers: [size(1, sizeText.one), size(DEFAULT_REPLICAS, sizeText.three), size(5, sizeText.five)],
    settings: { "/storage/size": sizeText.storage },
  },
  {
    title: users.title,
    paths: ["/auth"],
    writtenPaths: () => ["/auth"],
    answers: [
      { ...users.none, isGiven: (values) => !hasUsers(values), changes: () => [remove("/auth")] },
      {
        ...users.password,
        isGiven: hasUsers,
        changes: (_, { name }) => [{ path: NAMED.users.path, value: NAMED.users.nameFor(name) }],
      },
    ],
  },
  {
    title: backup.title,
    paths: ["/backup"],
    writtenPaths: () => ["/backup"],
    answers: [
      { ...backup.none, isGiven: (values) => !isNightly(values) && !hasAutomaticBackup(values), changes: () => [remove("/backup")] },
      {
        ...backup.bucket,
        isGiven: (values) => isNightly(values) && hasBucket(values),
        changes: (values, { name }) => [
          ...provide(values, "/backup/scheduled/schedule", NIGHTLY),
          {
            path: "/backup/scheduled/s3",
            value: { bucket: SAMPLE_BUCKET, folder: NAMED.s3Folder.nameFor(name), credentialsSecret: { name: NAMED.s3Keys.nameFor(name) } },
          },
        ],
        settings: {
          "/backup/scheduled/s3/bucket": backup.settings.bucket,
          "/backup/scheduled/s3/region": backup.settings.region,
          "/backup/scheduled/s3/endpoint": backup.settings.endpoint,
          ...SCHEDULE_SETTINGS,
        },
      },
      {
        ...backup.volume,
        isGiven: (values) => isNightly(values) && !hasBucket(values),
        changes: (values) => [...provide(values, "/backup/scheduled/schedule", NIGHTLY), ...(hasBucket(values) ? [remove("/backup/scheduled/s3")] : [])],
        settings: { "/backup/scheduled/volume/size": backup.settings.volume, ...SCHEDULE_SETTINGS },
      },
    ],
  },
  {
    title: clients.title,
    paths: ["/ingress", "/services"],
    writtenPaths: (values, release) => ["/ingress", ...loadBalancerPaths(values, release)],
    answers: [
      unexposed(clients.inside, false),
      unexposed(clients.laptop, true),
      {
        ...clients.host,
        isGiven: hasHost,
        changes: (values, release) => [
          ...withoutLoadBalancer(values, release),
          { path: "/ingress/hosts", value: [{ host: SAMPLE_HOST }] },
          ...provide(values, "/ingress/tls", [{ secretName: NAMED.ingressCertificate.nameFor(release.name) }]),
        ],
        settings: {
          "/ingress/hosts/0/host": clients.hostName,
          [NAMED.ingressCertificate.path]: clients.certificate,
          "/ingress/annotations": clients.hostAddresses,
        },
      },
      {
        ...clients.loadBalancer,
        isGiven: (values) => isLoadBalancer(values) && !hasHost(values),
        changes: (values, { name }) => [
          ...withoutHost(values),
          { path: "/services/client/type", value: "LoadBalancer" },
          ...provide(values, SOURCE_RANGES, [SAMPLE_ADDRESSES]),
          ...(isSet(values, "/tls/client/issuer") ? [] : provide(values, NAMED.certificate.path, NAMED.certificate.nameFor(name))),
        ],
        settings: { [SOURCE_RANGES]: clients.addresses, [NAMED.certificate.path]: clients.certificate },
      },
    ],
  },
];
