// The switches of the quick start. Each adds a feature to whatever the values have.
import type { Json } from "../engine/types.ts";
import { isFilled } from "../state/features.ts";
import { valueAt } from "../state/json.ts";
import { SAMPLE_CERTIFICATE, SAMPLE_ISSUER, SAMPLE_SQL } from "../state/samples.ts";
import { SCRAPER_NAMESPACE } from "../state/unfinished.ts";
import { TEXT } from "../text.ts";
import { type Change, provide, remove } from "./changes.ts";
import { NAMED } from "./names.ts";
import type { Switch } from "./types.ts";

const { sql, clientTls, nodeTls, certificate, monitoring, readers } = TEXT.start.switches;

export const ENCRYPTION: Switch = {
  ...TEXT.start.backup.encryption,
  features: ["encryption"],
  paths: ["/backup/scheduled/encryption"],
  changes: (_, { name }) => [{ path: NAMED.backupKey.path, value: NAMED.backupKey.nameFor(name) }],
};

function tls(side: "client" | "node", text: { title: string; about: string; source: string; issuer: string; secret: string }): Switch {
  const [issuer, secret] = [`/tls/${side}/issuer`, `/tls/${side}/secretName`];
  const withIssuer = (values: Json): Change[] => {
    const other = valueAt(values, `/tls/${side === "client" ? "node" : "client"}/issuer`);
    const name = valueAt(other, "/kind") === "ClusterIssuer" ? valueAt(other, "/name") : undefined;
    return [...provide(values, issuer, { name: name ?? SAMPLE_ISSUER, kind: "ClusterIssuer" }), ...remove(values, secret)];
  };
  const withSecret = (values: Json): Change[] => [
    { path: secret, value: valueAt(values, secret) ?? SAMPLE_CERTIFICATE },
    ...remove(values, issuer),
  ];
  return {
    title: text.title,
    about: text.about,
    features: [`${side}-tls`],
    paths: [`/tls/${side}`],
    changes: withIssuer,
    question: {
      title: text.source,
      paths: [`/tls/${side}`],
      answers: [
        { ...certificate.issuer, isGiven: (values) => isFilled(values, issuer), changes: withIssuer },
        { ...certificate.secret, isGiven: (values) => !isFilled(values, issuer), changes: withSecret },
      ],
    },
    settings: (values) => {
      if (valueAt(values, `${issuer}/kind`) === "ClusterIssuer") return { [`${issuer}/name`]: text.issuer };
      return isFilled(values, `/tls/${side}`) && !isFilled(values, issuer) ? { [secret]: text.secret } : {};
    },
  };
}

const SCRAPERS = "/metrics/exporter/scrapers";
/** kube-prometheus-stack only finds objects with the name of its Helm release in this label. */
const RELEASE_LABEL = "/metrics/podMonitor/labels/release";

export const SWITCHES: readonly Switch[] = [
  {
    ...sql,
    features: ["init-sql"],
    paths: ["/initSql"],
    changes: () => [{ path: "/initSql", value: { text: SAMPLE_SQL } }],
    settings: (values) => (["configMapName", "secretName"].some((key) => isFilled(values, `/initSql/${key}`)) ? {} : { "/initSql/text": sql.text }),
  },
  tls("client", clientTls),
  tls("node", nodeTls),
  {
    ...monitoring,
    features: ["monitoring"],
    paths: ["/metrics/exporter", "/metrics/podMonitor", "/metrics/alerts", "/metrics/dashboard"],
    changes: (values) => {
      const found = { enabled: true, labels: { release: "prometheus" } };
      const scrapers = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } } }];
      return [
        { path: "/metrics/exporter/enabled", value: true },
        ...(valueAt(values, "/networkPolicy/enabled") === false ? [] : [{ path: SCRAPERS, value: scrapers }]),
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
