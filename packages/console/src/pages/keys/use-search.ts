import { useEffect, useState } from 'react';
import { ask } from '../base/api.ts';
import { useKept } from '../base/use-kept.ts';
import { useSettled } from '../base/use-settled.ts';

export interface Search {
  text: string;
  setText: (text: string) => void;
  /** Whether to search the values instead of the key names. */
  inValues: boolean;
  setInValues: (inValues: boolean) => void;
}

/** The debounce delay for saving the search text. Safari rejects more than 100 history updates in ten seconds. */
const PAUSE_MS = 150;
const TEXT_MAX = 1_000;

/**
 * Keeps the search text across page reloads. The text of a search in key names is stored in the browser. The text of a search in values may
 * be secret, and the browser must not write it to disk. It is therefore stored on the server, under a random id.
 */
export function useSearch(cluster: string | undefined): Search {
  // `useKept` stores a value in the browser's history. A stored `id` means that the last search was in values.
  const [kept, setKept] = useKept<{ text: string; id?: string }>('search', { text: '' }, undefined, cluster);
  const [text, setText] = useState(kept.text);
  const [inValues, setInValues] = useState(kept.id !== undefined);
  const [id] = useState(() => kept.id ?? crypto.getRandomValues(new Uint32Array(4)).join('-').padEnd(16, '0'));
  const [isRestored, setRestored] = useState(kept.id === undefined);
  useEffect(() => {
    if (isRestored) return;
    // Only the server process that received the search text has it. If another replica of the server responds, or the server has restarted,
    // the text is lost and the search field stays empty.
    void ask<{ text: string }>(`searches/${id}`)
      .then(
        (found) => setText((typed) => typed || found.text),
        () => undefined,
      )
      .finally(() => setRestored(true));
  }, [id, isRestored]);
  const debouncedText = useSettled(text, PAUSE_MS);
  useEffect(() => {
    // Save only after the old text has been fetched, and once the user has paused typing.
    if (!isRestored || debouncedText !== text) return;
    setKept(inValues ? { text: '', id } : { text });
    if (inValues) ask(`searches/${id}`, {}, { text: text.slice(0, TEXT_MAX) }).catch(() => undefined);
  }, [debouncedText, text, inValues, id, isRestored, setKept]);
  return { text, setText, inValues, setInValues };
}
