import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../engine/errors.ts";
import { draft } from "../state/draft.ts";
import { afterPause } from "../state/pause.ts";
import { errors } from "../state/results.ts";
import type { Draft } from "../state/work.ts";

interface Answer<T> {
  /** Undefined until it is known. */
  answer: T | undefined;
  failure: string | null;
  /** Whether the answer is about an earlier draft or source. */
  isOutdated: boolean;
}

/**
 * Loads something for the present draft after a pause, and again when the draft or `source` changes. An answer about an earlier draft
 * is dropped. While the values have errors, or nothing is wanted, the last answer stays.
 */
export function useAnswer<T>(load: (now: Draft) => Promise<T>, source = "", isWanted = true): Answer<T> {
  const [state, setState] = useState<{ answer?: T; failure?: string; now?: Draft; source?: string }>({});
  const now = draft.value;
  const isPossible = isWanted && errors.value.length === 0;
  useEffect(() => {
    if (!isPossible) return undefined;
    let isCancelled = false;
    const cancel = afterPause(() => {
      load(now).then(
        (answer) => {
          if (!isCancelled) setState({ answer, now, source });
        },
        (error: unknown) => {
          const failure = messageOf(error);
          if (!isCancelled && failure !== null) setState({ failure });
        },
      );
    });
    return () => {
      isCancelled = true;
      cancel();
    };
  }, [now, source, isPossible]);
  const { answer, failure = null } = state;
  return { answer, failure, isOutdated: answer !== undefined && (state.now !== now || state.source !== source) };
}
