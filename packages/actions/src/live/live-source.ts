import { EtcdOpsError, type HistoryEntry, type StoredMoment } from '@etcd-ops/core';
import type { Activity, ActivityQuery, Cluster, Timeline } from '../browse/schemas/timeline.ts';
import type { Moment } from '../browse/schemas/moments.ts';
import { type ClusterSource } from '../browse/sources/cluster-source.ts';

/** The console's data source for a running cluster that has no backups. Only the cluster's current state can be browsed. */
export class LiveSource implements ClusterSource {
  readonly facts: Cluster;
  readonly flags: readonly string[] = [];

  constructor(name: string, endpoints: readonly string[]) {
    this.facts = { name, source: 'etcd', place: endpoints.join(', ') };
  }

  async timeline(): Promise<Timeline> {
    return { asOf: new Date().toISOString(), ranges: [], fulls: [], gaps: [], forks: [], pins: [] };
  }

  async activity({ from, to, steps }: ActivityQuery): Promise<Activity> {
    const none = Array.from({ length: steps }, () => 0);
    return { from, to, writes: none, deletes: none, isEstimated: false, bursts: [] };
  }

  async findMoment(): Promise<Moment> {
    throw this.#noBackup();
  }

  async open(): Promise<StoredMoment> {
    throw this.#noBackup();
  }

  history(): AsyncIterable<HistoryEntry> {
    throw this.#noBackup();
  }

  changesAt(): AsyncIterable<HistoryEntry> {
    throw this.#noBackup();
  }

  #noBackup(): EtcdOpsError {
    return new EtcdOpsError('NO_BACKUP', {
      message: {
        en: `The console has no access to backups of ${this.facts.name}`,
        zh: `控制台没有 ${this.facts.name} 的备份`,
      },
      remedy: {
        en: 'Add --bucket and --cluster-name when you start `etcd-ops ui`.',
        zh: '请在启动 `etcd-ops ui` 时同时给出 --bucket 与 --cluster-name。',
      },
    });
  }
}
