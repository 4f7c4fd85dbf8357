// The choices that an address has besides its link, such as `?data=file&tool=argo`. They are in the query, because released CLIs
// refuse a link with unknown parts. Servers see the query, so it never has a path or a name.
import { computed } from "@preact/signals";
import { source, SOURCES } from "../state/data.ts";
import { chosenTool, type DeployTool, TOOLS } from "../state/tool.ts";

export interface Choices {
  /** The kind of database to bring in. */
  readonly data: string | undefined;
  readonly tool: DeployTool | undefined;
}

export const choices = computed<Choices>(() => ({ data: source.value?.kind, tool: chosenTool.value ?? undefined }));

/** Unknown words are ignored. */
export function readChoices(query: string): Choices {
  const parameters = new URLSearchParams(query);
  return { data: SOURCES.find((kind) => kind === parameters.get("data")), tool: TOOLS.find((tool) => tool === parameters.get("tool")) };
}

export function addChoices(query: string, { data, tool }: Choices): string {
  const parts = [query.slice(1), data && `data=${data}`, tool && `tool=${tool}`].filter(Boolean);
  return parts.length === 0 ? "" : `?${parts.join("&")}`;
}
