import { READS_AHEAD } from '../../base/prefetch.ts';
import type { Warning } from '../../base/warnings.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { readLeaseRecords } from './lease-hints.ts';
import { LeaseIndex } from './lease-plan.ts';
import type { RestoreOptions } from './restore-options.ts';

type Source = Pick<RestoreOptions, 'store' | 'plan' | 'identities' | 'signal'>;

/**
 * Collects the lease records (granted TTLs and expiries) that a restore needs, in the order in which they were captured. They come from the
 * plan's deltas, and from lease objects.
 */
export class ChainLeases {
  leaseIndex: LeaseIndex;
  warnings: Warning[] = [];
  readonly #source: Source;
  readonly #ofFull: ReadonlyMap<bigint, unknown>;
  #objectsTaken = 0;

  /** `ofFull` holds the leases of the full snapshot. */
  constructor(source: Source, ofFull: ReadonlyMap<bigint, unknown>) {
    this.#source = source;
    this.#ofFull = ofFull;
    this.leaseIndex = this.#newIndex();
  }

  /** Adds the lease records of the delta that follows the revision `after`. */
  async takeDelta(after: Revision, records: readonly LeaseRecord[]): Promise<void> {
    await this.#takeObjects(after);
    this.leaseIndex.add(records);
  }

  /** Call after the last delta. */
  async finish(): Promise<void> {
    await this.#takeObjects(Infinity);
  }

  /** Resets the collected records, so that the deltas can be read again from the first one. */
  restart(): void {
    this.leaseIndex = this.#newIndex();
    this.warnings = [];
    this.#objectsTaken = 0;
  }

  /**
   * Adds the records from all lease objects up to a revision, and possibly from some later objects. Adding a record early is harmless,
   * because each record carries its own revision.
   */
  async #takeObjects(upTo: Revision): Promise<void> {
    const { store, plan } = this.#source;
    const { leases = [] } = plan;
    while (this.#objectsTaken < leases.length && leases[this.#objectsTaken]!.revision <= upTo) {
      const entries = leases.slice(this.#objectsTaken, (this.#objectsTaken += READS_AHEAD));
      const { records, warnings } = await readLeaseRecords(store, entries, this.#source);
      this.leaseIndex.add(records);
      this.warnings.push(...warnings);
    }
  }

  #newIndex(): LeaseIndex {
    const { revision, full } = this.#source.plan;
    return new LeaseIndex({ revision, fullRevision: full.revision, ofFull: this.#ofFull });
  }
}
