/** Shows a sentence of the engine. Text in backticks is code. */
export function Prose({ text }: { text: string }) {
  const parts = text.split("`");
  // With an odd number of backticks one of them isn't markup.
  if (parts.length % 2 === 0) return <>{text}</>;
  return <>{parts.map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part))}</>;
}

/** Returns the first sentence of a text, and the rest. */
export function splitFirstSentence(text: string): [string, string] {
  const [first = text] = /^.*?((?<!\be\.g|\bi\.e)[.!?](?= )|$)/im.exec(text) ?? [];
  return [first, text.slice(first.length).trim()];
}
