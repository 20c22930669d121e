import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  decodeClusterRecord,
  encodeClusterRecord,
  isEtcdOpsError,
  type ObjectStore,
} from '@etcd-ops/core';
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import { findWeakenings } from './weakened-settings.ts';

const RECORD_BYTES_MAX = 1024 * 1024;
/** The fingerprints that this process last compared, by cluster. Another kind of task may have recorded settings that are undone since. */
const compared = new Map<string, string>();

export interface KeepSpecOptions {
  store: ObjectStore;
  /** The previous task of the same kind. If it stored the same configuration, the repository is not read again. */
  lastDone?: LastDone | undefined;
  /**
   * True after a full snapshot of a cluster without a quorum. The spec may have been written for that snapshot alone, with only the live
   * endpoints, so it must not replace a stored spec.
   */
  isStale?: boolean;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
}

/** The fingerprint of the configuration in the repository, for the summary of a task. `spec` is absent if that is unknown. */
export interface KeptSpec {
  spec?: string;
}

/**
 * Stores the spec of a cluster beside its backups after a task, so that a fleet that lost its NATS can be rebuilt from the store. Skips the
 * store if the previous task of this kind recorded the same fingerprint. Never throws, because the task itself has succeeded.
 */
export async function keepSpec(spec: ClusterSpec, options: KeepSpecOptions): Promise<KeptSpec> {
  const { store, lastDone, isStale = false, clock, logger, signal } = options;
  const kept = { spec: fingerprintOf(spec) };
  const isCompared = compared.get(spec.name) === kept.spec;
  if (isCompared && lastDone?.ok === true && lastDone.summary['spec'] === kept.spec) return kept;
  compared.set(spec.name, kept.spec);
  try {
    await recordSpec(store, spec, { atMs: clock.now(), isStale, logger, signal });
    return isStale ? {} : kept;
  } catch (error) {
    // The first full or delta creates the record.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return {};
    logger.warn({ cluster: spec.name, error }, 'Could not store the configuration of the cluster beside its backups');
    // A store that allows no replacement (WORM) keeps the first record: retrying with every delta would not help.
    return isEtcdOpsError(error) && !error.retriable ? kept : {};
  }
}

/**
 * Writes the configuration to the cluster's `cluster.json` if it differs; that of a stale full only if there is none. Specs hold no
 * secrets. With two writers at once, the last one wins, and the next full corrects it. Weaker settings are logged and recorded.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED, LIMIT_EXCEEDED
 */
export async function recordSpec(
  store: ObjectStore,
  spec: ClusterSpec,
  { atMs, isStale = false, logger, signal }: { atMs: number; isStale?: boolean; logger?: Logger; signal: AbortSignal },
): Promise<void> {
  const key = clusterRecordKey(spec.name);
  const record = decodeClusterRecord(await store.get(key, { bytesMax: RECORD_BYTES_MAX, signal }));
  if (isDeepStrictEqual(record.spec, spec) || (isStale && record.spec !== undefined)) return;
  const specAt = new Date(atMs).toISOString();
  const weakened = findWeakenings(record, spec, { atMs, host: hostname() });
  // The log comes first, because a locked store refuses the record.
  for (const { what } of weakened.filter(({ at }) => at === specAt)) {
    logger?.warn({ cluster: spec.name, what }, 'These settings protect the backups less than the recorded ones');
  }
  const { weakened: _, ...kept } = record;
  await store.put(key, encodeClusterRecord({ ...kept, spec, specAt, ...(weakened.length > 0 && { weakened }) }), {
    signal,
  });
}

/** The schema gives fields a fixed order. Labels in another order only cost one comparison. */
function fingerprintOf(spec: ClusterSpec): string {
  return createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 16);
}
