import { join } from 'node:path';
import { LocalStore, type Codec } from '@etcd-ops/core';
import { faultyStore, type FaultyStore, type StoreFault } from '@etcd-ops/core/testing';
import { hardLoad } from '@etcd-ops/etcd-client/testing';
import { startEtcd } from '@etcd-ops/test-kit';
import { madeOnce } from '../fixture/index.ts';
import { putDeltas, putFull } from './recorded-history.ts';

/** Two snapshots of one etcd, with a compaction before the first and operations of all kinds between them. */
export interface RecordedSnapshots {
  version: string;
  first: string;
  second: string;
}

/** Returns the snapshots, which are made once for the whole run. The load includes leases that expire. */
export async function recordedSnapshots(): Promise<RecordedSnapshots> {
  return await madeOnce('hard-load-snapshots', recordSnapshots);
}

async function recordSnapshots(directory: string): Promise<RecordedSnapshots> {
  const [first, second] = [join(directory, 's1.db'), join(directory, 's2.db')];
  await using etcd = await startEtcd({});
  const load = { endpoints: etcd.endpoints, valueBytesMax: 100_000, without: ['compact'] } as const;
  const { revision } = await hardLoad({ ...load, seed: 20, operations: 200 });
  await etcd.etcdctl('compact', String(revision - 20), '--physical');
  await hardLoad({ ...load, seed: 21, operations: 200 });
  await etcd.etcdctl('snapshot', 'save', first);
  await hardLoad({ ...load, seed: 22, operations: 500 });
  await etcd.etcdctl('snapshot', 'save', second);
  return { version: etcd.version, first, second };
}

/** Creates a repository of the first snapshot and the deltas up to the second; returns the revision of the first. */
export async function storeChain(
  bucket: string,
  snapshots: RecordedSnapshots,
  options: { codec?: Codec; revisionsEach?: number } = {},
): Promise<{ store: LocalStore; after: number; deltaKeys: string[] }> {
  const { codec = 'none', revisionsEach = 150 } = options;
  const store = new LocalStore(bucket);
  const after = await putFull(store, snapshots.first, { etcdVersion: snapshots.version, codec });
  const deltaKeys = await putDeltas(store, snapshots.second, { after, revisionsEach, overlap: 2, codec });
  return { store, after, deltaKeys };
}

/** Simulates a remote store, which has no local files and may fail. */
export function remoteStore(store: LocalStore, faults: StoreFault[] = []): FaultyStore {
  const remote = faultyStore(store, faults);
  delete remote.localPath;
  return remote;
}
