import {
  asBuffer,
  isEtcdOpsError,
  keyMatcher,
  ResponseTimer,
  scanKeyValue,
  type KeyRange,
  type Moment,
} from '@etcd-ops/core';
import { EtcdKeys, liveCluster, LiveMoment, openEtcd3, type EtcdAccess, type WatchSink } from '@etcd-ops/etcd-client';
import type { HistoryRow, HistorySegment } from '@etcd-ops/undo/deletions';
import { PLAN_MEMORY, type TargetStore } from '@etcd-ops/undo/undelete';
import type { Etcd3 } from 'etcd3';

/** Limits for reading the cluster's changes since the newest backup. */
const LATER_BYTES_MAX = 64 * 1024 ** 2;
const LATER_MS_MAX = 20_000;
/** The changes may also take at most this share of the memory budget, with this many bytes for the objects of each. */
const LATER_BUDGET_SHARE = 1 / 4;
const ROW_BYTES = 250;

function watchedRow({ revision, key, isTombstone }: Omit<HistoryRow, 'put'>, stored: string): HistoryRow {
  return { revision, key, isTombstone, put: () => scanKeyValue(Buffer.from(stored, 'latin1')) };
}

/** The live cluster that undelete compares with and writes to. */
export class TargetCluster implements Disposable {
  readonly store: TargetStore;
  readonly keys: EtcdKeys;
  readonly #access: EtcdAccess;
  readonly #signal: AbortSignal | undefined;
  #client: Etcd3 | undefined;

  constructor(access: EtcdAccess, signal?: AbortSignal) {
    this.keys = new EtcdKeys(access, signal === undefined ? {} : { signal });
    this.store = liveCluster(this.keys);
    this.#access = access;
    this.#signal = signal;
  }

  /** Returns the cluster's id and current revision. This needs no permission on any key. */
  async head(): Promise<{ clusterId: string; revision: number }> {
    const { clusterId, revision } = await this.keys.readTogether([]);
    return { clusterId: clusterId.toString(16), revision };
  }

  /** Returns a view of the live keys at a revision, with the same interface as a backed-up state. The cluster continues `timeline`. */
  async moment(revision: number, timeline: number): Promise<Moment> {
    this.#client ??= await openEtcd3(this.#access);
    const source = this.#access.endpoints.join(', ');
    const facts = { source, timeline, revision, compactRevision: revision, leasesUnknown: [], warnings: [] };
    return new LiveMoment(this.#client, facts);
  }

  /**
   * Reads the cluster's own history with a watch. The watch covers all keys, so that it gets an event for every revision and can detect
   * when it has reached the revision `to`.
   * @returns undefined if that history is compacted or too long, or if the user may not read all keys.
   */
  async history(after: number, to: number, range: KeyRange): Promise<HistorySegment | undefined> {
    try {
      // This read only checks that the revision `after` is not compacted, and that the user may read it.
      const anyKey = range.from?.length ? range.from : Buffer.of(0);
      await this.keys.read([anyKey], after);
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_COMPACTED') || isEtcdOpsError(error, 'ETCD_AUTH')) return undefined;
      throw error;
    }
    const rows = await this.#watch(after, to, range);
    if (rows === undefined) return undefined;
    return {
      after,
      to,
      // `changes` visits the watched changes. `lives` first visits the versions that the given keys had at the revision `after`.
      changes: async (_range, visit) => rows.forEach((row) => visit(row)),
      lives: async (_range, keys, visit) => {
        const wanted = Array.from(keys, (key) => Buffer.from(key, 'latin1'));
        for await (const page of this.keys.readPages(wanted, after)) {
          for (const found of page) {
            const put = () => ({ ...found, version: 0 });
            visit({ revision: found.modRevision, key: found.key.toString('latin1'), isTombstone: false, put });
          }
        }
        rows.forEach((row) => visit(row));
      },
    };
  }

  [Symbol.dispose](): void {
    this.keys[Symbol.dispose]();
    this.#client?.close();
  }

  /** Returns the changes within `range` up to the revision `to`, or undefined if the watch ends before it gets there. */
  async #watch(after: number, to: number, range: KeyRange): Promise<HistoryRow[] | undefined> {
    const matches = keyMatcher(range);
    const rows: HistoryRow[] = [];
    const stop = new AbortController();
    const memoryBytesMax = PLAN_MEMORY.budget * LATER_BUDGET_SHARE;
    let [reachedRevision, bufferedBytes, isFullyRead] = [after, 0, false];
    const isFull = (): boolean => bufferedBytes + rows.length * ROW_BYTES > memoryBytesMax;
    const sink: WatchSink = {
      created: () => undefined,
      progress: () => undefined,
      row: (revision, isTombstone, { bytes, start, end }) => {
        reachedRevision = revision;
        const key = asBuffer(scanKeyValue(bytes.subarray(start, end)).key);
        if (revision > to || isFull() || !matches(key, 0, key.length)) return;
        // The bytes are copied, because the slice is valid only during the callback. Text takes less memory than a Buffer.
        rows.push(
          watchedRow(
            { revision, key: key.toString('latin1'), isTombstone },
            asBuffer(bytes).toString('latin1', start, end),
          ),
        );
        bufferedBytes += end - start;
      },
      batch: (isComplete) => {
        // A revision can span several batches, so only a complete batch proves that all its rows have arrived.
        isFullyRead ||= isComplete && reachedRevision >= to && !isFull();
        if (isFullyRead || isFull() || bufferedBytes > LATER_BYTES_MAX) stop.abort();
      },
    };
    const timer = new ResponseTimer(() => stop.abort(), LATER_MS_MAX);
    const signal = AbortSignal.any([stop.signal, ...(this.#signal === undefined ? [] : [this.#signal])]);
    await this.keys.watch({ startRevision: after + 1, sink, signal }).closed;
    timer.clear();
    return isFullyRead ? rows : undefined;
  }
}
