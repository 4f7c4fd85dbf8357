// The switches of the quick start. Each adds a feature to whatever the values have.
import type { Json } from "../engine/types.ts";
import { has, isFilled } from "../state/features.ts";
import { valueAt } from "../state/json.ts";
import { SAMPLE_CERTIFICATE, SAMPLE_ISSUER, SAMPLE_SQL } from "../state/samples.ts";
import { SCRAPER_NAMESPACE } from "../state/unfinished.ts";
import { TEXT } from "../text.ts";
import { type Change, provide, remove } from "./changes.ts";
import { NAMED } from "./names.ts";
import type { Answer, Switch } from "./types.ts";

const { sql, foreignKeys, clientTls, nodeTls, certificate, monitoring, readers } = TEXT.start.switches;

export const ENCRYPTION: Switch = {
  ...TEXT.start.backup.encryption,
  features: ["encryption"],
  paths: ["/backup/scheduled/encryption"],
  changes: (_, { name }) => [{ path: NAMED.backupKey.path, value: NAMED.backupKey.nameFor(name) }],
};

type Side = "client" | "node";

function withIssuer(values: Json, side: Side): Change[] {
  const other = valueAt(values, `/tls/${side === "client" ? "node" : "client"}/issuer`);
  const name = valueAt(other, "/kind") === "ClusterIssuer" ? valueAt(other, "/name") : undefined;
  return [...provide(values, `/tls/${side}/issuer`, { name: name ?? SAMPLE_ISSUER, kind: "ClusterIssuer" }), ...remove(values, `/tls/${side}/secretName`)];
}

const withSecret = (values: Json, side: Side): Change[] => [
  { path: `/tls/${side}/secretName`, value: valueAt(values, `/tls/${side}/secretName`) ?? SAMPLE_CERTIFICATE },
  ...remove(values, `/tls/${side}/issuer`),
];

/** A switch with a question about the certificate's source. It begins with the first answer. */
function tls(side: Side, text: { title: string; about: string; source: string; issuer: string; secret: string }, answers: readonly [Answer, ...Answer[]]): Switch {
  const [top, issuer] = [`/tls/${side}`, `/tls/${side}/issuer`];
  return {
    title: text.title,
    about: text.about,
    features: [`${side}-tls`],
    paths: [top],
    changes: answers[0].changes,
    question: { title: text.source, paths: [top], answers },
    settings: (values) => {
      if (valueAt(values, `${issuer}/kind`) === "ClusterIssuer") return { [`${issuer}/name`]: text.issuer };
      return isFilled(values, top) && !isFilled(values, issuer) && !isFilled(values, `${top}/generate`) ? { [`${top}/secretName`]: text.secret } : {};
    },
  };
}

const CLIENT_TLS = tls("client", clientTls, [
  { ...certificate.issuer, isGiven: (values) => isFilled(values, "/tls/client/issuer"), changes: (values) => withIssuer(values, "client") },
  { ...certificate.secret, isGiven: (values) => !isFilled(values, "/tls/client/issuer"), changes: (values) => withSecret(values, "client") },
]);

const GENERATE = "/tls/node/generate";
const NODE_ISSUER = "/tls/node/issuer";
const COMMON_NAME = "/tls/node/commonName";
/** A ClusterIssuer also signs other certificates, such as those of clients. Only one with this name opens the Raft port. */
const NODE_NAME = "rqlite-node";

/** rqlited checks the name only with mutual TLS, and only since 10.2. */
const canCheckName = (values: Json): boolean => valueAt(values, "/tls/node/mutual") !== false && !/^v?(\d|10\.[01])\./.test(String(valueAt(values, "/image/tag")));
const hasProposedName = (values: Json): boolean => isFilled(values, NODE_ISSUER) && valueAt(values, COMMON_NAME) === NODE_NAME;

