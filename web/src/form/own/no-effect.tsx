// The note beside a value that changes no manifest.
import { useComputed } from "@preact/signals";
import { editTogether } from "../../state/edits.ts";
import { TEXT } from "../../text.ts";
import { nameInChart } from "../schema.ts";
import { noEffectText, withoutEffect } from "./effects.ts";

export function NoEffect({ path }: { path: string }) {
  const switches = useComputed(() => withoutEffect.value.get(path)).value;
  if (switches === undefined) return null;
  const turnOn = (event: Event): void => {
    // This button disappears, so the focus moves to the editor.
    (event.currentTarget as Element).closest(".field")?.querySelector<HTMLElement>("input, select, textarea, .add")?.focus();
    editTogether(switches.map((one) => ({ path: one.path, value: true })));
  };
  return (
    <p class="sample no-effect" role="status">
      {noEffectText(path)}{" "}
      {switches.length > 0 && (
        <button type="button" class="quiet" onClick={turnOn}>
          {TEXT.chart.turnOn(switches.map(nameInChart))}
        </button>
      )}
    </p>
  );
}
