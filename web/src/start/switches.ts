// The switches of the quick start. Each adds a feature to whatever the values have.
import type { Json, ReleaseTarget } from "../engine/types.ts";
import { isFilled } from "../state/features.ts";
import { valueAt } from "../state/json.ts";
import { SAMPLE_ISSUER, SAMPLE_SQL } from "../state/samples.ts";
import { TEXT } from "../text.ts";
import type { Change } from "./changes.ts";
import { NAMED } from "./names.ts";

export interface Switch {
  title: string;
  about: string;
  /** It is on if the values have one of these features. */
  features: readonly [string, ...string[]];
  /** The settings that it writes, and removes again. */
  paths: readonly string[];
  /** Returns the changes that turn it on. */
  changes: (values: Json, release: ReleaseTarget) => Change[];
  /** Returns the titles of the settings that it needs, by path. */
  settings?: (values: Json) => Readonly<Record<string, string>>;
  /** Settings that get the same value as one of those, by its path. */
  twins?: Readonly<Record<string, string>>;
}

const { sql, clientTls, nodeTls, monitoring, readers } = TEXT.start.switches;

export const ENCRYPTION: Switch = {
  ...TEXT.start.backup.encryption,
  features: ["encryption"],
  paths: ["/backup/scheduled/encryption"],
  changes: (_, { name }) => [{ path: NAMED.backupKey.path, value: NAMED.backupKey.nameFor(name) }],
};

const tls = (side: "client" | "node", { issuer, ...text }: { title: string; about: string; issuer: string }): Switch => ({
  ...text,
  features: [`${side}-tls`],
  paths: [`/tls/${side}`],
  changes: (values) => {
    const other = valueAt(values, `/tls/${side === "client" ? "node" : "client"}/issuer`);
    const name = valueAt(other, "/kind") === "ClusterIssuer" ? valueAt(other, "/name") : undefined;
    return [{ path: `/tls/${side}`, value: { issuer: { name: name ?? SAMPLE_ISSUER, kind: "ClusterIssuer" } } }];
  },
  settings: (values) => (valueAt(values, `/tls/${side}/issuer/kind`) === "ClusterIssuer" ? { [`/tls/${side}/issuer/name`]: issuer } : {}),
});

const SCRAPERS = "/metrics/exporter/scrapers";
const SCRAPER_NAMESPACE = `${SCRAPERS}/0/namespaceSelector/matchLabels/kubernetes.io~1metadata.name`;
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
      ...(isFilled(values, `${SCRAPERS}/0/namespaceSelector`) && { [SCRAPER_NAMESPACE]: monitoring.namespace }),
      ...(isFilled(values, "/metrics/podMonitor/enabled") && isFilled(values, "/metrics/alerts/enabled") && { [RELEASE_LABEL]: monitoring.release }),
    }),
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
