import { livePages, type LiveKey, type PagedStore, type TargetStore } from '@etcd-ops/undo/undelete';
import type { KeyScope } from './key-scope.ts';

/** Below this number of keys, reading them one by one is as fast as a range scan. */
const SCANNED_KEYS_MIN = 1_000;
/** Reading one key by name costs the client and etcd about as much as reading this many keys in a range scan. */
const NAME_COST = 4;

/** The selection of keys that a rollback covers, with its size. */
export interface PlannedScope {
  scope: KeyScope;
  /** The largest number of selected keys that exist in etcd at any time before, during or after the rollback. */
  scopeKeysMax: number;
}

/**
 * Returns a function that reads the keys that a rollback writes. If these keys are a large share of all keys with their prefix, the
 * function scans the whole prefix instead of reading each key.
 * @param keysOnly If true, the values are not needed and may be empty.
 */
export function plannedKeys(
  { scope, scopeKeysMax }: PlannedScope,
  store: PagedStore & Pick<TargetStore, 'scan'>,
  { keysOnly = false } = {},
): PagedStore {
  const [prefix] = scope.isSelected === undefined && scope.prefixes.length === 1 ? scope.prefixes : [];
  async function* readPages(keys: readonly Buffer[]): AsyncGenerator<ReadonlyMap<string, LiveKey>, void, undefined> {
    const isLargePart = keys.length >= Math.max(SCANNED_KEYS_MIN, scopeKeysMax / NAME_COST);
    if (prefix === undefined || !isLargePart) return yield* livePages(store, keys);
    const [start, wanted] = [prefix.toString('latin1'), new Set(keys.map((key) => key.toString('latin1')))];
    // Objects that depend on a selected one may be outside the prefix.
    const outside = [...wanted].filter((name) => !name.startsWith(start)).map((name) => Buffer.from(name, 'latin1'));
    yield* livePages(store, outside);
    for await (const page of store.scan(prefix, { keysOnly })) {
      yield new Map([...page].filter(([name]) => wanted.has(name)));
    }
  }
  const read: TargetStore['read'] = async (keys) => {
    const live = new Map<string, LiveKey>();
    for await (const page of readPages(keys)) for (const [name, current] of page) live.set(name, current);
    return live;
  };
  return { read, readPages };
}
