// The one command that installs or changes a release.
import { TEXT } from "../text.ts";
import { Snippet } from "../ui/snippet.tsx";

const { cli: TEXTS } = TEXT.install;

export const ApplyCommand = ({ title, command }: { title: string; command: string }) => (
  <div class="apply-command">
    <h3>{title}</h3>
    <Snippet label={title} text={`${command}\n`} />
    <p class="about">
      {TEXTS.about}{" "}
      <a href={TEXTS.url} rel="noreferrer" target="_blank">
        {TEXTS.get}
      </a>
    </p>
  </div>
);
