// The page: settings on the left, the result on the right.
import { computed } from "@preact/signals";
import type { ComponentChild } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { Changes } from "../changes/changes.tsx";
import { Diagram } from "../diagram/diagram.tsx";
import { Values } from "../editor/editor.tsx";
import { answerTime, crash, engineState, hasNoEngine } from "../engine/status.ts";
import { Form } from "../form/form.tsx";
import { UnreadableNote } from "../form/unreadable-note.tsx";
import { Install } from "../install/install.tsx";
import { Manifests } from "../manifests/manifests.tsx";
import { updatePage } from "../offline/register.ts";
import { acceptConversion, offerConversion } from "../share/conversion.ts";
import { Dialogs } from "../share/dialogs.tsx";
import { linkError } from "../share/link.ts";
import { Simulate } from "../simulate/simulate.tsx";
import { PasswordStep } from "../start/password-step.tsx";
import { Start } from "../start/start.tsx";
import { about, hasAboutFailed } from "../state/about.ts";
import { chart } from "../state/chart.ts";
import { areChartsLoaded } from "../state/charts.ts";
import { startsEmpty } from "../state/draft.ts";
import { notice } from "../state/notice.ts";
import { checkedDraft, errors, failure, hasEarlierResult, isOutdated, isUnreadable } from "../state/results.ts";
import { isStored } from "../state/storing.ts";
import { isUnfinished } from "../state/unfinished.ts";
import { dialog, isWide, RESULT_TABS, type ResultTab, resultTab, SETTINGS_TABS, settingsTab, showResult, showSettings, visibleHalf } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { ChartBanners } from "./chart-banners.tsx";
import { ClusterBar } from "./cluster-bar.tsx";
import { DownloadButton } from "./download-button.tsx";
import { Findings } from "./findings.tsx";
import { Header } from "./header.tsx";
import { Unfinished } from "./unfinished.tsx";

export function Page() {
  // On a narrow screen the other half begins at its top. Elsewhere the page doesn't scroll.
  useLayoutEffect(() => scrollTo(0, 0), [visibleHalf.value]);
  return (
    <>
      <a class="skip" href="#result" onClick={skipToResult}>
        {TEXT.skip}
      </a>
      <Header />
      <Banners />
      <ClusterBar />
      <main class={`halves show-${visibleHalf.value}`}>
        <Settings />
        <Result />
      </main>
      <StatusBar />
      <nav class="half-switch" aria-label={TEXT.views.switch}>
        {(["settings", "result"] as const).map((half) => (
          <button
            type="button"
            key={half}
            aria-pressed={visibleHalf.value === half}
            onClick={() => {
              visibleHalf.value = half;
            }}
          >
            {TEXT.views[half]}
            {half === "settings" && errors.value.length > 0 && <span class="count error">{TEXT.findings.errors(errors.value.length)}</span>}
          </button>
        ))}
        <DownloadButton />
      </nav>
      {dialog.value !== null && <Dialogs />}
    </>
  );
}

function skipToResult(event: Event): void {
  // The address must keep the draft's link.
  event.preventDefault();
  visibleHalf.value = "result";
  setTimeout(() => document.getElementById("result")?.focus());
}

function Settings() {
  // On a wide screen values.yaml is always open.
  const tabs = SETTINGS_TABS.filter((id) => id !== "values" || !isWide.value);
  const selected = tabs.find((id) => id === settingsTab.value) ?? "form";
  return (
    <>
      <section class="pane settings-pane" aria-label={TEXT.views.settings}>
        <Tabs
          name="settings"
          label={TEXT.views.settings}
          tabs={tabs.map((id) => ({ id, text: TEXT.views[id] }))}
          selected={selected}
          select={showSettings}
        />
        <div class="panel" role="tabpanel" id="settings-panel" aria-labelledby={`settings-tab-${tabs.indexOf(selected)}`}>
          {selected === "values" ? <Values /> : <FormWhenReady isShort={selected === "start"} />}
        </div>
        <Findings />
      </section>
      {isWide.value && (
        <section class="pane text-pane" aria-label={TEXT.views.values}>
          <Values />
        </section>
      )}
    </>
  );
}

/** Whether the form can show the values. Any but the defaults are only known after the engine has read them. */
const areValuesKnown = computed(() => checkedDraft.value !== null || failure.value !== null || (startsEmpty && !hasNoEngine.value));

