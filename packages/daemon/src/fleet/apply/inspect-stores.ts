import { hasChosenRules, type ClusterSpec } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  decodeClusterName,
  isEtcdOpsError,
  listFolders,
  openStore,
  planCollection,
  readClusterRecord,
  readInventory,
  responseTimeout,
  retentionPolicyOf,
  storeLocationKey,
  type ObjectStore,
  type StoreSpec,
} from '@etcd-ops/core';
import { parseRecordedSpec, storesOf } from '@etcd-ops/service-kit';

/** The timeout for each query of a store. `apply` does not require access to the stores, so an unreachable store must not block it. */
const READ_TIMEOUT_MS = 8_000;
const FIRST_ANSWER_MS = 1_000;
const RECORD_BYTES_MAX = 1024 * 1024;

export interface StoredBackups {
  fulls: number;
  deltas: number;
}

export type RetainedStore = Pick<ClusterSpec, 'name' | 'store' | 'retention' | 'timezone'>;

/** Reads information about existing backups, for the plan of `apply`. Each result is undefined if this host cannot read the store. */
export class StoreInspector {
  /** The backup stores for which a query has failed. They are skipped for the remaining clusters that use them. */
  readonly #failed = new Set<string>();

  /** Returns the backups of a cluster, and the fingerprints of the recipients to which its full snapshots are encrypted. */
  readBackups({
    name,
    store,
  }: Pick<ClusterSpec, 'name' | 'store'>): Promise<(StoredBackups & { recipients: string[][] }) | undefined> {
    return this.#read(store, async (opened, signal) => {
      const { timelines } = await readInventory(opened, name, { signal });
      const fulls = timelines.flatMap((timeline) => timeline.fulls);
      // Report "unknown" if no backups are found. If the store is a local directory, the services may see different files at that path than
      // this host does.
      if (fulls.length === 0) return undefined;
      return {
        fulls: fulls.length,
        deltas: timelines.reduce((sum, { deltas }) => sum + deltas.length, 0),
        recipients: fulls.map(({ manifest }) => manifest.encryption?.recipients ?? []),
      };
    });
  }

  /** Counts the backups that the old retention policy keeps and the new policy deletes. */
  countRemovals(before: RetainedStore, after: RetainedStore): Promise<StoredBackups | undefined> {
    return this.#read(after.store, async (store, signal) => {
      const recorded = parseRecordedSpec((await readClusterRecord(store, after.name, { signal }))?.spec);
      const inherited =
        recorded && storesOf(recorded).find((one) => storeLocationKey(one.store) === storeLocationKey(after.store));
      const planGc = ({ name: cluster, retention: own, timezone: timeZone }: RetainedStore) => {
        // Settings without rules follow the recorded policy.
        const retention = hasChosenRules({ retention: own }) ? own : (inherited?.retention ?? own);
        const policy = retentionPolicyOf({ ...retention, timeZone });
        return planCollection({
          store,
          cluster,
          policy,
          // Files that belong to no backup are not counted, so they never expire in this plan.
          orphanGraceMs: Infinity,
          graceMs: retention.graceMs,
          now: Date.now,
          signal,
        });
      };
      const [old, next] = await Promise.all([planGc(before), planGc(after)]);
      // As in `readBackups`, an empty repository means "unknown".
      if (next.inventory.timelines.length === 0) return undefined;
      const removedAnyway = new Set(old.plan.remove.flatMap(({ keys }) => keys));
      const removed = next.plan.remove.filter(({ keys }) => !keys.some((key) => removedAnyway.has(key)));
      const count = (wanted: 'full' | 'delta'): number => removed.filter(({ kind }) => kind === wanted).length;
      return { fulls: count('full'), deltas: count('delta') };
    });
  }

  /** Lists the repositories of a store, except those in `known`. */
  listOthers(store: StoreSpec, known: ReadonlySet<string>): Promise<string[] | undefined> {
    return this.#read(store, async (opened, signal) => {
      const found: string[] = [];
      for (const name of (await listFolders(opened, '', { signal })).map(decodeClusterName)) {
        if (name === undefined || known.has(name)) continue;
        try {
          // A folder is a repository only if it has a cluster record.
          await opened.get(clusterRecordKey(name), { bytesMax: RECORD_BYTES_MAX, signal });
          found.push(name);
        } catch (error) {
          if (!isEtcdOpsError(error, 'STORE_NOT_FOUND') && !isEtcdOpsError(error, 'STORE_DENIED')) {
            throw error;
          }
        }
      }
      return found.toSorted();
    });
  }

  /** Opens the store for one query. Returns undefined if the query fails or times out, or if an earlier query of that store did. */
  async #read<T>(
    spec: StoreSpec,
    read: (store: ObjectStore, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    if (this.#failed.has(storeLocationKey(spec))) return undefined;
    const signal = responseTimeout(READ_TIMEOUT_MS);
    let store: ObjectStore | undefined;
    try {
      store = await openStore(spec, { firstAnswerMs: FIRST_ANSWER_MS });
      return await read(store, signal);
    } catch (error) {
      if (!isEtcdOpsError(error) && !signal.aborted) throw error;
      this.#failed.add(storeLocationKey(spec));
      return undefined;
    } finally {
      await store?.close?.();
    }
  }
}
