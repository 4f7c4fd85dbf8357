// A command that needs the CLI, with the link to get it.
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";

const { cli: TEXTS } = TEXT.install;

export const CliCommand = ({ label, command, about }: { label: string; command: string; about: string }) => (
  <div class="cli-command">
    <p class="about">
      {about}{" "}
      <a href={TEXTS.url} rel="noreferrer" target="_blank">
        {TEXTS.get}
      </a>
    </p>
    <Snippet label={label} text={`${command.trimEnd()}\n`} />
  </div>
);

/** `generated` has the names of the Secrets that the command creates. */
export const ApplyCommand = ({ command, generated = [] }: { command: string; generated?: readonly string[] }) => (
  <CliCommand label={TEXTS.apply} command={command} about={generated.length === 0 ? TEXTS.about : `${TEXTS.about} ${TEXT.install.generated.byApply(generated)}`} />
);
