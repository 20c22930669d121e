import { useEffect, useState, type Dispatch, type SetStateAction } from 'react';

/**
 * State that stays with the entry of the browser's history: it survives a reload and the back button, and a link begins without it. The
 * browser writes it to disk, so it must hold no value of a key.
 * @param revive Repairs what JSON does not keep.
 */
export function useKept<Value>(
  name: string,
  initial: Value,
  revive: (kept: Value) => Value = (kept) => kept,
): [Value, Dispatch<SetStateAction<Value>>] {
  const [value, setValue] = useState(() => {
    const kept = keptState()[name];
    return kept === undefined ? initial : revive(JSON.parse(kept) as Value);
  });
  const text = JSON.stringify(value);
  const { hash } = location;
  useEffect(() => history.replaceState({ ...keptState(), [name]: text }, ''), [name, text, hash]);
  return [value, setValue];
}

export function forgetKept(): void {
  history.replaceState(null, '');
}

function keptState(): Record<string, string | undefined> {
  return (history.state ?? {}) as Record<string, string | undefined>;
}
