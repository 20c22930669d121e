import { keyAfter, prefixRange, type Moment } from '@etcd-ops/core';
import { locateIn } from '@etcd-ops/kubernetes/objects';
import {
  DECODED_FACTOR,
  livePages,
  memoryOfLive,
  memoryOfName,
  withinMemory,
  type LiveKey,
  type RangeSelection,
} from '@etcd-ops/undo/undelete';
import type { LocalRollbackContext } from './rollback-request.ts';

/** The memory that a live key takes in the steps and the report of a rollback, and while the present is pinned. */
const CHANGE_BYTES = 450;
const KEYS_PER_READ = 1_000;

/**
 * The keys that a rollback covers. The same scope is read from the backed-up state at the target revision and from the running cluster. A
 * key's `name` is its bytes as a latin1 string.
 */
export interface KeyScope {
  prefixes: readonly Buffer[];
  /** Filters the keys below the prefixes. If it is absent, all these keys are selected. */
  isSelected?: ((name: string) => boolean) | undefined;
  keys: readonly Buffer[];
  registryPrefixes: readonly string[];
}

/** Maps each key's name to the revision of its last write. */
export type KeyVersions = Map<string, number>;

export function rangeSelection({
  prefixes,
  isSelected = () => true,
  keys,
  registryPrefixes,
}: KeyScope): RangeSelection {
  const ranges = [...prefixes.map(prefixRange), ...keys.map((from) => ({ from, to: keyAfter(from) }))];
  return { ranges, isSelected, registryPrefixes };
}

export async function versionsIn(moment: Pick<Moment, 'keys'>, scope: KeyScope): Promise<KeyVersions> {
  const { ranges, isSelected } = rangeSelection(scope);
  const versions: KeyVersions = new Map();
  for (const range of ranges) {
    for await (const { key, modRevision } of moment.keys(range)) {
      const name = key.toString('latin1');
      if (isSelected(name)) versions.set(name, modRevision);
    }
  }
  return versions;
}

/** Returns whether a backed-up state has exactly these versions of the selected keys. */
export async function hasVersions(
  moment: Pick<Moment, 'keys'>,
  scope: KeyScope,
  wanted: KeyVersions,
): Promise<boolean> {
  const { ranges, isSelected } = rangeSelection(scope);
  // Ranges may overlap, so the keys cannot simply be counted.
  const unseen = new Set(wanted.keys());
  for (const range of ranges) {
    for await (const { key, modRevision } of moment.keys(range)) {
      const name = key.toString('latin1');
      if (!isSelected(name)) continue;
      if (wanted.get(name) !== modRevision) return false;
      unseen.delete(name);
    }
  }
  return unseen.size === 0;
}

/** Reads the mod revisions of the selected keys from the running cluster. Revision 0 means the current one. */
export async function liveVersions(
  { keys }: LocalRollbackContext['cluster'],
  scope: KeyScope,
  revision = 0,
): Promise<KeyVersions> {
  const versions: KeyVersions = new Map();
  for (const prefix of scope.prefixes) {
    for await (const page of keys.scan(prefix, { keysOnly: true, revision })) {
      for (const { key, modRevision } of page) {
        const name = key.toString('latin1');
        if (scope.isSelected?.(name) !== false) versions.set(name, modRevision);
      }
    }
  }
  for (const { key, modRevision } of await keys.read(scope.keys, revision)) {
    versions.set(key.toString('latin1'), modRevision);
  }
  return versions;
}

/**
 * Reads the selected keys of the running cluster.
 * @param revision The revision to roll back to.
 * @throws EtcdOpsError LIMIT_EXCEEDED or PLANS_BUSY when they do not fit into memory.
 */
export async function readLive(
  scope: KeyScope,
  revision: number,
  { cluster, memory: share }: LocalRollbackContext,
): Promise<Map<string, LiveKey>> {
  return await withinMemory(share, async (memory) => {
    const live = new Map<string, LiveKey>();
    let count = 0;
    for await (const page of selectedPages(scope, cluster)) {
      for (const [name, current] of page) {
        const isChangedObject = current.modRevision > revision && locateIn(name, scope.registryPrefixes) !== undefined;
        const decodedBytes = isChangedObject ? current.value.length * DECODED_FACTOR : 0;
        count++;
        if (memory.take(memoryOfLive(name, current) + CHANGE_BYTES + memoryOfName(name) + decodedBytes)) {
          live.set(name, current);
        }
      }
      if (memory.isOver) break;
    }
    if (!memory.isOver || count === 0) return live;
    // The other values are not read, to spare etcd. They are assumed to have the same size.
    let total = scope.keys.length;
    for await (const names of selectedNames(scope, cluster)) total += names.length;
    memory.take(Math.ceil((Math.max(0, total - count) * memory.bytes) / count));
    return live;
  });
}

async function* selectedPages(
  scope: KeyScope,
  cluster: LocalRollbackContext['cluster'],
): AsyncGenerator<ReadonlyMap<string, LiveKey>, void, undefined> {
  if (scope.isSelected === undefined) for (const prefix of scope.prefixes) yield* cluster.store.scan(prefix);
  else for await (const keys of selectedNames(scope, cluster)) yield* livePages(cluster.store, keys);
  yield* livePages(cluster.store, scope.keys);
}

/** Yields the selected keys below the prefixes, without their values. */
async function* selectedNames(
  { prefixes, isSelected = () => true }: KeyScope,
  { keys }: LocalRollbackContext['cluster'],
): AsyncGenerator<Buffer[], void, undefined> {
  for (const prefix of prefixes) {
    for await (const page of keys.scan(prefix, { keysOnly: true, revision: 0 })) {
      yield page.map(({ key }) => key).filter((key) => isSelected(key.toString('latin1')));
    }
  }
}

/** Reads keys by their names, in batches. */
export async function* readNamed(
  names: readonly string[],
  { store }: LocalRollbackContext['cluster'],
): AsyncGenerator<Map<string, LiveKey>, void, undefined> {
  for (let start = 0; start < names.length; start += KEYS_PER_READ) {
    yield await store.read(names.slice(start, start + KEYS_PER_READ).map((name) => Buffer.from(name, 'latin1')));
  }
}
