// The parts that the steps of the checklist share.
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";
import "./steps.css";

export const Step = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <li>
    <h2>{title}</h2>
    {children}
  </li>
);

/** Whether a file was downloaded, and still has what the page shows. */
export type FileState = "missing" | "current" | "outdated";

interface FileButtonProps {
  name: string;
  state: FileState;
  /** Why it can't be downloaded now. */
  obstacle: string | null;
  download: () => unknown;
  /** What the file is for. */
  about: string;
}

/** A button that downloads a file, with the file's state or the reason why it is disabled. */
export function FileButton({ name, state, obstacle, download, about }: FileButtonProps) {
  const id = useId();
  const isNeeded = state !== "current";
  return (
    <p class="file-button">
      <button type="button" class={isNeeded ? "main" : ""} disabled={obstacle !== null} aria-describedby={id} onClick={download}>
        <Icon name="download" /> {TEXT.install.download(name)}
      </button>
      <span id={id} class="about">
        {(obstacle !== null || state !== "missing") && <strong class={obstacle !== null || isNeeded ? "warning" : "fine"}>{obstacle ?? TEXT.install.states[state]} </strong>}
        {about}
      </span>
    </p>
  );
}
