import { useEffect, useState, type Dispatch, type SetStateAction } from 'react';
import { parsePlace } from './place.ts';

/**
 * Like `useState`, but stored in the browser's history entry: it survives a reload and the back button, and a link starts without it. The
 * browser writes it to disk, so it must hold no etcd value.
 * @param revive Repairs what JSON does not keep.
 * @param cluster Needed by pages that are also shown at an address without a cluster.
 */
export function useKept<Value>(
  name: string,
  initial: Value,
  revive: (kept: Value) => Value = (kept) => kept,
  cluster?: string,
): [Value, Dispatch<SetStateAction<Value>>] {
  // A page may be drawn once more when the address already names another cluster, which must not get its state.
  const [own] = useState(() => `${cluster ?? parsePlace(location.hash).cluster}/${name}`);
  const [value, setValue] = useState(() => {
    const kept = keptState()[own];
    return kept === undefined ? initial : revive(JSON.parse(kept) as Value);
  });
  const text = JSON.stringify(value);
  const { hash } = location;
  useEffect(() => history.replaceState({ ...keptState(), [own]: text }, ''), [own, text, hash]);
  return [value, setValue];
}

export function forgetKept(): void {
  history.replaceState(null, '');
}

function keptState(): Record<string, string | undefined> {
  return (history.state ?? {}) as Record<string, string | undefined>;
}
