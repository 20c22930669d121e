import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  clusterKey,
  clusterSpecs,
  readKeptSpec,
  readSpecSource,
  type Bus,
  type ClusterSpec,
  type KeptSpec,
  type LastDone,
} from '@etcd-ops/bus';
import {
  clusterRecordKey,
  decodeClusterRecord,
  encodeClusterRecord,
  isArchived,
  isDamagedRecord,
  isEtcdOpsError,
  orError,
  otherWriters,
  readClusterRecord,
  standingRetentions,
  type ClusterRecord,
  type ObjectStore,
  type Recipients,
} from '@etcd-ops/core';
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import {
  continuesRecord,
  findPendingRetentions,
  retentionInForce,
  storesOf,
  type SpecArrival,
} from './pending-retention.ts';
import { withInheritedKeys, type EncryptionOptions } from './repository-encryption.ts';
import { hasStandardRules, withRecordedRules, withUnknownPolicyHeld } from './repository-retention.ts';
import { findWeakenings } from './weakened-settings.ts';

const RECORD_BYTES_MAX = 1024 * 1024;
/**
 * For each cluster, the fingerprint of the configuration that this process most recently compared with the repository. The fingerprint in
 * the previous task's result is not enough. Since that task, the user may have changed the settings and changed them back, and a task of
 * another kind may have recorded the temporary settings.
 */
const comparedFingerprints = new Map<string, string>();

export interface KeepSpecOptions {
  store: ObjectStore;
  /**
   * The connection to the NATS server that holds the cluster's configuration. Without it, a shorter retention policy is never treated as
   * intentional.
   */
  bus?: Bus;
  /** The previous task of the same kind. If it stored the same configuration, the repository is not read again. */
  lastDone?: LastDone | undefined;
  /**
   * True after a full snapshot of a cluster without a quorum. The configuration may have been made for just that snapshot, and may list
   * only the running members. So it must not replace the configuration in the repository.
   */
  isStale?: boolean;
  /**
   * Set if the task runs without holding the lease that makes a daemon the repository's only writer. The task then does not update
   * `cluster.json`, because that is the job of the daemon that holds the lease.
   */
  isWithoutLease?: boolean;
  /** True for a one-off backup, which does not follow the schedule in its configuration. */
  isOneOff?: boolean | undefined;
  /** The public keys with which the task has encrypted its upload. */
  recipients?: Recipients | undefined;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
}

type RecordOptions = Omit<SpecArrival, 'host'> &
  Pick<KeepSpecOptions, 'isWithoutLease' | 'recipients'> & { logger?: Logger; signal: AbortSignal };

/**
 * Saves a cluster's spec beside its backups after a task. If NATS loses its data, the fleet can then be rebuilt from the backup store. The
 * store is contacted once after each start of the process, and then only if the previous task of this kind did not save the same spec.
 * This function never throws, because the task itself has succeeded. The result holds the fingerprint of the saved spec, or is empty if
 * the next task must try again.
 */
export async function keepSpec(spec: ClusterSpec, options: KeepSpecOptions): Promise<KeptSpec> {
  const {
    store,
    bus,
    lastDone,
    isStale = false,
    isWithoutLease = false,
    isOneOff = false,
    recipients,
    clock,
    logger,
    signal,
  } = options;
  const keptSpec = { spec: fingerprintOf(spec) };
  const isCompared = comparedFingerprints.get(spec.name) === keptSpec.spec;
  if (isCompared && lastDone?.ok === true && readKeptSpec(lastDone.summary).spec === keptSpec.spec) return keptSpec;
  comparedFingerprints.set(spec.name, keptSpec.spec);
  try {
    // The record also says which fleet the spec came from, and whether its schedule is in use.
    const source = bus && { ...(await readSpecSource(bus)), ...(!isOneOff && { isScheduled: true }) };
    if (bus !== undefined && (await hasOutdatedRetention(bus, spec))) return {};
    await recordSpec(store, spec, { atMs: clock.now(), source, isStale, isWithoutLease, recipients, logger, signal });
    return isStale ? {} : keptSpec;
  } catch (error) {
    // The repository has no `cluster.json` yet. The first full snapshot or delta creates that file.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return {};
    logger.warn('configuration-not-kept', { cluster: spec.name, error });
    // After a permanent error, report the configuration as stored, so that the write is not retried with every delta. For example, a
    // write-once (WORM) store never lets `cluster.json` be overwritten.
    return isEtcdOpsError(error) && !error.retriable ? keptSpec : {};
  }
}

