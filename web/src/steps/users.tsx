// The step that makes the Secret with users. The passwords stay in this tab's memory: they are never stored and in no link.
import { computed, effect, type Signal, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Requirement, UsersRequest } from "../engine/types.ts";
import { areTexts, release } from "../state/draft.ts";
import { isFilled } from "../state/features.ts";
import { notify } from "../state/notice.ts";
import { podPasswords, randomPassword } from "../state/password.ts";
import { allValues, files } from "../state/results.ts";
import { load, NEW_TABS, save } from "../state/store.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { download } from "../ui/download.ts";
import { Icon } from "../ui/icon.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { FileButton, Step } from "./step.tsx";

const { users: TEXTS } = TEXT.install;

/** Whether it is a Secret with users. Its name must need no quotes in the commands below. */
export const hasUsers = ({ kind, name, keys }: Requirement): boolean => kind === "Secret" && keys.includes("users.json") && /^[a-z\d][a-z\d.-]*$/.test(name);

const APP = "app";
const username = signal(APP);
/** The user that an application logs in as. A generated Secret has no other. */
export const applicationUser = computed(() => (isFilled(allValues.value, "/auth/generate") ? APP : username.value));
/** The user whose password a pod of the chart reads from the Secret. */
const expectedUser = computed(() => {
  const texts = release.value.chart === undefined ? [] : files.value.map(({ text }) => text);
  return texts.flatMap((text) => /\bkey: "?user\.(?!admin\.)([\w-]+)\.password/.exec(text)?.[1] ?? [])[0];
});
effect(() => {
  username.value = expectedUser.value ?? APP;
});
const password = signal(randomPassword());
const ADMIN = "admin";
const adminPassword = signal(randomPassword());
/** The passwords of the pods' own users. They are the same in each download. */
const others = podPasswords();

/** The Secrets that this page has made a password for since it was loaded, by ID, each with its last download. */
const made = signal<ReadonlyMap<string, UsersRequest | null>>(new Map());
function setMade(id: string, downloaded: UsersRequest | null): void {
  made.value = new Map(made.peek()).set(id, downloaded);
}

/** A shorter password gets a warning. */
const MIN_LENGTH = 12;

const MAX_STORED = 50;
/** Returns the IDs of the Secrets that were downloaded in this browser, also in other tabs and before a reload. */
const downloadedIds = (): string[] => load("secrets", areTexts) ?? [];

interface UsersProps {
  secret: string;
  /** The address of the Service for clients, which applications read from the Secret. */
  address: string | null;
}

const idOf = (secret: string): string => `${release.value.namespace}/${secret}`;

async function downloadUsers({ secret, address }: UsersProps): Promise<void> {
  const [id, { namespace }] = [idOf(secret), release.peek()];
  const users = { secret, username: username.peek(), password: password.peek(), adminPassword: adminPassword.peek(), others, address };
  try {
    download(`${secret}.yaml`, await ask("secrets", { namespace, secrets: {}, users }), "application/yaml");
    save("secrets", [...new Set([id, ...downloadedIds()])].slice(0, MAX_STORED), [NEW_TABS]);
    setMade(id, users);
  } catch (error) {
    notify(`${TEXT.install.downloadFailed} ${messageOf(error) ?? ""}`);
  }
}

export function UsersStep({ secret, address }: UsersProps) {
  const isForgotten = !made.value.has(idOf(secret)) && downloadedIds().includes(idOf(secret));
  return (
    <Step title={TEXTS.title}>
      {isForgotten ? <EarlierPassword secret={secret} /> : <NewPassword secret={secret} address={address} />}
      {/* Unlike apply, create never replaces the passwords of a running cluster. */}
      <Snippet label={TEXTS.create} text={`kubectl create -f ${secret}.yaml && rm ${secret}.yaml\n`} />
    </Step>
  );
}

function EarlierPassword({ secret }: { secret: string }) {
  const template = `'{{index .data "users.json" | base64decode}}'`;
  return (
    <>
      <p>
        {TEXTS.forgotten(`${secret}.yaml`)}{" "}
        <button type="button" onClick={() => setMade(idOf(secret), null)}>
          {TEXTS.again}
        </button>
      </p>
      <details class="more">
        <summary>{TEXTS.read}</summary>
        <Snippet label={TEXTS.read} text={`kubectl get secret ${secret} --namespace ${release.value.namespace} -o go-template=${template}\n`} />
      </details>
    </>
  );
}

/** A text that is no signal can't be changed. */
const Input = ({ title, text }: { title: string; text: Signal<string> | string }) => (
  <label>
    {title}
    <input
      type="text"
      autocomplete="off"
      spellcheck={false}
      readOnly={typeof text === "string"}
      value={typeof text === "string" ? text : text.value}
      onInput={(event) => {
        if (typeof text !== "string") text.value = event.currentTarget.value;
      }}
    />
  </label>
);

const UserFields = ({ kind, name, secret }: { kind: "app" | "admin"; name: Signal<string> | string; secret: Signal<string> }) => (
  <>
    <div class="secret-fields">
      <Input title={TEXTS[kind].name} text={name} />
      <Input title={TEXTS[kind].password} text={secret} />
      <button type="button" aria-label={`${TEXT.copy}: ${TEXTS[kind].password}`} onClick={() => copy(secret.peek())}>
        <Icon name="copy" /> {TEXT.copy}
      </button>
    </div>
    <p class="about">{TEXTS[kind].permissions}</p>
    {secret.value !== "" && secret.value.length < MIN_LENGTH && <p class="banner warning">{TEXTS.isShort(MIN_LENGTH)}</p>}
  </>
);

/** Returns why the Secret can't be made, or null. */
function findMistake(): string | null {
  if ([username, password, adminPassword].some(({ value }) => value === "")) return TEXTS.isEmpty;
  return username.value === ADMIN || password.value === adminPassword.value ? TEXTS.isSame : null;
}

function NewPassword({ secret, address }: UsersProps) {
  const last = made.value.get(idOf(secret)) ?? null;
  const isCurrent = last?.username === username.value && last.password === password.value && last.adminPassword === adminPassword.value && last.address === address;
  return (
    <>
      <UserFields kind="app" name={username} secret={password} />
      <UserFields kind="admin" name={ADMIN} secret={adminPassword} />
      <FileButton
        name={`${secret}.yaml`}
        state={last === null ? "missing" : isCurrent ? "current" : "outdated"}
        obstacle={findMistake()}
        download={() => downloadUsers({ secret, address })}
        about={last === null ? TEXTS.isNew : TEXTS.keep}
      />
    </>
  );
}
