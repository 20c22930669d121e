import { clusterKey, clusterSpecs, type ClusterReport } from '@etcd-ops/bus';
import { fetchAll, listWriters, monotonicMs, readWriters, responseTimeout, withTimeout } from '@etcd-ops/core';
import { RENEWAL_MS, reportedCurrentMs, summarizeLease } from '@etcd-ops/health';
import type { ServiceContext } from '@etcd-ops/service-kit';

/** How long a store has to answer. After that the lease counts as unreadable, so that a hanging store delays no verdict. */
const TIMEOUT_MS = 10_000;
/** How long a report waits for a lease. If the store is slower, the result goes into the next report. */
const WAIT_MS = 500;
/** A step of the clock makes every report look old. The services report again within this time, and until then no lease confirms an age. */
const STEP = { ms: 10_000, settleMs: 45_000 };
const READS = { readsAhead: 8 };

interface LeaseState {
  wantedMs: number;
  readMs: number;
  fields: Pick<ClusterReport, 'lease' | 'registeredAt'>;
}

/**
 * Adds the lease to the reports of clusters whose backups seem to be behind. A watcher's report ends with the watcher, so after a restart
 * only the lease shows until when an etcd without writes was backed up. A healthy cluster causes no request.
 */
export class LeaseReadings {
  readonly #context: Pick<ServiceContext, 'bus' | 'clusters' | 'openStore'>;
  #states = new Map<string, LeaseState>();
  #reading: Promise<unknown> | undefined;
  #clock = { aheadMs: Date.now() - monotonicMs(), steppedMs: -Infinity };

  constructor(context: Pick<ServiceContext, 'bus' | 'clusters' | 'openStore'>) {
    this.#context = context;
  }

  async addTo(reports: readonly ClusterReport[], nowMs: number): Promise<ClusterReport[]> {
    const aheadMs = nowMs - monotonicMs();
    this.#clock = {
      aheadMs,
      steppedMs: aheadMs - this.#clock.aheadMs > STEP.ms ? monotonicMs() : this.#clock.steppedMs,
    };
    if (monotonicMs() - this.#clock.steppedMs < STEP.settleMs) return [...reports];
    const fresh = (): LeaseState => ({ wantedMs: monotonicMs(), readMs: -Infinity, fields: {} });
    const behind = reports.filter((report) => seemsBehind(report, nowMs)).map(({ cluster }) => cluster);
    this.#states = new Map(behind.map((cluster) => [cluster, this.#states.get(cluster) ?? fresh()]));
    const due = [...this.#states].filter(([, { readMs }]) => monotonicMs() - readMs >= RENEWAL_MS);
    if (due.length > 0 && this.#reading === undefined) {
      const reading = fetchAll(due, ([cluster, state]) => this.#read(cluster, state), READS);
      await withTimeout((this.#reading = reading.finally(() => (this.#reading = undefined))), WAIT_MS, { ref: false });
    }
    return reports.map((report) => {
      const { wantedMs = Infinity, fields } = this.#states.get(report.cluster) ?? {};
      return { ...report, ...(monotonicMs() - wantedMs > TIMEOUT_MS && { lease: { seen: [] } }), ...fields };
    });
  }

  /** Reads one lease. After a failure, the previous result stays. It never rejects. */
  async #read(cluster: string, state: LeaseState): Promise<void> {
    const { bus, clusters, openStore } = this.#context;
    const changedMs = await clusterSpecs(bus)
      .changedMs(clusterKey(cluster))
      .catch(() => undefined);
    if (changedMs !== undefined) state.fields.registeredAt = new Date(changedMs).toISOString();
    state.readMs = monotonicMs();
    try {
      const [store, call] = [await openStore(clusters.get(cluster)!.store), { signal: responseTimeout(TIMEOUT_MS) }];
      const writers = await readWriters(store, cluster, await listWriters(store, cluster, call), call);
      state.fields.lease = summarizeLease(writers);
    } catch {
      // The inspection of the repository reports an unreadable store.
    }
  }
}

function seemsBehind(report: ClusterReport, nowMs: number): boolean {
  const currentMs = reportedCurrentMs(report, nowMs);
  // Without deltas, only the schedule counts once there is a snapshot.
  return currentMs === undefined || (report.schedules.deltaPeriodMs > 0 && nowMs - currentMs > RENEWAL_MS);
}
