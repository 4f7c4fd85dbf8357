// Whether the engine runs, and how fast it answers.
import { computed, signal } from "@preact/signals";

/** `unsupported`: this browser can't run it. `failed`: it couldn't be loaded, or it crashes again and again. */
type EngineState = "loading" | "ready" | "unsupported" | "failed";
export const engineState = signal<EngineState>("loading");
/** Whether there will be no answers. */
export const hasNoEngine = computed(() => engineState.value === "unsupported" || engineState.value === "failed");
/** The message of the last crash, until the user closes it. */
export const crash = signal<string | null>(null);
/** How long the engine worked on the last preview, in milliseconds, without the way to a worker and back. */
export const answerTime = signal(0);
