import { ALARM_DEFAULTS, deletionWatchSchema, type AlarmSettings, type DeletionWatch } from '@etcd-ops/bus';
import { DeltaEncoder, deltaKey, RowBlock, RowBlockBuilder, type ObjectStore } from '@etcd-ops/core';
import { encodeRow, MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { ChangeScanner, putSummary, type ChangeSummary } from '@etcd-ops/undo/deletions';
import type { Accident } from '../deletions/accident.ts';
import type { ClusterReads } from '../deletions/cluster-reads.ts';
import { EVENTS_MAX, reviewChanges, watchBefore, type ReviewContext } from '../deletions/review-changes.ts';
import { updateAlarms } from '../deletions/update-alarms.ts';

const SIMULATION_BEGINS_MS = Date.UTC(2026, 10, 20);
const DELTA_PERIOD_MS = 10_000;

export type Write = { key: string; value?: string; lease?: bigint } | { key: string; isDeleted: true };

/** A `MemoryEtcd` with a clock of its own. Every ten of its seconds, its rows are reviewed as a delta task reviews them. */
export class SimulatedCluster {
  readonly accidents: Accident[] = [];
  readonly summaries: ChangeSummary[] = [];
  readonly etcd = new MemoryEtcd();
  nowMs = SIMULATION_BEGINS_MS;
  /** False: questions get no answer. */
  isReachable = true;
  requests = 0;
  eventsMax = EVENTS_MAX;
  watch: DeletionWatch | undefined;
  /** What happens in the cluster while a review waits. */
  meanwhile: () => void = () => undefined;
  /** If true, and the cluster has a store, it also raises and clears alarms. */
  raisesAlarms = false;
  readonly #settings: AlarmSettings;
  readonly #store: ObjectStore | undefined;
  readonly #rows = new RowBlockBuilder();
  #times: { revision: number; observedMs: number }[] = [];
  #cutMs = SIMULATION_BEGINS_MS + DELTA_PERIOD_MS;

  /** @param store Gets deltas and summaries, of the cluster `prod`. */
  constructor({ store, ...settings }: Partial<AlarmSettings> & { store?: ObjectStore } = {}) {
    this.#settings = { ...ALARM_DEFAULTS, ...settings };
    this.#store = store;
  }

  get revision(): number {
    return this.etcd.revision;
  }

  /** One transaction. */
  write(...writes: Write[]): void {
    const rowsBefore = this.etcd.rows.length;
    const revision = this.etcd.write(
      ...writes.map((write) => ({ value: 'isDeleted' in write ? undefined : 'a value', ...write })),
    );
    const rows = this.etcd.rows.slice(rowsBefore);
    if (rows.length < writes.length) throw new Error(`The test deletes a missing key: ${JSON.stringify(writes)}`);
    for (const [sub, row] of rows.entries()) this.#rows.append(revision, sub, row.put === undefined, encodeRow(row));
    this.#times.push({ revision, observedMs: this.nowMs });
  }

  delete(...keys: string[]): void {
    this.write(...keys.map((key) => ({ key, isDeleted: true as const })));
  }

  /** Writes an object as JSON; its uid is its key. */
  object(key: string, metadata: object = {}, lease = 0n): void {
    this.write({
      key,
      lease,
      value: JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: { uid: key, ...metadata } }),
    });
  }

  keys(prefix: string, revision = this.revision): string[] {
    return this.etcd.below(prefix, revision).map(({ key }) => String(key));
  }

  async pass(ms: number): Promise<void> {
    for (this.nowMs += ms; this.#cutMs <= this.nowMs; this.#cutMs += DELTA_PERIOD_MS) await this.#cut();
  }

  async #cut(): Promise<void> {
    const times = this.#times;
    if (times.length === 0) return;
    this.#times = [];
    const rows = RowBlock.parse(this.#rows.take());
    const [first, { revision: last, observedMs }] = [times[0]!.revision, times.at(-1)!];
    const before = watchBefore(this.watch, 1, first);
    const scanner = new ChangeScanner({ remembers: false, eventsMax: this.eventsMax, setsQueuesApart: true });
    scanner.add(rows, 0, rows.rowCount);
    const changes = scanner.take(first, last, [{ revision: first - 1, observedMs: before.observedMs }, ...times]);
    const delta = { timeline: 1, changes, bytes: rows.bytes.length, observedMs };
    const context = { cluster: this.#past(), settings: this.#settings, clock: this.#reviewClock() };
    const review = await reviewChanges(before, delta, context);
    // As between two uploaders.
    this.watch = JSON.parse(JSON.stringify(review.watch)) as DeletionWatch;
    this.accidents.push(...review.accidents);
    if (review.summary !== undefined) this.summaries.push(review.summary);
    if (this.#store === undefined) return;
    const encoder = new DeltaEncoder({ clusterId: 1n, timeline: 1, epoch: '0'.repeat(32), codec: 'none' });
    encoder.addRows(rows);
    for (const time of times) encoder.addTime(time.revision, time.observedMs);
    const position = { cluster: 'prod', timeline: 1 };
    await this.#store.put(deltaKey({ ...position, first, last, lastObservedMs: observedMs }), encoder.finish().bytes);
    if (review.summary !== undefined) await putSummary(this.#store, review.summary, position);
    if (!this.raisesAlarms) return;
    const logger = createLogger({ level: 'error', name: 'test' });
    const task = {
      cluster: 'prod',
      taskId: `delta-${last}`,
      store: this.#store,
      logger,
      nowMs: this.#cutMs,
      signal: new AbortController().signal,
    };
    const alarms = await updateAlarms(review, delta, { ...task, settings: this.#settings, reads: context.cluster });
    this.watch = deletionWatchSchema.parse({ ...this.watch, ...alarms });
  }

  #reviewClock(): ReviewContext['clock'] {
    let nowMs = this.#cutMs;
    const sleep = async (ms: number): Promise<void> => {
      nowMs += ms;
      this.meanwhile();
    };
    return { now: () => nowMs, sleep };
  }

  #past(): ClusterReads {
    const answer = <Answer>(give: () => Answer): Promise<Answer | undefined> => {
      this.requests++;
      return Promise.resolve(this.isReachable ? give() : undefined);
    };
    return {
      read: (questions) => answer(() => questions.map(({ key, revision }) => this.etcd.get(key, revision))),
      count: (prefix, revision) => answer(() => this.keys(prefix, revision).length),
      firstKeys: (prefix, revision, limit = 8) => answer(() => this.keys(prefix, revision).slice(0, limit)),
      isLeaseLive: (lease) => answer(() => this.etcd.leases.has(lease)),
    };
  }
}