export const NODE_TLS = tls("node", nodeTls, [
  {
    ...certificate.generated,
    isGiven: (values) => isFilled(values, GENERATE),
    changes: (values) => [
      { path: GENERATE, value: true },
      ...remove(values, ...["secretName", "caSecretName", "issuer", "commonName", "serverName"].map((key) => `/tls/node/${key}`)),
    ],
  },
  {
    ...certificate.issuer,
    isGiven: (values) => isFilled(values, NODE_ISSUER),
    changes: (values) => [...withIssuer(values, "node"), ...(canCheckName(values) ? provide(values, COMMON_NAME, NODE_NAME) : []), ...remove(values, GENERATE)],
  },
  {
    ...certificate.secret,
    isGiven: (values) => !isFilled(values, NODE_ISSUER) && !isFilled(values, GENERATE),
    changes: (values) => [...withSecret(values, "node"), ...remove(values, GENERATE, ...(hasProposedName(values) ? [COMMON_NAME] : []))],
  },
]);

const SCRAPERS = "/metrics/exporter/scrapers";
/** kube-prometheus-stack only finds objects with the name of its Helm release in this label. */
const RELEASE_LABEL = "/metrics/podMonitor/labels/release";
const POLICY = "/networkPolicy/enabled";

const lacksPolicy = (values: Json): boolean => valueAt(values, POLICY) === false;
const allowsAnyScraper = (values: Json): boolean => isFilled(values, "/metrics/exporter/allowAnyScraper");
const provideScrapers = (values: Json): Change[] => provide(values, SCRAPERS, [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } } }]);

/** Returns the changes that let only Prometheus reach the exporter. With users, whoever reaches it can get its password. */
export const protectExporter = (values: Json): Change[] =>
  allowsAnyScraper(values) ? [] : [...provideScrapers(values), ...(lacksPolicy(values) ? [{ path: POLICY, value: true }] : [])];

const needsPolicy = (values: Json): boolean => lacksPolicy(values) && has(values, "users") && !allowsAnyScraper(values);

export const SWITCHES: readonly Switch[] = [
  {
    ...sql,
    features: ["init-sql"],
    paths: ["/initSql"],
    changes: () => [{ path: "/initSql", value: { text: SAMPLE_SQL } }],
    settings: (values) => (["configMapName", "secretName"].some((key) => isFilled(values, `/initSql/${key}`)) ? {} : { "/initSql/text": sql.text }),
  },
  { ...foreignKeys, features: ["foreign-keys"], paths: ["/rqlite/foreignKeys"], changes: () => [{ path: "/rqlite/foreignKeys", value: true }] },
  CLIENT_TLS,
  NODE_TLS,
  {
    ...monitoring,
    aboutFor: (values) => (needsPolicy(values) && !has(values, "monitoring") ? monitoring.turnsOnPolicy : undefined),
    features: ["monitoring"],
    paths: ["/metrics/exporter", "/metrics/podMonitor", "/metrics/alerts", "/metrics/dashboard"],
    changes: (values) => {
      const found = { enabled: true, labels: { release: "prometheus" } };
      return [
        { path: "/metrics/exporter/enabled", value: true },
        ...(lacksPolicy(values) && !needsPolicy(values) ? [] : protectExporter(values)),
        { path: "/metrics/podMonitor", value: found },
        { path: "/metrics/alerts", value: found },
        { path: "/metrics/dashboard/enabled", value: true },
      ];
    },
    settings: (values) => ({
      ...(valueAt(values, SCRAPER_NAMESPACE) !== undefined && { [SCRAPER_NAMESPACE]: monitoring.namespace }),
      ...(isFilled(values, "/metrics/podMonitor/enabled") && isFilled(values, "/metrics/alerts/enabled") && { [RELEASE_LABEL]: monitoring.release }),
    }),
    examples: { [SCRAPER_NAMESPACE]: "monitoring", [RELEASE_LABEL]: "prometheus" },
    twins: { [RELEASE_LABEL]: "/metrics/alerts/labels/release" },
  },
  {
    ...readers,
    features: ["readers", "autoscaling"],
    paths: ["/readers"],
    // Claims of readers could take the local volumes of the voters.
    changes: (values) => [{ path: "/readers/replicas", value: 2 }, ...(isFilled(values, "/storage/localVolumes") ? [{ path: "/readers/storage/ephemeral", value: true }] : [])],
    settings: (values) => (isFilled(values, "/readers/autoscaling") ? {} : { "/readers/replicas": readers.count }),
  },
];
