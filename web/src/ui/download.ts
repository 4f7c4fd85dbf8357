/** Offers a text or bytes as a download. */
export function download(name: string, content: string | Uint8Array<ArrayBuffer>, type: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content], { type }));
  link.download = name;
  document.body.append(link);
  link.click();
  link.remove();
  // By then the browser has long started to read it.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
