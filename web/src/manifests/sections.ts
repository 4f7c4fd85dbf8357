// Divides a manifest into the lines to review and the chart's own files, which are folded.

/** The lines from `start` to before `end`. */
export interface Section {
  start: number;
  end: number;
  /** The name of the file that these lines are, if they are folded. */
  folded: string | undefined;
}

/** The keys of those files, by template. The user's SQL and settings stay visible. */
const FOLDED: readonly [template: string, key: RegExp][] = [
  ["templates/configmap-scripts", /^ {2}(\S+\.sh): \|/],
  ["templates/configmap-dashboard", /^ {2}(\S+\.json): \|/],
];

export function sectionsOf(template: string, lines: readonly string[]): Section[] {
  const key = FOLDED.find(([name]) => template.startsWith(name))?.[1];
  let last: Section = { start: 0, end: lines.length, folded: undefined };
  const sections = [last];
  const begin = (start: number, folded?: string): void => {
    last.end = start;
    last = { start, end: lines.length, folded };
    sections.push(last);
  };
  lines.forEach((line, index) => {
    if (last.folded !== undefined && /^ {0,2}\S/.test(line)) begin(index);
    const name = key?.exec(line)?.[1];
    if (name !== undefined) begin(index + 1, name);
  });
  return sections;
}
