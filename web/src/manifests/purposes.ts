// Why each object is there, and the settings that matter most for it.
import type { File as Manifest } from "../engine/types.ts";

type Purpose = readonly [sentence: string, settings: string];

/** By the name of the template. */
export const PURPOSES: Readonly<Record<string, Purpose>> = {
  certificates: ["Asks cert-manager for a TLS certificate, and keeps it renewed.", "/tls"],
  "configmap-backup": ["Tells rqlited where to upload backups, or which one to start from.", "/backup/automatic /restore"],
  "configmap-cdc": ["Tells rqlited where to send changed rows.", "/cdc"],
  "configmap-dashboard": ["Has the dashboard that Grafana loads.", "/metrics/dashboard"],
  "configmap-metrics": ["Tells the exporter which metrics to read from rqlited.", "/metrics/exporter"],
  "configmap-scripts": ["Has the chart’s scripts, which start, join and check the pods, and their settings.", "/formation /membership"],
  "cronjob-backup": ["Takes each scheduled backup, checks it, and deletes old ones.", "/backup/scheduled"],
  "deployment-prune": ["Removes the members whose pods a scale-in has deleted.", "/membership/prune"],
  horizontalpodautoscaler: ["Adds and removes readers as the load changes.", "/readers/autoscaling"],
  httproute: ["Leads HTTP requests from your Gateway to the database.", "/gateway/httpRoute"],
  ingress: ["Lets clients outside of Kubernetes connect by host name.", "/ingress"],
  "job-backup-bind": ["Mounts the volume for backups once, because Helm and Argo CD wait until it is bound.", "/backup/scheduled/volume"],
  networkpolicy: ["Limits who may connect to the pods.", "/networkPolicy"],
  "persistentvolumeclaim-backup": ["Holds the scheduled backups.", "/backup/scheduled/volume"],
  persistentvolumes: ["Offers a folder of a node as the disk of one pod.", "/storage/localVolumes"],
  poddisruptionbudget: ["Limits how many pods a node drain may evict at once.", "/podDisruptionBudget"],
  podmonitor: ["Tells Prometheus to scrape the pods.", "/metrics/podMonitor"],
  prometheusrule: ["Has the alerts for Prometheus.", "/metrics/alerts"],
  "secret-auth": ["Has the users, with their passwords and permissions.", "/auth"],
  "service-client": ["Is the address that clients connect to.", "/services/client"],
  "service-headless": ["Gives each pod the DNS name by which the others find it.", "/services/headless"],
  serviceaccount: ["Is the identity of the pods, in Kubernetes and for a cloud.", "/serviceAccount"],
  "services-per-pod": ["Gives one pod an address of its own.", "/services/perPod"],
  statefulset: ["Runs the pods of rqlite, each with a copy of the database.", "/replicas /storage /resources /image"],
  tlsroute: ["Leads TLS connections from your Gateway to the database.", "/gateway/tlsRoute"],
};

const OF_READERS: Readonly<Record<string, Purpose>> = {
  poddisruptionbudget: ["Limits how many readers a node drain may evict at once.", "/readers"],
  "service-client": ["Is the address of the readers.", "/readers/service"],
  statefulset: ["Runs the readers, which have a copy of the database but no vote.", "/readers"],
};

const EXTRA: Purpose = ["Is one of your own objects.", "/extraObjects"];
const OF_CHART: Purpose = ["Is an object of the chart’s application.", "/custom"];

const nameOf = (template: string): string => /^templates\/([a-z-]+)\./.exec(template)?.[1] ?? "";

/** Whether an object is a part of a chart's application. */
export const isOfChart = ({ template }: Manifest): boolean => template.startsWith("templates/") && !Object.hasOwn(PURPOSES, nameOf(template));

const WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet"];

/** Returns the workload that matters most: that of the application with the shortest name, or else the voters. */
export function mainWorkload(files: readonly Manifest[]): Manifest | undefined {
  const own = files.filter(isOfChart).toSorted((one, other) => one.name.length - other.name.length);
  return own.find(({ kind }) => WORKLOADS.includes(kind)) ?? own.find(({ kind }) => kind === "CronJob") ?? files.find(({ kind }) => kind === "StatefulSet");
}

export function purposeOf({ template, text }: Manifest): { sentence: string; settings: string[] } {
  const name = nameOf(template);
  const isOfReaders = text.includes("app.kubernetes.io/component: reader\n");
  const [sentence, settings] = (isOfReaders && Object.hasOwn(OF_READERS, name) ? OF_READERS[name] : undefined) ?? (Object.hasOwn(PURPOSES, name) ? PURPOSES[name] : undefined) ?? (template.startsWith("templates/") ? OF_CHART : EXTRA);
  return { sentence, settings: settings.split(" ") };
}