/**
 * Returns whether the retention policy in NATS is known to differ from the one in `spec`. That happens if the user edited the policy after
 * a task started with `spec`. The task must then not save its outdated `spec` in the repository. Doing so would revert the user's edit,
 * together with the record of whether that edit is pending or confirmed.
 */
export async function hasOutdatedRetention(bus: Bus, spec: ClusterSpec): Promise<boolean> {
  const current = await clusterSpecs(bus)
    .get(clusterKey(spec.name))
    .catch(() => undefined);
  const retentions = (of: ClusterSpec) => storesOf(of).map(({ retention }) => retention);
  return current !== undefined && !isDeepStrictEqual(retentions(current.value), retentions(spec));
}

/**
 * Writes the configuration to the cluster's `cluster.json`, unless that file already has it. After a snapshot of a cluster without quorum
 * (`isStale`), the configuration is written only if the file has none. A configuration contains no secrets. If two processes write at once,
 * the last write wins, and the next full snapshot corrects the file. If the new settings protect the backups less than the old settings,
 * that is logged and recorded.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED, LIMIT_EXCEEDED, RECIPIENTS_UNKNOWN
 */
export async function recordSpec(
  store: ObjectStore,
  spec: ClusterSpec,
  options: RecordOptions & { isStale?: boolean },
): Promise<void> {
  const { isStale = false, signal } = options;
  const key = clusterRecordKey(spec.name);
  const record = decodeClusterRecord(await store.get(key, { bytesMax: RECORD_BYTES_MAX, signal }));
  const keepsStoredSpec = isStale && record.spec !== undefined;
  if (keepsStoredSpec || (await belongsToOtherWriter(store, record, options))) return;
  const inherited = await withInheritedSettings(store, spec, record, options);
  const next = withSpec(await withUnknownPolicyHeld(store, record, spec, options), inherited, options);
  if (isDeepStrictEqual(next, record)) return;
  await store.put(key, encodeClusterRecord(next), { signal }).catch((error: unknown) => {
    // A failed write is ignored if the file already has this spec.
    if (!isDeepStrictEqual(record.spec, next.spec)) throw error;
  });
}

/**
 * Saves a cluster's configuration in the repository, which must happen before its retention policy deletes anything. Returns the policy in
 * force for the primary store or for a secondary store. The policy is returned even if the configuration cannot be saved, for example
 * because the store is full or locked. `isPending` is set while a shorter policy waits for confirmation.
 * @throws EtcdOpsError STORE_... if a record cannot be read.
 */
export async function settleRetention(
  store: ObjectStore,
  spec: ClusterSpec,
  options: RecordOptions & { destination?: { name: string; store: ObjectStore } | undefined; dryRun?: boolean },
): Promise<ClusterSpec['retention'] & { isPending?: true }> {
  const { destination, dryRun = false, signal } = options;
  const read = (from: ObjectStore): Promise<ClusterRecord | undefined> =>
    readClusterRecord(from, spec.name, { signal }).catch((error: unknown) => {
      if (isDamagedRecord(error) || isArchived(error)) return undefined;
      throw error;
    });
  const storeIn = (of: ClusterSpec) => of.destinations?.find(({ name }) => name === destination?.name) ?? of;
  const [record, copied] = await Promise.all([read(store), destination && read(destination.store)]);
  // If the primary store has no readable record, its copy in the secondary store still shows the earlier policy.
  const earlier = record ?? copied;
  if (earlier === undefined) {
    const own = storeIn(spec);
    return hasStandardRules(own) ? { ...own.retention, policy: 'KeepAlways' } : own.retention;
  }
  // If the repository's public keys are unknown, the policy still applies, but the configuration is not saved.
  const inherited = await withInheritedSettings(store, spec, earlier, options).catch(() => undefined);
  const withRules = inherited ?? withRecordedRules(spec, earlier, options.source);
  const next = withSpec(await withUnknownPolicyHeld(store, earlier, spec, options), withRules, { ...options, copied });
  if (
    record !== undefined &&
    inherited !== undefined &&
    !dryRun &&
    !isDeepStrictEqual(next, record) &&
    !(await belongsToOtherWriter(store, record, options))
  ) {
    // `orError` returns a failure instead of throwing it, so a failed write is ignored.
    await orError(() => store.put(clusterRecordKey(spec.name), encodeClusterRecord(next), { signal }));
  }
  const inForce = retentionInForce(next, { retention: storeIn(withRules).retention, destination: destination?.name });
  const isPending = standingRetentions(next).some((pending) => pending.destination === destination?.name);
  return isPending ? { ...inForce, isPending } : inForce;
}

