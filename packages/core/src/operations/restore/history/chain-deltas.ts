import { asDamageOf } from '../../../base/damaged-object.ts';
import type { DeltaReader } from '../../../formats/delta/delta-reader.ts';
import type { Revision } from '../../../formats/rows/revision.ts';
import type { RowBlock } from '../../../formats/rows/row-block.ts';
import type { DeltaEntry } from '../../../repository/inventory.ts';
import type { RestorePlan } from '../../../repository/planning/plan-restore.ts';
import { requireOfChain } from '../append-deltas.ts';
import type { ChainLeases } from '../chain-leases.ts';
import { fetchDeltas, type FetchDeltasOptions } from '../fetch-deltas.ts';

/** A delta in a restore plan. The restore takes from it the revisions after `after`, up to and including `to`. */
export interface ChainLink {
  entry: DeltaEntry;
  after: Revision;
  to: Revision;
}

/** Returns the deltas of a restore plan, each with the range of revisions that the full snapshot and the earlier deltas do not cover. */
export function linksOf({ full, deltas, revision }: RestorePlan): ChainLink[] {
  let reached = full.revision;
  return deltas.map((entry) => {
    const after = reached;
    reached = Math.max(after, Math.min(entry.last, revision));
    return { entry, after, to: reached };
  });
}

/** A range [from, to) of rows in a block of a delta. The row with the index `row` has the position `first + row`. */
export interface ChainBlock {
  block: RowBlock;
  from: number;
  to: number;
  first: number;
  objectKey: string;
}

/** Decides whether to read a delta or one of its blocks, given the positions [first, end) of its rows and its last revision. */
export type IsWanted = (first: number, end: number, lastRevision: Revision) => boolean;

type Fetching = Omit<FetchDeltasOptions, 'deltas' | 'onBytes'>;

/**
 * Reads the rows in the deltas of a restore plan, in any number of passes. The first time that a delta is read, it is verified completely
 * and its lease records are collected.
 */
export class ChainDeltas {
  /** Receives the lease records. Set it before the first pass. */
  leases: ChainLeases | undefined;
  readonly #plan: RestorePlan;
  readonly #links: ChainLink[];
  readonly #fetching: Fetching;
  readonly #onBytes: ((bytes: number) => void) | undefined;
  /**
   * For each delta that was opened, the position of its first row. A last element holds the position at which the next delta will start.
   */
  readonly #startPositions: number[];
  #bytesOpened = 0;

  /**
   * `first` is the position at which the deltas begin, and must be higher than every position in the full snapshot. `onBytes` receives the
   * total size of the deltas that were opened so far.
   */
  constructor(plan: RestorePlan, first: number, fetching: Fetching, onBytes?: (bytes: number) => void) {
    this.#plan = plan;
    this.#links = linksOf(plan);
    this.#startPositions = [first];
    this.#fetching = fetching;
    this.#onBytes = onBytes;
  }

  /**
   * Yields the blocks that `isWanted` accepts, in order. Each block is valid until the next one is requested. `isWanted` may reject only
   * blocks that an earlier pass has already yielded.
   * @throws DamagedObjectError naming the delta; EtcdOpsError IDENTITY_MISSING, STORE_FAILED, CANCELLED.
   */
  async *blocks(isWanted: IsWanted = () => true): AsyncGenerator<ChainBlock, void, undefined> {
    const firsts = this.#startPositions;
    const wanted = [...this.#links.entries()].filter(
      // A delta without a recorded end position has not been opened yet, so it is always read.
      ([index, { to }]) => index + 1 >= firsts.length || isWanted(firsts[index]!, firsts[index + 1]!, to),
    );
    let next = 0;
    for await (const { entry, reader } of fetchDeltas({
      ...this.#fetching,
      deltas: wanted.map(([, one]) => one.entry),
    })) {
      const [index, link] = wanted[next++]!;
      try {
        if (index + 1 === firsts.length) await this.#checkOnFirstRead(link, reader);
        yield* this.#blocksOf(link, reader, firsts[index]!, isWanted);
      } catch (error) {
        throw asDamageOf(entry.key, error);
      }
    }
  }

  /** Resets the state, so that the next pass verifies the deltas and collects their lease records again. */
  restart(): void {
    this.#startPositions.length = 1;
    this.#bytesOpened = 0;
    this.leases?.restart();
  }

  async #checkOnFirstRead({ entry, after, to }: ChainLink, reader: DeltaReader): Promise<void> {
    const { full, timeline } = this.#plan;
    requireOfChain({ entry, reader }, { clusterId: BigInt(`0x${full.manifest.clusterId}`), timeline });
    const records = await reader.leases();
    await this.leases?.takeDelta(after, records);
    await reader.checkUnread({ fromRevision: after + 1, toRevision: to, signal: this.#fetching.signal });
    this.#startPositions.push(
      this.#startPositions.at(-1)! + reader.index.reduce((sum, { rowCount }) => sum + rowCount, 0),
    );
    this.#onBytes?.((this.#bytesOpened += entry.bytes));
  }

  async *#blocksOf(
    { entry, after, to }: ChainLink,
    reader: DeltaReader,
    firstOfDelta: number,
    isWanted: IsWanted,
  ): AsyncGenerator<ChainBlock, void, undefined> {
    let end = firstOfDelta;
    const wanted = reader.index.flatMap((location) => {
      const first = end;
      end += location.rowCount;
      const isOfLink = location.lastRevision > after && location.firstRevision <= to;
      return isOfLink && isWanted(first, end, location.lastRevision) ? [{ location, first }] : [];
    });
    const locations = wanted.map(({ location }) => location);
    let next = 0;
    for await (const block of reader.blocksAt(locations, { isTransient: true, signal: this.#fetching.signal })) {
      const { first } = wanted[next++]!;
      yield { block, from: block.firstRowAbove(after), to: block.firstRowAbove(to), first, objectKey: entry.key };
    }
  }
}
