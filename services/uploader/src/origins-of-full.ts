import {
  BoltFile,
  describeError,
  isEtcdOpsError,
  originByDigests,
  ORIGINS_MAX,
  raisedTo,
  readInventory,
  responseTimeout,
  traceOrigin,
  untracedBump,
  type Identities,
  type ObjectStore,
  type Origin,
} from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import type { FullBefore } from './lost-keys.ts';

/**
 * After a restore of the cluster, the uploader searches for the origin. This time limit keeps the search from delaying the first snapshot
 * for long. If the manifest records no origin, the commands that need one do their own search.
 */
const TRACE_MS_MAX = 30_000;

export interface FoundOrigins {
  /** The restores to record in the manifest, or undefined if it is unknown whether the cluster was restored. */
  origins: Origin[] | undefined;
  /** The state from which the cluster was restored. It is set if this is the first full snapshot after the restore. */
  restored?: Origin | undefined;
  /** The bumped revision at which the restored cluster began. It is set if the backups continue in the same timeline after the restore. */
  raisedTo?: number | undefined;
}

interface OriginOptions {
  store: ObjectStore;
  cluster: string;
  logger: Logger;
  identities?: (() => Promise<Identities | undefined>) | undefined;
  /** The temporary directory in which earlier full snapshots are unpacked for the comparison. */
  scratchDir: string;
  signal: AbortSignal;
}

/**
 * Detects from a new full snapshot that the cluster was restored, and finds the origin.
 *
 * The search runs only on a new timeline or after a revision bump. It first compares the snapshot's rows with the backups, within a time
 * limit, and then falls back to recorded digests. Every manifest repeats the origins of its timeline, so that they are not lost when
 * retention deletes the timeline's first snapshot.
 *
 * Comparing rows needs the key that decrypts the backups, and a key version that both the snapshot and the backups have. If the restore
 * cannot be confirmed, it may be reported as a loss of keys or as a gap.
 */
export async function findOrigins(
  { path, timeline }: { path: string; timeline: number },
  before: FullBefore,
  { store, cluster, logger, identities: loadIdentities, scratchDir, signal }: OriginOptions,
): Promise<FoundOrigins> {
  using file = BoltFile.open(path);
  const isSameTimeline = before.timeline === timeline;
  const earlierOrigins = isSameTimeline ? (before.origins ?? []) : [];
  const bumpedRevision = raisedTo(file);
  const mayBeRestored = isSameTimeline
    ? bumpedRevision !== undefined && bumpedRevision > (before.revision ?? 0)
    : timeline > 1;
  if (!mayBeRestored) return { origins: earlierOrigins };
  const inventory = await readInventory(store, cluster, { signal });
  const bumpFields = isSameTimeline ? { raisedTo: bumpedRevision } : {};
  const withOrigin = (restored: Origin | undefined): FoundOrigins => ({
    origins: [...earlierOrigins, ...(restored === undefined ? [] : [restored])].slice(-ORIGINS_MAX),
    restored,
    ...bumpFields,
  });
  const identities = await loadIdentities?.();
  const timeoutSignal = AbortSignal.any([signal, responseTimeout(TRACE_MS_MAX)]);
  const failures: unknown[] = [];
  for (const trace of [traceOrigin, originByDigests]) {
    try {
      const isExact = trace === traceOrigin;
      const origin = await trace(
        store,
        inventory,
        { file, timeline },
        { identities, scratchDir, signal: isExact ? timeoutSignal : signal },
      );
      // If the exact search finds nothing, that is a result. If the digests find nothing, the origin stays unknown.
      if (origin !== undefined || isExact) return withOrigin(origin);
    } catch (error) {
      if (signal.aborted || !(isEtcdOpsError(error) || timeoutSignal.aborted)) throw error;
      failures.push(error);
    }
  }
  // Both searches failed. A bump is still recorded, without its origin.
  logger.debug('origin-unseen', { cluster, reason: describeError(failures[0]) });
  return isSameTimeline ? withOrigin(untracedBump({ file, timeline }, bumpedRevision!)) : { origins: undefined };
}
