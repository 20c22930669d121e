import type { RollbackRequest } from '@etcd-ops/bus';
import type { Moment } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import type { ReadableStore, UndeleteOptions } from '@etcd-ops/undo/undelete';
import { otherClusterAt } from '../../undelete/api-server/cluster-identity.ts';
import { ServedCluster, type ServedPair } from '../../undelete/api-server/served-cluster.ts';
import type { UndeleteBackups } from '../../undelete/undelete-backups.ts';

type Selection = Pick<RollbackRequest, 'registryPrefix' | 'namespace' | 'release'>;

interface Sides extends Pick<UndeleteOptions, 'encryption'> {
  api: ObjectApi;
  backups: UndeleteBackups;
}

/**
 * The target of a rollback that goes through a Kubernetes API server. It has the same read methods as an etcd target, so that the same
 * planning code works for both. The API server's URL is used in place of a cluster id.
 */
export class ServedTarget {
  readonly served: ServedCluster;
  readonly store: ReadableStore;
  /** True if the newest backup is known to belong to another cluster. */
  readonly isOther: boolean;
  readonly keys = {
    scan: (prefix: Buffer, { revision }: { keysOnly: boolean; revision: number }) => this.#scan(prefix, revision),
    read: (keys: readonly Buffer[], revision: number): Promise<ServedPair[]> => this.served.getAll(keys, revision),
    /** Returns 0 for every lease, because an API server does not expose etcd leases. */
    grantedTtl: (_lease: bigint): Promise<number> => Promise.resolve(0),
  };

  /** @throws EtcdOpsError KUBERNETES_FAILED; SelectionError */
  static async open(request: Selection, { api, backups, encryption }: Sides): Promise<ServedTarget> {
    const { registryPrefix, namespace: namespaces, release } = request;
    const moment = await backups.open(backups.isFile === true ? {} : { allowOlder: true, isLookup: true });
    // A Helm release may have parts in other namespaces.
    const served = await ServedCluster.open(api, moment, {
      registryPrefix,
      namespaces,
      triesAll: release !== undefined,
    });
    return new ServedTarget(
      served,
      (await otherClusterAt(api, { moment, root: served.root, encryption })) !== undefined,
    );
  }

  private constructor(served: ServedCluster, isOther: boolean) {
    this.served = served;
    this.store = served.store;
    this.isOther = isOther;
  }

  async head(): Promise<{ clusterId: string; revision: number }> {
    return { clusterId: this.served.api.server, revision: await this.served.revision() };
  }

  async moment(revision: number): Promise<Moment> {
    return this.served.moment(revision);
  }

  async *#scan(prefix: Buffer, revision: number): AsyncGenerator<ServedPair[], void, undefined> {
    yield await this.served.below(prefix, revision);
  }
}
