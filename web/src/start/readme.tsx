// A chart's README. A stranger may have written it, so it is only text: it has no links, and loads no pictures.
import { useState } from "preact/hooks";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";

/** Longer ones are cut. The package has the whole file. */
const MAX_LENGTH = 200_000;

/** Removes pictures and the marks of bold text, and writes the address of a link after its text. */
const plain = (markdown: string): string =>
  markdown
    .replace(/!\[[^[\]]*\]\([^()]*\)/g, "")
    .replace(/\[([^[\]]*)\]\(([^()\s]*)\)/g, (_, title: string, url: string) => (title !== "" && url.startsWith("http") && url !== title ? `${title} (${url})` : title))
    .replace(/\*\*([^*\n]+)\*\*/g, "$1")
    .trim();

function Paragraph({ text }: { text: string }) {
  if (/^#+ /.test(text)) return <h3>{text.replace(/^#+ /, "")}</h3>;
  if (/^\|? *:?-{3,}:? *\|/m.test(text)) return <pre tabIndex={0}>{text}</pre>;
  return (
    <p>
      <Prose text={text.replace(/\n(?! *([-*]|\d+\.) )/g, " ")} />
    </p>
  );
}

function Blocks({ markdown }: { markdown: string }) {
  // The odd parts are between fences.
  return markdown.split(/^ *```.*\n?/m).map((part, index) => {
    if (index % 2 === 1) return <pre key={index} tabIndex={0}>{part.trimEnd()}</pre>;
    const paragraphs = part.replace(/^#+ .*/gm, "\n$&\n").split(/\n *\n/).map(plain).filter(Boolean);
    return paragraphs.map((text, at) => <Paragraph key={`${index} ${at}`} text={text} />);
  });
}

export function Readme({ text }: { text: string }) {
  const [isOpen, setOpen] = useState(false);
  if (text.trim() === "") return null;
  return (
    <details class="readme" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{TEXT.chart.readme}</summary>
      {isOpen && <Blocks markdown={text.slice(0, MAX_LENGTH)} />}
      {isOpen && text.length > MAX_LENGTH && <p class="about">{TEXT.chart.readmeCut}</p>}
    </details>
  );
}
