// The steps that connect to the cluster: in the way that the user has chosen, and from an application.
import { useState } from "preact/hooks";
import type { Access, Application, Route } from "../engine/types.ts";
import { isForLaptop } from "../state/access.ts";
import { picture } from "../state/results.ts";
import { Step } from "../steps/step.tsx";
import { applicationUser } from "../steps/users.tsx";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { Icon } from "../ui/icon.tsx";
import { Prose } from "../ui/prose.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { Tabs } from "../ui/tabs.tsx";

const { connect: TEXTS } = TEXT.install;

export function ConnectStep({ routes }: { routes: readonly Route[] }) {
  const [selectedAccess, selectAccess] = useState<Access | null>(null);
  const [selectedTitle, selectTitle] = useState("");
  // Routes from outside come first.
  const usual = routes[0]?.access === "cluster" && isForLaptop.value ? "portForward" : routes[0]?.access;
  const [route] = [selectedAccess, usual].flatMap((wanted) => routes.find(({ access }) => access === wanted) ?? []);
  const snippet = route?.snippets.find(({ title }) => title === selectedTitle) ?? route?.snippets[0];
  if (route === undefined || snippet === undefined) return null;
  const tabs = route.snippets.map(({ title }) => ({ id: title, text: title }));
  return (
    <Step title={TEXTS.title}>
      <label class="labelled-select">
        {TEXTS.from}
        <select value={route.access} onChange={(event) => selectAccess(event.currentTarget.value as Access)}>
          {routes.map(({ access }) => (
            <option key={access} value={access}>
              {TEXTS.access[access]}
            </option>
          ))}
        </select>
      </label>
      <p class="address">
        {route.address ? <>{TEXTS.address} <code>{route.address}</code></> : TEXTS.laterAddress}
        {route.access === "portForward" && TEXTS.whileForwarded}
        {route.address && (
          <button type="button" class="quiet" aria-label={TEXTS.copyAddress} title={TEXTS.copyAddress} onClick={() => copy(route.address ?? "")}>
            <Icon name="copy" />
          </button>
        )}
      </p>
      <p class="about">
        <Prose text={picture.value?.users === true ? `${TEXTS.url} ${TEXTS.user}` : TEXTS.url} />
      </p>
      <Tabs name="connect" label={TEXTS.title} tabs={tabs} selected={snippet.title} select={selectTitle} />
      <div role="tabpanel" id="connect-panel" aria-labelledby={`connect-tab-${route.snippets.indexOf(snippet)}`}>
        <Snippet label={snippet.title} text={snippet.text} />
      </div>
    </Step>
  );
}

export function ApplicationStep({ application, isNew }: { application: Application | null; isNew: boolean }) {
  if (application === null) return null;
  const { title, env, olderSecret, ownUser, ca } = TEXT.install.application;
  return (
    <Step title={title}>
      <p class="about">
        {env}. {application.readsUsers && !isNew && olderSecret(applicationUser.value)}
        {!application.readsUsers && picture.value?.users === true && ownUser}
      </p>
      <Snippet label={env} text={application.env} />
      {application.fetchCa && (
        <>
          <p class="about">{ca}.</p>
          <Snippet label={ca} text={application.fetchCa} />
        </>
      )}
    </Step>
  );
}
