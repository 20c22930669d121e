import { createHash } from 'node:crypto';
import type { RepositoryContents } from '@etcd-ops/actions/health';
import type { ClusterReport } from '@etcd-ops/bus';
import {
  clusterPrefix,
  clusterRecordKey,
  parseObjectKey,
  planRestore,
  timelinePrefix,
  type ObjectInfo,
  type ObjectStore,
} from '@etcd-ops/core';

const NEEDED_KINDS = new Set(['delta', 'full', 'manifest', 'timeline']);

/**
 * Checks with two requests that a repository that was found healthy still is: the objects of the newest chain are unchanged, and new deltas
 * continue it. After any other change, the caller inspects the whole repository. A chain is a full snapshot and the deltas after it. The
 * two requests are a listing, and a stat of `cluster.json`.
 */
export class ChainProbe {
  readonly #cluster: string;
  readonly #timeline: number;
  /** The listing begins after this key, which leaves out the deltas of older chains. */
  readonly #after: string;
  readonly #recordBytes: number | undefined;
  #revision: number;
  #digest: string;

  /** The repository MUST have a full. */
  constructor({ inventory, listed }: Pick<RepositoryContents, 'inventory' | 'listed'>) {
    const { cluster } = inventory;
    const { timeline, revision, full, deltas } = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
    const folder = `${timelinePrefix(cluster, timeline)}delta`;
    const first = (deltas[0] ?? full).key;
    this.#cluster = cluster;
    this.#timeline = timeline;
    this.#revision = revision;
    this.#after = listed.findLast(({ key }) => key.startsWith(folder) && key < first)?.key ?? folder;
    this.#recordBytes = listed.find(({ key }) => key === clusterRecordKey(cluster))?.bytes;
    this.#digest = digestOf(listed.filter(({ key }) => key > this.#after));
  }

  /**
   * Returns whether the chain is unchanged, apart from new deltas that continue it.
   * @param durable What the services had stored before this call.
   * @throws EtcdOpsError STORE_..., CANCELLED.
   */
  async confirm(store: ObjectStore, durable: ClusterReport['durable'], signal: AbortSignal): Promise<boolean> {
    const [listed, record] = await Promise.all([
      this.#list(store, signal),
      store.stat(clusterRecordKey(this.#cluster)),
    ]);
    const known: ObjectInfo[] = [];
    let revision = this.#revision;
    for (const object of listed) {
      const name = parseObjectKey(object.key);
      if (name?.kind === 'delta' && name.timeline === this.#timeline && name.first === revision + 1) {
        revision = name.last;
      } else known.push(object);
    }
    const lacksStoredRevisions =
      durable !== undefined && (durable.timeline !== this.#timeline || durable.revision > revision);
    if (lacksStoredRevisions || record?.bytes !== this.#recordBytes || digestOf(known) !== this.#digest) return false;
    this.#revision = revision;
    this.#digest = digestOf(listed);
    return true;
  }

  async #list(store: ObjectStore, signal: AbortSignal): Promise<ObjectInfo[]> {
    const prefix = clusterPrefix(this.#cluster);
    const listed: ObjectInfo[] = [];
    for await (const object of store.list(prefix, { after: this.#after, signal })) {
      // Fulls and deltas are in the folders of timelines, whose names begin with `t`. Stop before the many hash records that sort later.
      if (!object.key.startsWith(`${prefix}t`)) break;
      listed.push(object);
    }
    return listed;
  }
}

function digestOf(objects: readonly ObjectInfo[]): string {
  const hash = createHash('sha256');
  for (const { key, bytes, modifiedAtMs } of objects) {
    if (NEEDED_KINDS.has(parseObjectKey(key)?.kind ?? '')) hash.update(`${key} ${bytes} ${modifiedAtMs}\n`);
  }
  return hash.digest('hex');
}
