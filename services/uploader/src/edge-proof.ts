import { hostname } from 'node:os';
import {
  describeError,
  makeScratch,
  proveStoredEdge,
  type BoltFile,
  type FullManifest,
  type Identities,
  type ObjectStore,
} from '@etcd-ops/core';
import type { TaskContext, TaskSummary } from '@etcd-ops/bus';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { UploaderMetrics } from './metrics.ts';
import type { Spool } from './spool.ts';

export interface StoredFull {
  key: string;
  manifest: FullManifest;
  /** The snapshot file. It is opened before the upload, because the upload may remove it. */
  file: BoltFile;
}

export interface EdgeProofOptions {
  store: ObjectStore;
  spool: Spool;
  identities?: (() => Promise<Identities | undefined>) | undefined;
  logger: Logger;
  metrics: UploaderMetrics;
  clock: Clock;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/**
 * Runs the edge proof of a new full snapshot. The snapshot is kept whatever the result. A mismatch is recorded in the repository, so that
 * restores take it into account. The verdict `open` means that data for the comparison was missing, so the comparison is left to the next
 * full snapshot.
 */
export async function proveEdgeOfFull(
  { key, manifest, file }: StoredFull,
  { store, spool, identities, logger, metrics, clock, context: { signal, progress } }: EdgeProofOptions,
): Promise<TaskSummary<'full'>['edge']> {
  const { cluster, timeline, revision, storedBytes: bytes } = manifest;
  const createdAtMs = Date.parse(manifest.createdAt);
  const full = { key, timeline, revision, createdAtMs, bytes, modifiedAtMs: createdAtMs, manifest };
  progress({ phase: 'prove', bytesDone: 0 });
  const worker = `${hostname()}-${process.pid}`;
  try {
    await using scratch = await makeScratch(spool.directory);
    const record = await proveStoredEdge({
      store,
      full,
      file,
      identities: await identities?.(),
      spoolDir: scratch.path,
      worker,
      now: () => clock.now(),
      signal,
    });
    // The range of revisions to compare is empty.
    if (record.to < record.from) return undefined;
    const { verdict, from, to, rows, rowBytes, durationMs, problem } = record;
    metrics.edges.add({ cluster, verdict });
    const facts = { cluster, full: full.key, from, to, rows, rowBytes, durationMs };
    if (verdict === 'failed') {
      logger.error('edge-failed', { ...facts, problem, difference: record.difference });
    } else if (record.isUnreadable === true) {
      // An uploader may deliberately have no private key, so this is not a failure. The encrypted deltas are checked by test restores
      // instead. The skipped check appears only in `list -o json`.
      logger.debug('edge-encrypted', facts);
    } else if (verdict === 'open') {
      logger.warn('edge-broken-off', { ...facts, problem });
    } else logger.info('edge-proved', facts);
    if (record.leasesDiffering !== undefined) {
      logger.warn('leases-differ', { cluster, leases: record.leasesDiffering });
    }
    return { verdict, from, to, rows, problem };
  } catch (error) {
    // The snapshot is already uploaded, and taking it again would not help, so the task does not fail.
    logger.warn('edge-open', { cluster, full: full.key, reason: describeError(error) });
    return undefined;
  }
}
