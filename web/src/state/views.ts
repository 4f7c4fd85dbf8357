// Which views are open, and how one view leads to a place in another: from a finding to its field, from a field to its lines.
import { batch, computed, signal } from "@preact/signals";
import type { Finding } from "../engine/types.ts";
import { about } from "./about.ts";
import { selectScenario } from "./scenario.ts";

export const SETTINGS_TABS = ["start", "form", "values"] as const;
export const RESULT_TABS = ["manifests", "diagram", "simulate", "changes", "install"] as const;
export type SettingsTab = (typeof SETTINGS_TABS)[number];
export type ResultTab = (typeof RESULT_TABS)[number];

export const settingsTab = signal<SettingsTab>("form");
export const resultTab = signal<ResultTab>("manifests");
/** On a narrow screen only one half of the page is visible. */
export const visibleHalf = signal<"settings" | "result">("settings");
/** The dialog that is open. */
export const dialog = signal<"share" | "import" | "secrets" | "conversion" | "running" | null>(null);

const WIDE = matchMedia("(min-width: 100rem)");
/** Whether form and text are side by side. */
export const isWide = signal(WIDE.matches);
WIDE.addEventListener("change", () => {
  isWide.value = WIDE.matches;
});

/** The text in the form's search field. */
export const settingsQuery = signal("");

/** The place in values.yaml that the editor must show next. Lines and columns start at 1. */
export const targetLine = signal<{ line: number; column: number } | null>(null);
type Target = Pick<Finding, "path" | "line" | "column">;
/** The setting that the form must show next. */
export const targetSetting = signal<Target | null>(null);
/** The setting whose lines are highlighted in the manifests. */
export const highlightedSetting = signal<string | null>(null);
/** Whether the manifests show the settings of a line or an object. */
export const showsOrigins = signal(false);
/** Whether the manifests need to know which setting made which line. */
export const isTracingLines = computed(() => resultTab.value === "manifests" && (showsOrigins.value || highlightedSetting.value !== null));

/** Opens a tab of the settings. This is one step in the browser's history. */
export function showSettings(tab: SettingsTab): void {
  batch(() => {
    settingsTab.value = tab;
    visibleHalf.value = "settings";
  });
}

/** Opens a tab of the result. This is one step in the browser's history. */
export function showResult(tab: ResultTab): void {
  batch(() => {
    resultTab.value = tab;
    visibleHalf.value = "result";
  });
}

/** Opens a tab of the result, and moves the focus there. */
export function goToResult(tab: ResultTab): void {
  showResult(tab);
  // On a narrow screen the panel can take the focus only after it is drawn.
  setTimeout(() => document.getElementById("result-panel")?.focus({ preventScroll: true }));
}

export function showLine(line: number, column = 1): void {
  showSettings("values");
  targetLine.value = { line, column };
}

function showInForm(target: Target): void {
  showSettings("form");
  targetSetting.value = target;
}
export const showSetting = (path: string): void => showInForm({ path });

/** Whether a finding is about the release, which isn't part of the values. */
export const isAboutRelease = ({ path, line, inChart }: Finding): boolean => path === "" && (line ?? inChart ?? null) === null;

/** Shows the place that a finding is about, in the form or in the text, whichever is open. */
export function showFinding(finding: Finding): void {
  if (isAboutRelease(finding)) document.querySelector<HTMLElement>("#release [aria-invalid]")?.focus();
  const line = finding.line ?? null;
  const isFormOpen = settingsTab.value !== "values" && about.value !== null && finding.path !== "";
  if (isFormOpen && !isWide.value) showInForm(finding);
  else if (line !== null) showLine(line, finding.column ?? 1);
  else if (finding.path !== "") showSetting(finding.path);
  if (isWide.value && finding.path !== "") targetSetting.value = finding;
}

/** Shows the lines of the manifests that a setting changes. */
export function showLinesOf(path: string): void {
  highlightedSetting.value = path;
  showResult("manifests");
}

/** Simulates a built-in scenario. */
export function showScenario(name: string): void {
  batch(() => {
    selectScenario(name);
    showResult("simulate");
  });
}
