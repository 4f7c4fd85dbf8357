// The step that makes the Secret with users. The passwords stay in this tab's memory: they are never stored and in no link.
import { computed, effect, type Signal, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { messageOf } from "../engine/errors.ts";
import type { Requirement, UsersRequest } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { isFilled } from "../state/features.ts";
import { areTexts } from "../state/json.ts";
import { notify } from "../state/notice.ts";
import { podPasswords, randomPassword } from "../state/password.ts";
import { allValues, files } from "../state/results.ts";
import { load, NEW_TABS, save } from "../state/store.ts";
import { TEXT } from "../text.ts";
import { copy } from "../ui/copy.ts";
import { download } from "../ui/download.ts";
import { Icon } from "../ui/icon.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { useAnswer } from "../ui/use-answer.ts";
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
const ADMIN = "admin";

/** `others` are those of the pods' own users. */
const newPasswords = () => ({ password: signal(randomPassword()), adminPassword: signal(randomPassword()), others: podPasswords() });
/** By the ID of their Secret. So each download of one Secret has the same passwords, and no other Secret has them. */
const passwords = new Map<string, ReturnType<typeof newPasswords>>();
function passwordsOf(id: string) {
  const known = passwords.get(id) ?? newPasswords();
  passwords.set(id, known);
  return known;
}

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

async function downloadUsers(users: UsersRequest): Promise<void> {
  const [id, { namespace }] = [idOf(users.secret), release.peek()];
  try {
    download(`${users.secret}.yaml`, await ask("secrets", { namespace, secrets: {}, users }), "application/yaml");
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

interface InputProps {
  title: string;
  /** A text that is no signal can't be changed. */
  text: Signal<string> | string;
  /** The ID of the element that says what is wrong with it. */
  mistakeId: string | undefined;
}

const Input = ({ title, text, mistakeId }: InputProps) => (
  <label>
    {title}
    <input
      type="text"
      autocomplete="off"
      spellcheck={false}
      readOnly={typeof text === "string"}
      aria-invalid={mistakeId === undefined ? undefined : "true"}
      aria-describedby={mistakeId}
      value={typeof text === "string" ? text : text.value}
      onInput={(event) => {
        if (typeof text !== "string") text.value = event.currentTarget.value;
      }}
    />
  </label>
);

interface UserProps {
  kind: "app" | "admin";
  name: Signal<string> | string;
  secret: Signal<string>;
  mistakes: Partial<Record<"name" | "password", string | null | undefined>>;
}

function UserFields({ kind, name, secret, mistakes }: UserProps) {
  const mistakeId = (field: "name" | "password"): string | undefined => (mistakes[field] ? `${kind}-${field}-mistake` : undefined);
  return (
    <>
      <div class="secret-fields">
        <Input title={TEXTS[kind].name} text={name} mistakeId={mistakeId("name")} />
        <Input title={TEXTS[kind].password} text={secret} mistakeId={mistakeId("password")} />
        <button type="button" aria-label={`${TEXT.copy}: ${TEXTS[kind].password}`} onClick={() => copy(secret.peek())}>
          <Icon name="copy" /> {TEXT.copy}
        </button>
      </div>
      {(["name", "password"] as const).filter(mistakeId).map((field) => (
        <p key={field} class="problem" role="alert" id={mistakeId(field)}>
          {TEXTS[kind][field]}: {mistakes[field]}
        </p>
      ))}
      <p class="about">{TEXTS[kind].permissions}</p>
      {secret.value !== "" && secret.value.length < MIN_LENGTH && <p class="banner warning">{TEXTS.isShort(MIN_LENGTH)}</p>}
    </>
  );
}

function NewPassword({ secret, address }: UsersProps) {
  const { password, adminPassword, others } = passwordsOf(idOf(secret));
  const logins = { username: username.value, password: password.value, adminPassword: adminPassword.value };
  const users = { secret, logins, others, address };
  const last = made.value.get(idOf(secret)) ?? null;
  const { answer: mistakes } = useAnswer(async () => ask("logins", logins), JSON.stringify(logins));
  return (
    <>
      <UserFields kind="app" name={username} secret={password} mistakes={{ name: mistakes?.username, password: mistakes?.password }} />
      <UserFields kind="admin" name={ADMIN} secret={adminPassword} mistakes={{ password: mistakes?.adminPassword }} />
      <FileButton
        name={`${secret}.yaml`}
        state={last === null ? "missing" : JSON.stringify(last) === JSON.stringify(users) ? "current" : "outdated"}
        obstacle={Object.values(mistakes ?? {}).some(Boolean) ? TEXTS.hasMistake : null}
        download={() => downloadUsers(users)}
        about={last === null ? TEXTS.isNew : TEXTS.keep}
      />
    </>
  );
}
