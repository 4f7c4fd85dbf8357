// The frame of a dialog: its title, a button that closes it, and notices.
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { notice } from "../state/notice.ts";
import { dialog } from "../state/views.ts";
import { TEXT } from "../text.ts";
import { Icon } from "../ui/icon.tsx";

export function Dialog({ title, children }: { title: string; children: ComponentChildren }) {
  const element = useRef<HTMLDialogElement>(null);
  const name = useRef(dialog.peek());
  useEffect(() => {
    // The dialog shows notices too. An earlier one isn't about it.
    notice.value = null;
    // The page can close the dialog and ask for it again, before it is drawn anew.
    return dialog.subscribe((wanted) => {
      if (wanted !== name.current || element.current?.open !== false) return;
      element.current.showModal();
      element.current.querySelector<HTMLElement>("textarea:not([readonly])")?.focus();
    });
  }, []);
  return (
    <dialog
      ref={element}
      aria-labelledby="dialog-title"
      onClose={({ currentTarget: { isConnected, open } }) => {
        // The event comes with a delay, so this dialog may be open again, or another one may have taken its place.
        if (isConnected && !open && dialog.peek() === name.current) dialog.value = null;
      }}
    >
      <div class="dialog-head">
        <h2 id="dialog-title">{title}</h2>
        <button type="button" class="icon" aria-label={TEXT.menu.close} onClick={() => element.current?.close()}>
          <Icon name="close" />
        </button>
      </div>
      {children}
      <p role="status">{notice.value?.message}</p>
    </dialog>
  );
}
