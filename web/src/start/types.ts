// The parts of the quick start.
import type { Json, ReleaseTarget } from "../engine/types.ts";
import type { Change } from "./changes.ts";

export interface Answer {
  title: string;
  about: string;
  /** Returns a text that replaces `about` for some values. */
  aboutFor?: (values: Json) => string | undefined;
  /** Whether the values give this answer. */
  isGiven: (values: Json) => boolean;
  /** Whether the values give it only by default. Choosing it then still writes its changes. */
  isImplied?: (values: Json) => boolean;
  /** Returns the changes that give this answer. */
  changes: (values: Json, release: ReleaseTarget) => Change[];
  /** Stores the part of the answer that is no setting. */
  onGiven?: () => void;
  /** Returns the settings that other answers overwrite, and that it gets back. */
  ownPaths?: () => readonly string[];
  /** The features that its text stands for. The question lists its other ones. */
  features?: readonly string[];
  /** The titles of settings that it needs, by path. */
  settings?: Readonly<Record<string, string>>;
  switches?: readonly Switch[];
}

export interface Question {
  title: string;
  /** The title where the page also has an application. */
  titleBesideChart?: string;
  /** The settings that it is about, the most important one first. */
  paths: readonly [string, ...string[]];
  answers: readonly Answer[];
  /** Returns the settings that its answers have written, which an existing cluster gets back. A switch does that for its question. */
  writtenPaths?: (values: Json, release: ReleaseTarget) => readonly string[];
  /** The titles of settings that belong to the question in a release that runs, by path. */
  settingsIfRunning?: Readonly<Record<string, string>>;
}

export interface Switch {
  title: string;
  about: string;
  /** Returns a text that replaces `about` for some values. */
  aboutFor?: (values: Json) => string | undefined;
  /** It is on if the values have one of these features. */
  features: readonly [string, ...string[]];
  /** The settings that it writes, and removes again. */
  paths: readonly string[];
  /** Returns the changes that turn it on. */
  changes: (values: Json, release: ReleaseTarget) => Change[];
  /** Returns the titles of the settings that it needs, by path. */
  settings?: (values: Json) => Readonly<Record<string, string>>;
  /** Placeholders by path, for settings whose example in the schema doesn't fit. */
  examples?: Readonly<Record<string, string>>;
  /** A choice that it offers while it is on. */
  question?: Question;
  /** Settings that get the same value as one of those, by its path. */
  twins?: Readonly<Record<string, string>>;
}
