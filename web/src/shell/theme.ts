import { effect, signal } from "@preact/signals";
import { load, NEW_TABS, save, onChange } from "../state/store.ts";

export type Theme = "system" | "light" | "dark";
const THEMES: readonly unknown[] = ["system", "light", "dark"];
const isTheme = (value: unknown): value is Theme => THEMES.includes(value);

export const theme = signal<Theme>(load("theme", isTheme) ?? "system");
effect(() => {
  document.documentElement.dataset["theme"] = theme.value;
});
onChange(theme, (now) => save("theme", now, [NEW_TABS]));
