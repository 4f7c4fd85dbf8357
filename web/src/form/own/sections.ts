// Divides a chart's own values into sections, in the order of its values.yaml.
import { leaves, type Setting } from "../schema.ts";

/** A part of the form that folds. */
export interface Group {
  id: string;
  title: string;
  settings: Setting[];
  /** The settings and their children that have a field. */
  fields: Setting[];
  /** The sections of an object with many fields. */
  parts: Group[];
}

/** An object with more fields than this has sections. */
const MAX_FIELDS = 12;

/** Returns each object alone, and the values between them in runs. */
function runsOf(settings: readonly Setting[]): Setting[][] {
  const runs: Setting[][] = [];
  for (const setting of settings) {
    const last = runs.at(-1);
    if (last === undefined || last.length === MAX_FIELDS || setting.kind === "object" || last[0]?.kind === "object") runs.push([setting]);
    else last.push(setting);
  }
  return runs;
}

export function sectionOf(settings: Setting[]): Group {
  const [first] = settings;
  const fields = leaves(settings);
  const parts = fields.length > MAX_FIELDS ? runsOf(first?.children ?? []).map(sectionOf) : [];
  return { id: first?.path ?? "", title: settings.map(({ title }) => title).join(", "), settings, fields, parts };
}
