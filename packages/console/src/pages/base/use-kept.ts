import { useEffect, useState, type Dispatch, type SetStateAction } from 'react';
import { parseRoute } from './route.ts';

/**
 * Works like `useState`, but stores the value in the browser's history entry. The value survives a reload and the back button, and is reset
 * when a link is followed. The browser writes it to disk, so it must not contain an etcd value.
 * @param revive Rebuilds the parts of the value that JSON does not preserve.
 * @param cluster Needed by pages whose URL may not name the cluster.
 */
export function useKept<Value>(
  name: string,
  initial: Value,
  revive: (kept: Value) => Value = (kept) => kept,
  cluster?: string,
): [Value, Dispatch<SetStateAction<Value>>] {
  // Compute the storage key only once, at mount time. After the user switches to another cluster, the old page may render one more time
  // with the new URL. It must not then store its state under the new cluster's key.
  const [storageKey] = useState(() => `${cluster ?? parseRoute(location.hash).cluster}/${name}`);
  const [value, setValue] = useState(() => {
    const kept = keptState()[storageKey];
    return kept === undefined ? initial : revive(JSON.parse(kept) as Value);
  });
  const text = JSON.stringify(value);
  const { hash } = location;
  useEffect(() => history.replaceState({ ...keptState(), [storageKey]: text }, ''), [storageKey, text, hash]);
  return [value, setValue];
}

export function forgetKept(): void {
  history.replaceState(null, '');
}

function keptState(): Record<string, string | undefined> {
  return (history.state ?? {}) as Record<string, string | undefined>;
}
