// Answers of the engine that several parts of the page need. Each is asked for once for a draft.
import { ask } from "../engine/client.ts";
import type { Calls } from "../engine/types.ts";
import { releaseFile } from "./package.ts";
import type { Draft } from "./work.ts";

interface Options {
  isAboutFile?: boolean;
  series?: symbol;
}

function oncePerDraft<C extends "commands" | "lint" | "manifests" | "simulator">(call: C, { isAboutFile = false, series }: Options): (draft: Draft) => Promise<Calls[C][1]> {
  let last: { draft: Draft; answer: Promise<Calls[C][1]> } | null = null;
  return async (draft) => {
    if (last?.draft !== draft) {
      const answer = isAboutFile ? releaseFile(draft).then(async (text) => ask(call, { ...draft, text }, series)) : ask(call, draft, series);
      last = { draft, answer };
      answer.catch(() => {
        if (last?.answer === answer) last = null;
      });
    }
    return last.answer;
  };
}

/** Returns the input for the simulator, or null if the values are invalid. */
export const simulatorOf = oncePerDraft("simulator", { series: Symbol("simulator") });
/** Returns the manifests as files. Fails if the values have errors. */
export const manifestsOf = oncePerDraft("manifests", { isAboutFile: true });
/** Returns the commands that render and install the release. */
export const commandsOf = oncePerDraft("commands", { isAboutFile: true });
/** Returns the findings that only `rqchart lint` has. */
export const lintOf = oncePerDraft("lint", { series: Symbol("lint") });
