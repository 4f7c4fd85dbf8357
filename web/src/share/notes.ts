// Reads the comments of converted values, which say what has changed and what wasn't carried over.

export interface Note {
  text: string;
  /** The entries of a list that follows the text. */
  items: string[];
  /** Values that follow the text as comments, because they are for later. */
  values: string;
}

/** Returns the paragraphs of the comments. Lines of a paragraph have no indentation, entries two spaces, and their further lines four. */
export function readNotes(text: string): Note[] {
  const paragraphs = text.match(/^(# .*\n)+/gm) ?? [];
  return paragraphs.map((paragraph) => {
    const note: Note = { text: "", items: [], values: "" };
    for (const line of paragraph.trimEnd().split("\n").map((comment) => comment.slice(2))) {
      // The page has its own step for the Secrets.
      if (line.startsWith("rqchart import helm ")) continue;
      if (note.values !== "" || (note.text.endsWith(":") && /^\w+:( |$)/.test(line))) note.values += `${line}\n`;
      else if (line.startsWith("    ")) note.items.push(`${note.items.pop() ?? ""} ${line.trim()}`);
      else if (line.startsWith("  ")) note.items.push(line.trim());
      else note.text = `${note.text} ${line}`.trim();
    }
    return note;
  });
}
