import { useEffect, useRef, type DialogHTMLAttributes, type RefObject } from 'react';

interface Modal {
  /** The props to spread onto the `dialog` element. */
  dialog: DialogHTMLAttributes<HTMLDialogElement> & { ref: RefObject<HTMLDialogElement | null> };
  /** Returns the focus to where it was, and calls `onEnd`. */
  close: () => void;
}

/**
 * Opens a modal dialog for as long as it is rendered. `onEnd` must stop rendering it.
 *
 * `onEnd` is called without waiting for the `close` event. Browsers only queue that event (HTML standard, "close the dialog"), and may
 * handle the next key press first. A shortcut that opens the dialog again would then be lost.
 */
export function useModal(onEnd: () => void): Modal {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => ref.current?.showModal(), []);
  const close = (): void => {
    ref.current?.close();
    onEnd();
  };
  // Handle `close` as well as `cancel`. Pressing Escape skips the `cancel` event if the user has not interacted with the page since the
  // previous `cancel` event.
  return { dialog: { ref, onCancel: close, onClose: onEnd }, close };
}