/**
 * Returns the settings to save in `cluster.json`: `spec` with the public keys and the retention rules that it inherits from `record`.
 * @throws EtcdOpsError as `findEncryption`.
 */
export async function withInheritedSettings(
  store: ObjectStore,
  spec: ClusterSpec,
  record: ClusterRecord | undefined,
  options: EncryptionOptions & Pick<SpecArrival, 'source'>,
): Promise<ClusterSpec> {
  return withRecordedRules(await withInheritedKeys(store, spec, record, options), record, options.source);
}

/** Returns whether a task without the lease must leave the record alone, because another daemon or fleet is writing to the repository. */
async function belongsToOtherWriter(
  store: ObjectStore,
  { cluster, specSource }: ClusterRecord,
  options: RecordOptions,
): Promise<boolean> {
  const { isWithoutLease, source, atMs: nowMs, signal } = options;
  // No check is needed if the task has the lease, if its fleet is unknown, or if its own fleet wrote the record.
  if (isWithoutLease !== true || source === undefined || source.fleet === specSource?.fleet) return false;
  return (await otherWriters(store, { cluster, writer: source.fleet, nowMs, signal })).length > 0;
}

/** Returns the record with this spec, and with the pending retention changes and weakened settings that follow from it. */
function withSpec(record: ClusterRecord, spec: ClusterSpec, options: RecordOptions): ClusterRecord {
  const { atMs, source, recipients, logger } = options;
  const arrival = { ...options, host: hostname() };
  const isChanged = !isDeepStrictEqual(record.spec, spec);
  const next: ClusterRecord = { ...record, heldRetentions: findPendingRetentions(record, spec, arrival) };
  if (next.heldRetentions?.length === 0) delete next.heldRetentions;
  const isSameSource = continuesRecord(record, source) && source?.isScheduled === record.specSource?.isScheduled;
  if (source !== undefined && (isChanged || !isSameSource)) next.specSource = source;
  if (!isDeepStrictEqual(record.spec?.['encryption'], spec.encryption)) delete next.resolvedRecipients;
  if (spec.encryption?.recipientsFile !== undefined && recipients !== undefined) {
    next.resolvedRecipients = [...recipients.texts];
  }
  if (!isChanged) return next;
  const specAt = new Date(atMs).toISOString();
  const weakened = findWeakenings(record, spec, arrival);
  // Log the settings that now protect the backups less, before writing `cluster.json`. That write may fail, because a store with an object
  // lock rejects it.
  for (const { what } of weakened.filter(({ at }) => at === specAt)) {
    logger?.warn('settings-weakened', { cluster: spec.name, what });
  }
  // The old list is replaced, and an empty list is left out.
  delete next.weakened;
  return { ...next, spec, specAt, ...(weakened.length > 0 && { weakened }) };
}

/**
 * Returns a hash of a cluster's configuration. The hash is stable, because the schema gives the fields a fixed order. Only labels can be in
 * a different order, which merely causes one unnecessary comparison with the repository.
 */
function fingerprintOf(spec: ClusterSpec): string {
  return createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 16);
}
