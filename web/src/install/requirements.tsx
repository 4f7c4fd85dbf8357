// What must exist in the cluster before the manifests are applied. Secrets can be filled in here.
import { useState } from "preact/hooks";
import type { Installation, Requirement } from "../engine/types.ts";
import { release } from "../state/draft.ts";
import { dotted } from "../state/json.ts";
import { notify } from "../state/notice.ts";
import { samples } from "../state/samples.ts";
import { showSetting } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import { Snippet } from "../ui/snippet.tsx";
import { canFillIn, downloadSecrets, fieldsOf, hasUsers, textOf, type } from "./secrets.ts";

export function Requirements({ installation: { requirements, check } }: { installation: Installation }) {
  const { name, namespace } = release.value;
  const toFillIn = requirements.filter(canFillIn);
  const file = `${name}-secrets.yaml`;
  const create = requirements.flatMap(({ command }) => command ?? []);
  return (
    <section>
      <h2>{TEXT.install.before}</h2>
      {samples.value.length > 0 && (
        <p class="banner warning">
          {TEXT.install.samples}{" "}
          {samples.value.map((path) => (
            <button key={path} type="button" class="quiet" onClick={() => showSetting(path)}>
              <code>{dotted(path)}</code>
            </button>
          ))}
        </p>
      )}
      <p class="about">{TEXT.install.beforeAbout}</p>
      <ul class="requirements">
        {requirements.map((one) => (
          <li key={`${one.kind}/${one.name}`}>
            {one.kind} <code>{one.name}</code> <span class="about">{one.purpose}</span>
            {canFillIn(one) && <SecretFields requirement={one} />}
          </li>
        ))}
      </ul>
      {create.length > 0 && <Snippet label={TEXT.install.create} text={`${create.join("\n")}\n`} />}
      {toFillIn.length > 0 && (
        <>
          <p class="downloads">
            <button
              type="button"
              disabled={toFillIn.flatMap(fieldsOf).some((field) => textOf(field) === "")}
              onClick={() => downloadSecrets(file, namespace, toFillIn).catch((error: Error) => notify(error.message))}
            >
              <Icon name="download" /> {TEXT.install.download(file)}
            </button>
          </p>
          <p class="about">{TEXT.install.secretsAbout}</p>
          <Snippet label={TEXT.install.applySecrets} text={`kubectl apply -f ${file} && rm ${file}\n`} />
        </>
      )}
      {check !== null && (
        <details class="more">
          <summary>{TEXT.install.check}</summary>
          <Snippet label={TEXT.install.check} text={`${check}\n`} />
        </details>
      )}
    </section>
  );
}

function SecretFields({ requirement }: { requirement: Requirement }) {
  const [isRevealed, setRevealed] = useState(hasUsers(requirement));
  return (
    <div class="secret-fields">
      {fieldsOf(requirement).map((field) => (
        <label key={field.key}>
          {field.title}
          <input
            {...(field.isSecret && !isRevealed ? { type: "password" as const } : { type: "text" as const })}
            autocomplete="off"
            spellcheck={false}
            value={textOf(field)}
            onInput={(event) => type(field, event.currentTarget.value)}
          />
        </label>
      ))}
      <button type="button" class="quiet" aria-pressed={isRevealed} onClick={() => setRevealed(!isRevealed)}>
        {isRevealed ? TEXT.form.hide : TEXT.form.show}
      </button>
    </div>
  );
}
