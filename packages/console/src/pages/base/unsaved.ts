import { useEffect } from 'react';

interface Unsaved {
  /** The question to ask before the text is discarded. */
  question: string;
  /** The URL hash of the page on which the text was typed. */
  hash: string;
}

/** The unsaved text, if any. One variable is enough, because the page shows one editor at a time. */
let unsaved: Unsaved | undefined;

/** Asks for confirmation before the user leaves a page with unsaved text. */
export function useUnsaved(isUnsaved: boolean, question: string): void {
  useEffect(() => {
    if (!isUnsaved) return undefined;
    unsaved = { question, hash: location.hash };
    // When a page is closed or reloaded, browsers show their own question instead of ours.
    const onUnload = (event: BeforeUnloadEvent): void => {
      if (unsaved !== undefined) event.preventDefault();
    };
    addEventListener('beforeunload', onUnload);
    return () => {
      unsaved = undefined;
      removeEventListener('beforeunload', onUnload);
    };
  }, [isUnsaved, question]);
}

/** Returns the URL hash of the page with unsaved text, or undefined if there is none. */
export function unsavedHash(): string | undefined {
  return unsaved?.hash;
}

/** Returns true if there is no unsaved text, or if the user agrees to discard it. */
export function mayLeave(): boolean {
  if (unsaved !== undefined && !confirm(unsaved.question)) return false;
  forgetUnsaved();
  return true;
}

/** Stops guarding unsaved text, after it was saved or must be discarded. */
export function forgetUnsaved(): void {
  unsaved = undefined;
}