function FormWhenReady({ isShort }: { isShort: boolean }) {
  // The fields keep their settings, so another chart needs new ones.
  const key = useMemo(Math.random, [chart.value]);
  if (isUnreadable.value) return <UnreadableNote />;
  if (about.value !== null && areChartsLoaded.value && areValuesKnown.value) return isShort ? <Start key={key} /> : <Form key={key} />;
  return <p class="empty">{hasAboutFailed.value ? TEXT.form.failed : TEXT.engine[engineState.value]}</p>;
}

/** Whether there is a cluster to show. After a reload with errors in the values there was none without. */
const hasResult = computed(() => !isOutdated.value || hasEarlierResult.value);
/** The tabs that show the last cluster without errors. */
const RENDERED: Partial<Record<ResultTab, () => ComponentChild>> = {
  diagram: () => <Diagram />,
  simulate: () => <Simulate />,
  manifests: () => <Manifests />,
};

function Result() {
  const tab = resultTab.value;
  // No answer that can be missing matters to a simulation, and it has a note of its own about errors.
  const isDraft = isUnfinished.value && tab !== "simulate";
  return (
    <section class="pane result-pane" aria-label={TEXT.views.result} id="result" tabIndex={-1}>
      <Tabs
        name="result"
        label={TEXT.views.result}
        tabs={RESULT_TABS.map((id) => ({ id, text: TEXT.views[id] }))}
        selected={tab}
        select={showResult}
      />
      {isDraft && <Unfinished />}
      <div class={isDraft ? "panel unfinished" : "panel"} role="tabpanel" id="result-panel" aria-labelledby={`result-tab-${RESULT_TABS.indexOf(tab)}`} tabIndex={0}>
        {hasResult.value ? RENDERED[tab]?.() : tab in RENDERED && <p class="empty">{TEXT.noResult}</p>}
        {tab === "changes" && <Changes />}
        {tab === "install" && <Install beforeApply={<PasswordStep />} />}
      </div>
    </section>
  );
}

/** A bar that is always there, so that a message covers nothing and moves nothing. */
function StatusBar() {
  return (
    <footer class="status">
      <Notice />
      <AnswerTime />
    </footer>
  );
}

function AnswerTime() {
  return <p class="answer-time">{answerTime.value > 0 && TEXT.engine.answerTime(answerTime.value)}</p>;
}

function Notice() {
  const current = notice.value;
  const errorCount = current?.draft !== undefined && current.draft === checkedDraft.value ? errors.value.length : 0;
  return (
    <p class={current === null ? "unseen" : "banner notice"} role="status">
      {current?.message} {errorCount > 0 && TEXT.findings.found(errorCount)}
      {current !== null && (
        <CloseButton
          close={() => {
            notice.value = null;
          }}
        />
      )}
    </p>
  );
}

function Banners() {
  return (
    <div class="banners">
      {(crash.value !== null || hasNoEngine.value) && <EngineFailure />}
      <ChartBanners />
      {!isStored.value && <p class="banner warning">{TEXT.values.notStored}</p>}
      {failure.value !== null && crash.value === null && (
        <p class="banner error" role="alert">
          {failure.value}
        </p>
      )}
      {linkError.value !== null && (
        <p class="banner error" role="alert">
          {TEXT.share.unreadable} <Prose text={linkError.value} />
          <CloseButton
            close={() => {
              linkError.value = null;
            }}
          />
        </p>
      )}
      {acceptConversion.value !== null && (
        <p class="banner">
          {TEXT.conversion.maybe}{" "}
          <button type="button" onClick={acceptConversion.value}>
            {TEXT.conversion.convert}
          </button>
          <CloseButton close={() => offerConversion(null)} />
        </p>
      )}
      {updatePage.value !== null && (
        <p class="banner">
          {TEXT.version.available}{" "}
          <button type="button" onClick={updatePage.value}>
            {TEXT.version.update}
          </button>
        </p>
      )}
    </div>
  );
}

function EngineFailure() {
  return (
    <div class="banner error" role="alert">
      {hasNoEngine.value ? TEXT.engine[engineState.value] : TEXT.engine.crashed}{" "}
      <a href={TEXT.engine.reportAt} rel="noreferrer" target="_blank">
        {TEXT.engine.report}
      </a>
      {crash.value !== null && (
        <details>
          <summary>{TEXT.engine.details}</summary>
          <pre>{crash.value}</pre>
        </details>
      )}
      {!hasNoEngine.value && (
        <CloseButton
          close={() => {
            crash.value = null;
          }}
        />
      )}
    </div>
  );
}

function CloseButton({ close }: { close: () => void }) {
  return (
    <button type="button" class="quiet" onClick={close}>
      {TEXT.menu.close}
    </button>
  );
}
