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

export const ApplyCommand = ({ command }: { command: string }) => <CliCommand label={TEXTS.apply} command={command} about={TEXTS.about} />;
