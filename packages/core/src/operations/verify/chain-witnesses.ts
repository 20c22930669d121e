import { fetchAll } from '../../base/prefetch.ts';
import type { DamagedEntry } from '../../repository/inventory.ts';
import { listWitnesses, readWitness } from '../../repository/proofs/read-proofs.ts';
import type { WitnessEntry } from '../../repository/keys/evidence-key.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { ExpectedHash } from './hash-comparison.ts';
import type { ChainTarget } from './verify-scope.ts';

export interface WitnessOptions {
  /** The maximum number of witnesses to compare in each test restore. Each comparison reads the restored database once. */
  witnessesMax: number;
  signal?: AbortSignal | undefined;
}

/** Finds the witnesses that can be compared with a backup chain. They are listed once, and read on demand. */
export class ChainWitnesses {
  readonly #store: ObjectStore;
  readonly #entries: readonly WitnessEntry[];
  readonly damaged: DamagedEntry[] = [];

  private constructor(store: ObjectStore, entries: readonly WitnessEntry[]) {
    this.#store = store;
    this.#entries = entries;
  }

  static async list(store: ObjectStore, cluster: string, signal?: AbortSignal): Promise<ChainWitnesses> {
    return new ChainWitnesses(store, await listWitnesses(store, cluster, { signal }));
  }

  /**
   * Returns the newest witnesses whose revisions can be restored from this chain. They may come from any member, and there is at most one
   * per revision.
   */
  async of({ full, to }: ChainTarget, { witnessesMax, signal }: WitnessOptions): Promise<ExpectedHash[]> {
    const candidates = this.#entries.filter(({ timeline, revision }) => {
      return timeline === full.timeline && revision <= to && revision >= full.manifest.compactRevision;
    });
    const newest = [...new Map(candidates.map((entry) => [entry.revision, entry])).values()].slice(-witnessesMax);
    const found = await fetchAll(newest, async ({ key }): Promise<ExpectedHash[]> => {
      const record = await readWitness(this.#store, key, this.damaged, { signal });
      if (record === undefined || record.clusterId !== full.manifest.clusterId) return [];
      const { revision, compactRevision, hash } = record;
      return [{ with: 'witness', key, revision, compactRevision, hash }];
    });
    return found.flat();
  }
}
