// The package in `chart.tgz` beside the page. The other modules wait for it, because the chart's name decides where drafts are stored.

export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;
const streamOf = (bytes: Uint8Array<ArrayBuffer>) => new Blob([bytes]).stream();

/** The file is empty unless the host has replaced it. */
async function fetchPackage(): Promise<Uint8Array<ArrayBuffer> | null> {
  const response = await fetch("chart.tgz", { cache: "no-cache" });
  if (!response.ok) return null;
  const bytes = new Uint8Array(await response.arrayBuffer());
  // Some servers declare the gzip of such a file as its encoding, so the browser unpacks it.
  const isTar = new TextDecoder().decode(bytes.subarray(257, 262)) === "ustar";
  if (!isTar) return bytes.length === 0 ? null : bytes;
  return new Uint8Array(await new Response(streamOf(bytes).pipeThrough(new CompressionStream("gzip"))).arrayBuffer());
}

/** A package has its files in a folder with the chart's name, and a tar archive begins with a path. */
async function nameIn(archive: Uint8Array<ArrayBuffer>): Promise<string> {
  const reader = streamOf(archive).pipeThrough(new DecompressionStream("gzip")).getReader();
  const { value } = await reader.read();
  await reader.cancel();
  return /^[\w.-]*/.exec(new TextDecoder().decode(value?.subarray(0, 100)))?.[0] ?? "";
}

export const hostedPackage = await fetchPackage().catch(() => null);
/** Null if the host has no chart. */
export const hostedName = hostedPackage === null ? null : await nameIn(hostedPackage).catch(() => null);
