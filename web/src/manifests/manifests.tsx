// The tab Manifests: the rendered files, with a search, the lines that the last change touched, and the settings behind each line.
import { computed } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { File as Manifest } from "../engine/types.ts";
import { about } from "../state/about.ts";
import { chart } from "../state/chart.ts";
import { dotted } from "../state/json.ts";
import { origins } from "../state/origins.ts";
import { fileKey, files } from "../state/results.ts";
import { highlightedSetting, showSetting, showsOrigins } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { Icon } from "../ui/icon.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { fileTabs } from "./file-tabs.tsx";
import { FileText } from "./file-text.tsx";
import { stayAtFile, useLastChange } from "./last-change.ts";
import { Objects, Purpose } from "./objects.tsx";
import { clearMatches, lowerCase, query, Search, search, showMatch } from "./search.tsx";
import { ALL, highlightedLines, openFile, OVERVIEW, selectedFile, selectedLine, selectLine } from "./selection.ts";
import { Strip } from "./strip.tsx";
import "../ui/lines.css";

/** Joins all files as `rqchart template` prints them. */
const joinFiles = (manifests: readonly Manifest[]): string =>
  manifests.map(({ template, text }) => `---\n# Source: ${chart.peek()?.name ?? about.peek()?.chart ?? "rqlite"}/${template}\n${text}`).join("");

/** The keys of the files with a match, if the open file has none. */
const otherFilesWithMatch = computed<readonly string[]>(() => {
  const wanted = lowerCase(query.value);
  const found = wanted === "" ? [] : files.value.filter((file) => lowerCase(file.text).includes(wanted)).map(fileKey);
  return openFile.value === ALL || found.includes(openFile.value) ? [] : found;
});

export function Manifests() {
  const panel = useRef<HTMLDivElement>(null);
  const [all, open] = [files.value, openFile.value];
  const single = all.find((file) => fileKey(file) === open);
  const openByUser = useHighlightedSetting(panel);
  const hasSelection = selectedLine.value !== null;
  useLastChange(panel);
  useEffect(() => {
    showsOrigins.value = hasSelection || open === OVERVIEW;
  }, [hasSelection, open]);
  useLayoutEffect(() => panel.current?.scrollTo(0, 0), [single?.template, single?.kind]);
  useEffect(() => clearMatches, []);
  useEffect(() => search(panel.current), [all, open]);
  useEffect(() => showMatch(0), [open]);
  if (all.length === 0) return <p class="empty">{TEXT.manifests.empty}</p>;
  const tabs = [
    { id: OVERVIEW, text: <>{TEXT.manifests.overview}</> },
    ...fileTabs(all, single),
    { id: ALL, text: <>{TEXT.manifests.all}</> },
  ];
  const openByButton = (file: string): void => {
    // The button disappears, so the focus moves to the text.
    panel.current?.focus();
    openByUser(file);
  };
  const shown = open === ALL ? all : all.filter((file) => fileKey(file) === open);
  return (
    <div class="manifests">
      <Strip />
      <Tabs name="file" label={TEXT.manifests.files} tabs={tabs} selected={open} select={openByUser} class="files" />
      <div class="manifest-tools">
        <Search
          element={panel}
          showOtherFile={() => {
            const [first] = otherFilesWithMatch.peek();
            if (first !== undefined) openByUser(first);
          }}
        />
        {otherFilesWithMatch.value.length > 0 && (
          <button type="button" class="quiet" onClick={() => openByButton(ALL)}>
            {TEXT.manifests.otherFiles(otherFilesWithMatch.value.length)}
          </button>
        )}
        <button type="button" onClick={() => copy(single?.text ?? joinFiles(all))}>
          <Icon name="copy" /> {TEXT.copy}
        </button>
      </div>
      <div
        class="panel code"
        role="tabpanel"
        id="file-panel"
        aria-labelledby={`file-tab-${tabs.findIndex((tab) => tab.id === open)}`}
        tabIndex={0}
        ref={panel}
        onKeyDown={selectByKey}
      >
        {open === OVERVIEW && <Objects open={openByButton} />}
        {shown.map((file) => (
          <FileText key={fileKey(file)} file={file} isPart={open === ALL} />
        ))}
      </div>
      <div class="manifest-notes">
        {single !== undefined && !hasSelection && <Purpose file={single} />}
        {open !== OVERVIEW && <LineOrigins />}
      </div>
    </div>
  );
}

/**
 * When another setting is highlighted, opens a file with its lines and scrolls to them. Returns the function that opens a file for the
 * user, who then isn't led away from it.
 */
function useHighlightedSetting(panel: { current: HTMLElement | null }): (file: string) => void {
  const [setting, lines, open] = [highlightedSetting.value, highlightedLines.value, openFile.value];
  const mustShow = useRef(false);
  useEffect(() => {
    mustShow.current = true;
  }, [setting]);
  useEffect(() => {
    if (!mustShow.current || lines.size === 0) return;
    const [first = ALL] = lines.keys();
    if (open !== ALL && !lines.has(open)) selectedFile.value = first;
    else {
      mustShow.current = false;
      panel.current?.querySelector(".line.highlighted")?.scrollIntoView({ block: "center" });
    }
  }, [setting, lines, open]);
  return (file) => {
    mustShow.current = false;
    stayAtFile();
    selectedFile.value = file;
  };
}

/** Enter selects the first visible line, arrow keys move the selection, and Escape ends it. */
function selectByKey(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  const panel = event.currentTarget;
  if (event.target !== panel) return;
  const lines = [...panel.querySelectorAll<HTMLElement>(".line:not(.folded > *)")];
  const selected = lines.findIndex((line) => line.classList.contains("selected"));
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (event.key === "Escape" && selected >= 0) selectLine(null);
  else if (event.key === "Enter") {
    const { top } = panel.getBoundingClientRect();
    lines.find((line) => line.getBoundingClientRect().top >= top)?.click();
  } else if (step !== undefined && selected >= 0) {
    const next = lines[selected + step];
    next?.click();
    next?.scrollIntoView({ block: "nearest" });
  } else return;
  event.preventDefault();
}

/** The settings that the selected line comes from. */
function LineOrigins() {
  const element = useRef<HTMLParagraphElement>(null);
  const [selected, known] = [selectedLine.value, origins.value];
  useEffect(() => {
    // On small screens this is below the visible part.
    if (selected !== null) element.current?.scrollIntoView({ block: "nearest" });
  }, [selected, known]);
  return (
    <p class="origins" role="status" ref={element}>
      {selected === null ? TEXT.manifests.originsHint : known === null ? TEXT.findings.checking : <OriginList file={selected.file} line={selected.line} />}
    </p>
  );
}

function OriginList({ file, line }: { file: string; line: number }) {
  const known = origins.value;
  const settings = known?.documents.find((document) => fileKey(document) === file)?.lines[line] ?? [];
  const paths = settings.flatMap((index) => known?.settings[index] ?? []);
  return (
    <>
      {TEXT.manifests.line(line + 1)}: {paths.length === 0 ? TEXT.manifests.noOrigins : TEXT.manifests.origins}{" "}
      {paths.map((path) => (
        <button type="button" class="quiet" key={path} onClick={() => showSetting(path)}>
          <code>{dotted(path)}</code>
        </button>
      ))}
    </>
  );
}
