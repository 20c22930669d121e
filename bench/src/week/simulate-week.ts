import { clusterSpecSchema, defineSummary, type ClusterSpecInput, type TaskResult } from '@etcd-ops/bus';
import {
  deltaKey,
  fullKey,
  planMerges,
  planRetention,
  restorableRanges,
  retentionPolicyOf,
  type FullManifest,
  type Inventory,
  type TimelineInventory,
} from '@etcd-ops/core';
import { ChainGrowths, dueBase, schedulerSettings } from '@etcd-ops/scheduler';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
const CLUSTER = 'week';
const START_MS = Date.UTC(2026, 10, 20);
/** The default of the garbage collector: deltas that a merged one replaces stay this long. */
const ORPHAN_GRACE_MS = DAY_MS;

export interface Size {
  plainBytes: number;
  storedBytes: number;
}

export interface Installation {
  fullEveryMs: number;
  retention: ClusterSpecInput['retention'];
  full: Size;
  interim: Size;
  /** The size of one day's changes. */
  changes: Size;
}

export interface Stored {
  /** The most bytes in the store at any hour. */
  peakBytes: number;
  fulls: number;
  interimFulls: number;
  /** Every revision of this time was restorable at the end. */
  historyMs: number;
  /** The number of full snapshots that are read from etcd per day. */
  readsPerDay: number;
}

/** Runs the product's own rules for chains, merges and retention over `days` of even load, on objects that have only names and sizes. */
export function simulate(installation: Installation, days: number): Stored {
  const store = { provider: 'Local', bucket: '/none' };
  const { retention } = installation;
  const spec = clusterSpecSchema.parse({ version: 1, name: CLUSTER, endpoints: ['none:1'], store, retention });
  const { deltaPeriodMs } = spec.snapshots;
  const { schedulerChainBytesMin: deltaBytesMin, schedulerChainPercent } = schedulerSettings.parse({});
  const limits = { deltaBytesMin, deltaRatio: schedulerChainPercent / 100, mayMerge: true };
  const share = deltaPeriodMs / DAY_MS;
  const { storedBytes, plainBytes } = installation.changes;
  const repository = new Repository();
  let peakBytes = 0;
  repository.addFull(installation.full, 'full', false);
  for (let elapsedMs = deltaPeriodMs; elapsedMs <= days * DAY_MS; elapsedMs += deltaPeriodMs) {
    repository.nowMs = START_MS + elapsedMs;
    repository.addDelta({ storedBytes: storedBytes * share, plainBytes: plainBytes * share });
    const due = dueBase(repository.growths.of(CLUSTER)!, limits);
    if (elapsedMs % installation.fullEveryMs === 0) repository.addFull(installation.full, 'full', false);
    else if (due !== undefined) {
      repository.addFull(due.kind === 'merge' ? installation.interim : installation.full, due.kind, due.isInterim);
    }
    if (elapsedMs % HOUR_MS !== 0) continue;
    repository.merge(spec.merging);
    peakBytes = Math.max(peakBytes, repository.bytes());
    repository.collect(retentionPolicyOf(spec.retention));
  }
  const { fulls } = repository.timeline;
  const { from, to } = restorableRanges(repository.inventory).at(-1)!;
  const interimFulls = fulls.filter(({ manifest }) => manifest.interim === true).length;
  return {
    peakBytes,
    fulls: fulls.length - interimFulls,
    interimFulls,
    historyMs: (to - from) * deltaPeriodMs,
    readsPerDay: (repository.reads - 1) / days,
  };
}

/** Each delta has one revision. */
class Repository {
  readonly timeline: TimelineInventory = { timeline: 1, fulls: [], deltas: [] };
  readonly inventory: Inventory = {
    cluster: CLUSTER,
    timelines: [this.timeline],
    foreign: [],
    incomplete: [],
    damaged: [],
  };
  readonly growths = new ChainGrowths();
  nowMs = START_MS;
  reads = 0;
  #revision = 1;

  addFull({ storedBytes: bytes, plainBytes }: Size, kind: 'full' | 'merge', isInterim: boolean): void {
    const position = { timeline: 1, revision: this.#revision, createdAtMs: this.nowMs };
    const key = fullKey({ cluster: CLUSTER, codec: 'none', ...position });
    const manifest = { compactRevision: this.#revision, cause: 'schedule', ...(isInterim && { interim: true }) };
    this.timeline.fulls.push({ ...position, key, bytes, modifiedAtMs: this.nowMs, manifest: manifest as FullManifest });
    const full = { key, revision: this.#revision, bytes, plainBytes };
    if (kind === 'full') this.reads++;
    this.#report(
      kind,
      kind === 'full' ? defineSummary(kind, { ...full, interim: isInterim }) : defineSummary(kind, { base: full }),
    );
  }

  addDelta({ storedBytes: bytes, plainBytes }: Size): void {
    const revision = ++this.#revision;
    this.#store({ first: revision, last: revision, lastObservedMs: this.nowMs, bytes });
    this.#report('delta', defineSummary('delta', { revision, bytes, plainBytes }));
  }

  /** Merges deltas, smaller windows first, as a restorer that runs every few minutes would. A merged delta is as large as its inputs. */
  merge(policy: Parameters<typeof planMerges>[1]): void {
    for (let levels = 1; levels <= policy.windowsMs.length; levels++) {
      const windowsMs = policy.windowsMs.slice(0, levels);
      for (const { first, last, inputs, bytes } of planMerges(this.inventory, { ...policy, windowsMs }, this.nowMs)) {
        this.#store({ first, last, lastObservedMs: inputs.at(-1)!.lastObservedMs, bytes });
      }
      this.timeline.deltas.sort((left, right) => left.first - right.first || left.last - right.last);
    }
  }

  collect(policy: Parameters<typeof planRetention>[1]): void {
    const { remove } = planRetention(this.inventory, policy, { nowMs: this.nowMs, orphanGraceMs: ORPHAN_GRACE_MS });
    const removed = new Set(remove.flatMap(({ keys }) => keys));
    this.timeline.fulls = this.timeline.fulls.filter(({ key }) => !removed.has(key));
    this.timeline.deltas = this.timeline.deltas.filter(({ key }) => !removed.has(key));
  }

  bytes(): number {
    return [...this.timeline.fulls, ...this.timeline.deltas].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  #store(delta: { first: number; last: number; lastObservedMs: number; bytes: number }): void {
    const key = deltaKey({ cluster: CLUSTER, timeline: 1, ...delta });
    this.timeline.deltas.push({ ...delta, key, timeline: 1, modifiedAtMs: this.nowMs });
  }

  #report(kind: string, summary: object): void {
    const taskId = `${kind === 'merge' ? 'interim' : kind}-${this.#revision}`;
    this.growths.note({ kind, cluster: CLUSTER, taskId, ok: true, summary } as TaskResult);
  }
}
