import { EtcdOpsError, keyAfter, prefixRange, type Moment } from '@etcd-ops/core';
import type { LiveKey, RangeSelection } from '@etcd-ops/undo/undelete';
import type { LocalRollbackContext } from './rollback-request.ts';

/** The limit on the total size of the live values. They are all kept in memory, like the backed-up values. */
const LIVE_BYTES_MAX = 1024 ** 3;
const KEY_OVERHEAD_BYTES = 300;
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
 * @throws EtcdOpsError LIMIT_EXCEEDED or PLANS_BUSY when they do not fit into memory.
 */
export async function readLive(
  scope: KeyScope,
  { cluster, memory }: LocalRollbackContext,
): Promise<Map<string, LiveKey>> {
  const live = new Map<string, LiveKey>();
  let bytes = 0;
  const add = (page: ReadonlyMap<string, LiveKey>): void => {
    for (const [name, current] of page) {
      memory?.take(KEY_OVERHEAD_BYTES + name.length + current.value.length);
      if ((bytes += name.length + current.value.length) > LIVE_BYTES_MAX) throw tooMuch();
      live.set(name, current);
    }
  };
  if (scope.isSelected === undefined) {
    for (const prefix of scope.prefixes) for await (const page of cluster.store.scan(prefix)) add(page);
    add(await cluster.store.read(scope.keys));
  } else for await (const page of readNamed([...(await liveVersions(cluster, scope)).keys()], cluster)) add(page);
  return live;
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

function tooMuch(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The selected keys in the cluster are together larger than ${LIVE_BYTES_MAX / 1024 ** 3} GiB`,
      zh: `集群中所选的 key 超过 ${LIVE_BYTES_MAX / 1024 ** 3} GiB`,
    },
    remedy: {
      en: 'Split the rollback into several smaller ones, by namespace, kind or prefix.',
      zh: '请按命名空间、类型或前缀分批回滚。',
    },
  });
}
