import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { copyWhole, type CopyWholeOptions } from './copy-whole.ts';
import type { LiveSource } from './live-source.ts';

/**
 * The maximum number of attempts to copy the source. An attempt fails if the source compacts the revision that is being read. The next
 * attempt reads a newer revision, and skips the keys that are already equal at the target.
 */
const COPIES_MAX = 5;

/** Resyncs a mirror's target by copying the newest state of the running source cluster. Mirrors that read no backups use this class. */
export class ClusterFollower {
  readonly #live: LiveSource;
  readonly #options: CopyWholeOptions;

  constructor(live: LiveSource, options: CopyWholeOptions) {
    this.#live = live;
    this.#options = options;
  }

  /** @throws EtcdOpsError ETCD_COMPACTED when the source compacts faster than it can be read. */
  async catchUp(): Promise<boolean> {
    const { target, logger } = this.#options;
    for (let copy = 1; ; copy++) {
      const state = await this.#live.newest(target.checkpoint);
      const { revision } = state;
      try {
        await copyWhole(state, this.#options, 'source-compacted');
        return true;
      } catch (error) {
        if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
        if (copy === COPIES_MAX) throw compactedTooSoon(revision, error);
        logger.warn('mirror-copy-compacted', { revision });
      }
    }
  }

  /** Repairs the target by copying the source once more. The result `again` tells the mirror's loop to continue without waiting. */
  async compareAgain(): Promise<'again'> {
    await this.catchUp();
    return 'again';
  }
}

function compactedTooSoon(revision: number, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('ETCD_COMPACTED', {
    message: `The mirror could not copy the source cluster. In each of ${COPIES_MAX} attempts, the source cluster compacted the revision that was being copied. The last attempt was at revision ${revision}`,
    facts: { ofMirror: 'copy-compacted' },
    remedy:
      'Compact the source cluster less often until the initial copy is complete, or leave out --from-cluster to copy from a backup instead.',
    cause,
  });
}
