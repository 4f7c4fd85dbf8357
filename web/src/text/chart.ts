// The texts for a chart of the user's own.
import type { OwnChart } from "../engine/types.ts";
import { chartTitle, plural, REPOSITORY } from "./words.ts";

/** Returns the command that downloads a chart from a registry. The address must need no quotes. */
function pullCommand(address: string): string {
  const [, repository, version] = /^(oci:\/\/[\w.:/-]+):([\w.+-]+)(@sha256:\w+)?$/.exec(address) ?? [];
  return repository === undefined ? "" : ` \`helm pull ${repository} --version ${version}\` downloads it.`;
}

export const chart = {
  title: chartTitle,
  tagline: "with rqlite, on Kubernetes",
  about: ({ name }: OwnChart): string => `Set up ${name} and its database, rqlite.`,
  aboutImport: "To configure a chart of your own, choose its package: the .tgz file of rqchart package.",
  imported: ({ name, version }: OwnChart): string => `Your values are now for the chart ${name} ${version}.`,
  unreadable: (file: string, reason: string): string => `${file} can’t be used: ${reason}. Nothing was changed.`,
  hostedFailed: "The chart of this page, chart.tgz, can’t be used, so the page has only the built-in chart:",
  missing: (name: string): string => `These values are for the chart ${name}, which this page doesn’t have.`,
  import: "Add its package",
  use: (other: OwnChart | null): string => (other === null ? "Use the built-in chart" : `Use ${other.name} ${other.version}`),
  tooCostly: "the chart was stopped, because it needs too much time or memory for these values. One of its templates may never end",
  inLink: "The link names the chart, but doesn’t contain it. Send its package too, unless this page’s host has it.",
  named: (address: string): string => `These values name the chart \`${address}\`, which this page doesn’t have.${pullCommand(address)}`,
  update: {
    title: ({ name, version }: OwnChart, from: string): string => `These values were made for ${name} ${from}, and this page has ${version}.`,
    noDefaults: "The page doesn’t know the old defaults.",
    sameDefaults: "No default that you use has changed.",
    templates: "The templates may differ, so check the manifests.",
    list: "Changes of the chart",
    more: (count: number): string => `${count} more changes`,
    unknown: (path: string): string => `You set \`${path}\`, which this version doesn’t list.`,
    changed: (path: string, from: string, to: string): string => `The default of \`${path}\` has changed from ${from} to ${to}.`,
    added: (path: string, value: string): string => `\`${path}\` is new, with the default ${value}.`,
    removed: (path: string): string => `\`${path}\` was removed.`,
  },
  package: {
    where: "Address or path of the package",
    example: "oci://HOST/PATH:VERSION",
    aboutEmpty: "Optional. values.yaml then names its chart with the key `chart`, so commands need no `--chart`.",
    aboutNamed: "values.yaml has this as its key `chart`, so commands need no `--chart`.",
    aboutPath: "Put it at the path below, which is relative to values.yaml.",
    unknown: ({ name, version }: OwnChart): string => `The page can’t see what is there. Its manifests are those of ${name} ${version}.`,
  },
  readme: "README",
  readmeCut: "The package has the rest.",
  guessing: "Looking for the chart’s main values…",
  noEffect: "This value changes no manifest.",
  unknownKey: "The chart doesn’t have this key, so it changes no manifest.",
  turnOn: (switches: readonly string[]): string => `Turn on ${switches.join(" and ")}`,
  example: (text: string): string => `such as ${text}`,
  samplePassword: "the chart’s sample",
  unusable: (reason: string): string => `the chart can’t use this value: ${reason}`,
  changeValue: "change it, or reset it",
  tellAuthor: "none of your values causes this, so tell the chart’s author",
  yaml: {
    open: "Paste YAML",
    use: "Use it",
    label: (name: string): string => `YAML for ${name}`,
    wrong: (isList: boolean): string => (isList ? "This isn’t a YAML list. Begin each entry with “- ”." : "This isn’t a YAML mapping. Write lines such as “key: value”."),
    read: (isList: boolean): string => `The YAML has become ${isList ? "a list" : "a mapping"}.`,
    keepText: "Keep it as text",
  },
  fixedKey: "The chart sets this key of the database. You can change its value, but only the chart can remove or rename it.",
  otherKeys: "Other keys:",
  noValues: "This chart has no values of its own.",
  allValues: (count: number, name: string): string => `Show all ${plural(count, "value", "values")} of ${name}`,
  database: "Database",
  aboutDatabase: ({ name }: OwnChart): string => `These questions are about rqlite, not about ${name}.`,
  file: "Chart package",
  aboutFile: "The chart, for the flag --chart.",
  notes: "Read the chart’s notes",
  aboutNotes: "The chart’s author has written them.",
  hooks: {
    title: "Hooks of the chart",
    byTool: {
      rqchart: "rqchart runs each hook at its event. A migration runs when the database answers, and before the application.",
      kubectl: "kubectl runs all of them at once, even before the database answers. Deploy with rqchart instead.",
      flux: "Flux runs all of them at once, even before the database answers. Deploy with rqchart instead.",
      argo: "Argo CD runs the early ones before the database exists, so one that needs it fails the first sync.",
      helm: "Helm runs pre-install hooks before the database exists, so one that needs it fails the install.",
    },
    more: "About hooks",
    url: `${REPOSITORY}/blob/main/docs/shipping.md#hooks`,
  },
} as const;
