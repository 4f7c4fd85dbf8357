import { importFile } from "./import.ts";

/** Imports a file that is dropped anywhere on the page. */
export function acceptDroppedFiles(): void {
  addEventListener("dragover", (event) => {
    if (event.dataTransfer?.types.includes("Files") === true) event.preventDefault();
  });
  addEventListener("drop", drop, { capture: true });
}

function drop(event: DragEvent): void {
  const file = event.dataTransfer?.files[0];
  if (file === undefined) return;
  event.preventDefault();
  // Otherwise the editor would also insert the file's text.
  event.stopPropagation();
  void importFile(file);
}
