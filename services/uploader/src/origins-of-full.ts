import {
  BoltFile,
  describeError,
  isEtcdOpsError,
  originByDigests,
  ORIGINS_MAX,
  raisedTo,
  readInventory,
  traceOrigin,
  type ObjectStore,
  type Origin,
} from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import type { FullBefore } from './lost-keys.ts';

/** The first full of a restored cluster must not wait long. If its origin is not recorded, readers trace it themselves. */
const TRACE_MS_MAX = 30_000;

export interface FoundOrigins {
  /** The manifest records these restores. They are undefined if it is unknown whether the cluster was restored. */
  origins: Origin[] | undefined;
  /** Set when this is the first full after a restore. */
  restored?: Origin | undefined;
}

interface OriginOptions {
  store: ObjectStore;
  cluster: string;
  logger: Logger;
  /** Earlier fulls are unpacked here for the comparison. */
  scratchDir: string;
  signal: AbortSignal;
}

/**
 * Finds the states from which the cluster was restored on this timeline. Each manifest repeats them, so that they outlast the first full. Reads the
 * repository only for the first full of a new timeline, or after a bump.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function findOrigins(
  { path, timeline }: { path: string; timeline: number },
  before: FullBefore,
  { store, cluster, logger, scratchDir, signal }: OriginOptions,
): Promise<FoundOrigins> {
  using file = BoltFile.open(path);
  const isContinued = before.timeline === timeline;
  const known = isContinued ? (before.origins ?? []) : [];
  const raised = raisedTo(file);
  const mayBeRestored = isContinued ? raised !== undefined && raised > (before.revision ?? 0) : timeline > 1;
  if (!mayBeRestored) return { origins: known };
  const inventory = await readInventory(store, cluster, { signal });
  const found = (restored: Origin | undefined): FoundOrigins => ({
    origins: [...known, ...(restored === undefined ? [] : [restored])].slice(-ORIGINS_MAX),
    restored,
  });
  const limited = AbortSignal.any([signal, AbortSignal.timeout(TRACE_MS_MAX)]);
  const failures: unknown[] = [];
  for (const trace of [traceOrigin, originByDigests]) {
    try {
      const isExact = trace === traceOrigin;
      const origin = await trace(
        store,
        inventory,
        { file, timeline },
        { scratchDir, signal: isExact ? limited : signal },
      );
      if (origin !== undefined || isExact) return found(origin);
    } catch (error) {
      if (signal.aborted || !(isEtcdOpsError(error) || limited.aborted)) throw error;
      failures.push(error);
    }
  }
  logger.debug(
    { cluster, reason: describeError(failures[0]) },
    'Could not find the state from which the cluster was restored',
  );
  return { origins: isContinued ? known : undefined };
}
