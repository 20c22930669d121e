import { useEffect } from 'react';

interface Unsaved {
  /** Asked before the text is lost. */
  question: string;
  /** Address of the page on which the text was typed. */
  hash: string;
}

/** The page shows one editor at a time. */
let unsaved: Unsaved | undefined;

/** Asks before the reader leaves a page with text that is not saved. */
export function useUnsaved(isUnsaved: boolean, question: string): void {
  useEffect(() => {
    if (!isUnsaved) return undefined;
    unsaved = { question, hash: location.hash };
    // For a closed or reloaded page, browsers ask in their own words.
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

/** Returns the address of the page with unsaved text; undefined: there is none. */
export function unsavedHash(): string | undefined {
  return unsaved?.hash;
}

/** Returns true when there is no unsaved text, or when the reader agrees to lose it. */
export function mayLeave(): boolean {
  if (unsaved !== undefined && !confirm(unsaved.question)) return false;
  forgetUnsaved();
  return true;
}

/** Stops guarding unsaved text, after it was saved or must be discarded. */
export function forgetUnsaved(): void {
  unsaved = undefined;
}
