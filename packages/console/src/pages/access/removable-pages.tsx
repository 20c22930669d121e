import { useLayoutEffect, useRef, type ReactNode } from 'react';

/**
 * Takes the pages out of the document while `isRemoved` is set, so that no value can be seen, searched, printed or read aloud. React keeps
 * their state, including unsaved text.
 */
export function RemovablePages({ isRemoved, children }: { isRemoved: boolean; children: ReactNode }): ReactNode {
  const pages = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!isRemoved) return undefined;
    const element = pages.current!;
    const parent = element.parentElement!;
    element.remove();
    return () => {
      parent.append(element);
      // A dialog that leaves the document stays open, but is no longer modal (HTML standard, removing steps of `dialog`).
      for (const dialog of element.querySelectorAll<HTMLDialogElement>('dialog[open]')) {
        dialog.removeAttribute('open');
        if (dialog.isConnected) dialog.showModal();
      }
    };
  }, [isRemoved]);
  // React adds and removes only the outer element, so it does not notice that the inner one is missing.
  return (
    <div className="pages">
      <div className="pages" ref={pages}>
        {children}
      </div>
    </div>
  );
}
