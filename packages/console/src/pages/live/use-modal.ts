import { useEffect, useRef, type DialogHTMLAttributes, type RefObject } from 'react';

interface Modal {
  /** For the `dialog` element. */
  dialog: DialogHTMLAttributes<HTMLDialogElement> & { ref: RefObject<HTMLDialogElement | null> };
  /** Returns the focus to where it was, and calls `onEnd`. */
  close: () => void;
}

/**
 * A modal dialog that is open as long as it is rendered; `onEnd` has to stop rendering it.
 * Browsers only queue the event `close` (HTML, "close the dialog") and may handle the next key first. A dialog that
 * waited for it would swallow the key that opens it again.
 */
export function useModal(onEnd: () => void): Modal {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => ref.current?.showModal(), []);
  const close = (): void => {
    ref.current?.close();
    onEnd();
  };
  // Escape can close a dialog without the event `cancel`, if the reader has not touched the page since the last one.
  return { dialog: { ref, onCancel: close, onClose: onEnd }, close };
}
