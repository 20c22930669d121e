import {
  describeError,
  EtcdOpsError,
  gaps,
  isLiveWriter,
  lostStates,
  newestFullOf,
  orError,
  readInventory,
  readProofs,
  restorableRanges,
  type Inventory,
  type LostState,
  type Proofs,
  type ProvenChain,
  type StoreSpec,
  type Warning,
  type WriterEntry,
} from '@etcd-ops/core';
import {
  newestSeen,
  readBackupFacts,
  readLease,
  readRemoteFacts,
  type BackupFacts,
  type HealthFacts,
  type Lease,
} from '@etcd-ops/health';
import { unstoredWarnings } from '@etcd-ops/actions/moment';
import { readFastClockMs, findStateDir } from '@etcd-ops/daemon';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import type { z } from 'zod';
import { identitiesOf } from '../options/packing-options.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { readReplicas, type ReplicaStatus } from './replica-status.ts';
import type { repositorySchema } from './status-document.ts';
import type { StatusOptions } from './status-flags.ts';

/** In JSON, the warning `missing` becomes its English text. */
export type RepositoryStatus = Omit<z.infer<typeof repositorySchema>, 'missing' | 'lost'> & {
  missing?: Warning;
  lost?: LostState[];
};

export interface RepositoryAnswer {
  repository?: RepositoryStatus;
  repositoryError?: { code: string; message: string };
}

export interface RepositoryReading {
  cluster: string;
  /** The location of the store, if it could be read. */
  location?: StoreSpec;
  isEncrypted?: boolean;
  /** The fingerprints of the keys that can decrypt the newest full snapshot. */
  recipients?: readonly string[] | undefined;
  hasHostFiles?: boolean;
  lease: Lease;
  status: RepositoryAnswer;
  backups: BackupFacts | EtcdOpsError;
  /** What the active daemon has recorded in the repository, so that `status` on other hosts can show it. */
  remote?: Pick<HealthFacts, 'lease' | 'found' | 'alertedOutage'>;
  replicas?: ReplicaStatus | undefined;
  /** The ids of the repository's pins. It is set if the repository contains backups. */
  pins?: string[] | undefined;
}

export function hasBackups({ status }: RepositoryReading): boolean {
  return (status.repository?.fulls ?? 0) > 0;
}

/** Reads the status of a repository. An unreadable store is reported in the result, because the daemon's status is still useful. */
export async function readRepository(
  options: ChosenStoreOptions & Pick<StatusOptions, 'stateDir' | 'daemonStateDir' | 'identityFile'>,
  /** The store to read instead of the store in the options. */
  spec?: StoreSpec,
): Promise<RepositoryReading> {
  const { clusterName: cluster } = options;
  // Writer records are dated by the store's clock, so a running daemon's record could seem expired on a host whose clock is ahead.
  const aheadMs = await readFastClockMs(options.stateDir ?? options.daemonStateDir ?? findStateDir(options));
  await using opened = new AsyncDisposableStack();
  const listedMs = Date.now();
  const read = await orError(async () => {
    const location = spec ?? storeSpec(options);
    const store = opened.use(await openGivenStore(location, options));
    const [inventory, proofs] = await Promise.all([readInventory(store, cluster), readProofs(store, cluster)]);
    return { location, store, inventory, proofs, ...(await readLease(store, inventory, { clockAheadMs: aheadMs })) };
  });
  if (read instanceof EtcdOpsError) {
    const repositoryError = { code: read.code, message: describeError(read) };
    return { cluster, lease: { state: 'unknown' }, status: { repositoryError }, backups: read };
  }
  const { location, store, inventory, proofs, writers, standbys, lease } = read;
  const activeWriters = writers.filter((entry) => entry.record.state === 'writes' && isLiveWriter(entry, Date.now()));
  // A past state (--store-as-of) is expected to be missing the newest changes.
  const [missing] = options.storeAsOf === undefined ? unstoredWarnings({ inventory }, { writers, standbys }) : [];
  const repository = {
    store: store.description,
    ...describeInventory(inventory),
    ...describeTestRestores(proofs),
    ...describeNewestWriter(activeWriters),
    ...(missing && { missing }),
  };
  // `status` works without a key, so it neither calls a key service nor fails if a key file is unreadable.
  const keyAccess = {
    identities: () => identitiesOf({ identityFile: options.identityFile ?? [] }).catch(() => undefined),
  };
  const backups = await orError(
    async () => await readBackupFacts(store, { inventory, proofs, naming: keyAccess, listedMs, nowMs: Date.now() }),
  );
  const pins = (inventory.retention?.pins ?? []).map(({ record }) => record.id);
  const isEncrypted = inventory.timelines.some(({ fulls }) => fulls.at(-1)?.manifest.encryption !== undefined);
  const record = backups instanceof EtcdOpsError ? undefined : backups.record;
  // Detect whether this store is a copy of another store. A copy contains the cluster settings that were recorded in the original store,
  // but no writer record. Those settings list copy destinations, which apply only to the original store.
  const recordedDestinations =
    typeof record === 'object' && writers.length > 0 ? parseRecordedSpec(record.spec)?.destinations : undefined;
  const destinations = options.offsite === undefined ? recordedDestinations : [options.offsite];
  return {
    cluster,
    location,
    replicas:
      destinations && repository.fulls > 0 && options.storeAsOf === undefined
        ? await readReplicas(store, inventory, destinations)
        : undefined,
    isEncrypted,
    recipients: newestFullOf(inventory)?.manifest.encryption?.recipients,
    hasHostFiles: inventory.timelines.some(({ fulls }) => fulls.some(({ hostFiles }) => hostFiles !== undefined)),
    lease,
    status: { repository },
    backups,
    // A past state says nothing about today's daemon.
    remote: options.storeAsOf === undefined ? await readRemoteFacts(store, cluster, writers) : {},
    pins: repository.fulls === 0 ? undefined : pins,
  };
}

