import { useEffect, useState } from "preact/hooks";
import { renameRelease } from "../start/names.ts";
import { about } from "../state/about.ts";
import { chart } from "../state/chart.ts";
import { areChartsLoaded } from "../state/charts.ts";
import { canRedo, canUndo, release, setRelease } from "../state/draft.ts";
import { hostedName } from "../state/host.ts";
import { findings } from "../state/results.ts";
import { redo, undo } from "../state/undo.ts";
import { dialog, isAboutRelease } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { DownloadButton } from "./download-button.tsx";
import { theme, type Theme } from "./theme.ts";

const PAGE_TITLE = document.title;

export function Header() {
  const name = areChartsLoaded.value ? (chart.value?.name ?? null) : hostedName;
  useEffect(() => {
    document.title = name ?? PAGE_TITLE;
  }, [name]);
  return (
    <header>
      <h1>
        <svg viewBox="0 0 32 32" aria-hidden="true">
          <rect width="32" height="32" rx="7" class="logo-back" />
          <path d="M16 9v14M16 16 8 21m8-5 8 5" class="logo-lines" />
          <circle cx="16" cy="8" r="3.500" class="logo-leader" />
          <circle cx="8" cy="22" r="3.500" class="logo-pod" />
          <circle cx="24" cy="22" r="3.500" class="logo-pod" />
        </svg>
        <span class="chart-name">{name ?? TEXT.title}</span> <small>{(name === null ? about.value : chart.value)?.version}</small>
      </h1>
      <p class="tagline">
        <span>{name === null ? TEXT.tagline : TEXT.chart.tagline}</span>
      </p>
      <ReleaseFields />
      <div class="actions">
        <button type="button" aria-disabled={!canUndo.value} onClick={undo} aria-label={TEXT.menu.undo} title={TEXT.menu.undo}>
          <Icon name="undo" />
        </button>
        <button type="button" aria-disabled={!canRedo.value} onClick={redo} aria-label={TEXT.menu.redo} title={TEXT.menu.redo}>
          <Icon name="redo" />
        </button>
        <button
          type="button"
          aria-label={TEXT.menu.import}
          onClick={() => {
            dialog.value = "import";
          }}
        >
          <Icon name="import" /> <span>{TEXT.menu.import}</span>
        </button>
        <button
          type="button"
          aria-label={TEXT.menu.share}
          onClick={() => {
            dialog.value = "share";
          }}
        >
          <Icon name="share" /> <span>{TEXT.menu.share}</span>
        </button>
        <label class="theme" title={TEXT.menu.theme}>
          <Icon name="theme" />
          <select
            aria-label={TEXT.menu.theme}
            value={theme.value}
            onChange={(event) => {
              theme.value = event.currentTarget.value as Theme;
            }}
          >
            {Object.entries(TEXT.menu.themes).map(([id, title]) => (
              <option key={id} value={id}>
                {title}
              </option>
            ))}
          </select>
        </label>
        <DownloadButton />
      </div>
    </header>
  );
}

/** The release's fields. On a phone a button shows and hides them. They stay visible while one is focused or has an error. */
function ReleaseFields() {
  const [isOpen, setOpen] = useState(false);
  const { name, namespace, kubeVersion } = release.value;
  const problems = findings.value.filter((finding) => finding.severity === "error" && isAboutRelease(finding));
  const common = (value: string) => ({
    type: "text" as const,
    spellcheck: false,
    autocomplete: "off",
    value,
    // Findings about the release have no path, but quote the value that they are about.
    "aria-invalid": problems.some(({ message }) => message.includes(JSON.stringify(value))) ? ("true" as const) : undefined,
  });
  return (
    <>
      <button
        type="button"
        class="fold icon"
        aria-label={TEXT.menu.more}
        title={TEXT.menu.more}
        aria-expanded={isOpen || problems.length > 0}
        aria-controls="release"
        onClick={() => setOpen(!isOpen)}
      >
        <Icon name="down" />
      </button>
      <div class="release" id="release" role="group" aria-label={TEXT.release.title} onFocusIn={() => setOpen(true)}>
        <label>
          {TEXT.release.name}
          <input {...common(name)} onInput={(event) => renameRelease(event.currentTarget.value)} />
        </label>
        <label>
          {TEXT.release.namespace}
          <input {...common(namespace)} onInput={(event) => setRelease({ namespace: event.currentTarget.value }, "namespace")} />
        </label>
        <label class="kube">
          {TEXT.release.kubeVersion}
          <input
            {...common(kubeVersion ?? "")}
            placeholder={TEXT.release.anyKubeVersion}
            onInput={(event) => setRelease({ kubeVersion: event.currentTarget.value || undefined }, "kubeVersion")}
          />
        </label>
      </div>
    </>
  );
}
