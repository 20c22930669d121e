import { DISK_PROBLEMS, judgeDisk, readHostDisk } from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import type { Observation } from '@etcd-ops/scheduler';
import { readDatabaseBytes } from './storage-estimate.ts';

/** A standby asks etcd for the size of its database at this interval. */
const SIZE_POLL_MS = 300_000;

/** Observes the disk of the state directory. It needs neither NATS nor the store, which may be stuck on that disk. */
export class DiskObserver {
  /** The id of the problem that was observed last. */
  problem: string | undefined;
  readonly #stateDir: string;
  readonly #cluster: ClusterSpec | undefined;
  readonly #databaseBytes = new Map<string, number>();
  #sizeDueMs = -Infinity;

  constructor(stateDir: string, cluster: ClusterSpec | undefined) {
    this.#stateDir = stateDir;
    this.#cluster = cluster;
  }

  noteDatabase(cluster: string, bytes: number | undefined): void {
    if (bytes !== undefined) this.#databaseBytes.set(cluster, bytes);
    this.#sizeDueMs = monotonicMs() + SIZE_POLL_MS;
  }

  async addTo(observation: Observation, signal: AbortSignal): Promise<Observation> {
    const [cluster, disk] = [this.#cluster, await readHostDisk(this.#stateDir)];
    if (cluster !== undefined && disk?.reserveBytes !== 0 && monotonicMs() >= this.#sizeDueMs) {
      this.noteDatabase(cluster.name, await readDatabaseBytes(cluster, signal));
    }
    const problems = judgeDisk(disk, Math.max(0, ...this.#databaseBytes.values()));
    this.problem = problems[0]?.id;
    // On a full disk, the advice to check NATS would mislead.
    const others = observation.findings.filter(
      ({ problem }) => problem.id !== 'no-daemon' || this.problem !== 'disk-full',
    );
    const isKnown = disk !== undefined && (this.#databaseBytes.size > 0 || disk.reserveBytes === 0);
    return {
      ...observation,
      findings: [...problems.map((problem) => ({ cluster: cluster?.name, problem })), ...others],
      wouldShow: (alert) => (alert.id in DISK_PROBLEMS ? isKnown : observation.wouldShow(alert)),
    };
  }
}