function describeInventory(inventory: Inventory): Omit<RepositoryStatus, 'store' | 'failedProofs'> {
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  const { full, timeMs } = newestSeen(inventory.timelines, Date.now()) ?? {};
  const delta = deltas.at(-1);
  const range = restorableRanges(inventory).at(-1);
  const lost = lostStates(inventory);
  return {
    ...(range === undefined ? {} : { restorable: rangeOf(range) }),
    fulls: fulls.length,
    deltas: deltas.length,
    bytes: [...fulls, ...deltas].reduce((sum, { bytes }) => sum + bytes, 0),
    ...(full === undefined
      ? {}
      : { newestFull: { ...describeObject(full), revision: full.revision, ...timeField(timeMs) } }),
    ...(delta === undefined
      ? {}
      : { newestDelta: { ...describeObject(delta), revision: delta.last, ...timeField(delta.lastObservedMs) } }),
    gaps: gaps(inventory).length,
    incomplete: inventory.incomplete.length,
    damaged: inventory.damaged.length,
    ...(lost.length === 0 ? {} : { lost }),
  };
}

function describeNewestWriter(writers: readonly WriterEntry[]): Pick<RepositoryStatus, 'writer'> {
  const [newest] = writers.toSorted((left, right) => right.record.seenAt.localeCompare(left.record.seenAt));
  if (newest === undefined) return {};
  const { host, seenAt } = newest.record;
  return { writer: { host, renewedAt: new Date(newest.modifiedAtMs).toISOString(), seenAt } };
}

function describeTestRestores({
  proven,
  restoreMs,
  recovery,
  chains,
}: Proofs): Pick<RepositoryStatus, 'proven' | 'restoreMs' | 'recovery' | 'failedProofs'> {
  const failed = chains.filter(({ record }) => record.verdict === 'failed');
  return {
    ...(proven === undefined ? {} : { proven: describeProven(proven) }),
    ...(restoreMs === undefined ? {} : { restoreMs }),
    ...(recovery === undefined ? {} : { recovery }),
    failedProofs: failed.map(
      ({ record: { full, provedAt, problem = 'the log of the restorer service has the details' } }) => {
        return { full, provedAt, problem };
      },
    ),
  };
}

function describeProven({ record, provenTo }: ProvenChain): NonNullable<RepositoryStatus['proven']> {
  const { timeline, from, provedAt } = record;
  return { timeline, from, to: provenTo, provedAt };
}

function rangeOf(range: ReturnType<typeof restorableRanges>[number]): NonNullable<RepositoryStatus['restorable']> {
  const { timeline, from, to, toTimeMs } = range;
  const time = timeField(toTimeMs).time;
  return { timeline, from, to, ...(time === undefined ? {} : { toTime: time }) };
}

function describeObject({ key, timeline, bytes }: { key: string; timeline: number; bytes: number }) {
  return { key, timeline, bytes };
}

function timeField(ms: number | undefined): { time?: string } {
  return ms === undefined || ms === 0 ? {} : { time: new Date(ms).toISOString() };
}
