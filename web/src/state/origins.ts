// Which settings made which line of the manifests.
import { computed, effect, type ReadonlySignal, signal } from "@preact/signals";
import { ask } from "../engine/client.ts";
import { Superseded } from "../engine/errors.ts";
import type { Origins } from "../engine/types.ts";
import { afterPause } from "./pause.ts";
import { renderedDraft } from "./results.ts";
import type { Draft } from "./work.ts";

const SERIES = Symbol("origins");

const latest = signal<{ draft: Draft; origins: Origins | null } | null>(null);
/** The origins that were determined last, maybe for an earlier draft. They are good enough to count lines. */
export const latestOrigins = computed(() => latest.value?.origins ?? null);
/** Whether the latest origins are those of the manifests on the page. */
export const areOriginsCurrent = computed(() => latest.value?.draft === renderedDraft.value);
/** The origins of the manifests on the page, or null until they are known. */
export const origins = computed(() => (areOriginsCurrent.value ? latestOrigins.value : null));

/** Determines the origins while they are needed. This renders the chart once for each setting, so it waits for a pause. */
export function followOrigins(areNeeded: ReadonlySignal<boolean>): void {
  effect(() => {
    const now = renderedDraft.value;
    if (!areNeeded.value || now === null || areOriginsCurrent.value) return undefined;
    const work = (): void => {
      ask("origins", now, SERIES).then(
        (answer) => {
          latest.value = { draft: now, origins: answer };
        },
        (error: unknown) => {
          if (!(error instanceof Superseded)) latest.value = null;
        },
      );
    };
    return afterPause(work, { isLong: true });
  });
}
