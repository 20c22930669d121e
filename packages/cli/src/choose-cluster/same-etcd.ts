import { resolve } from 'node:path';
import { fallbackRecord, readRecordedCluster } from '@etcd-ops/core';
import type { Options } from '../store/locations.ts';
import type { KnownCluster } from './known-cluster.ts';
import { readRecordedEtcd, sharesAddress, type RecordedEtcd } from '../store/recorded-etcd.ts';
import { offerStoreVariables } from '../store/store-env.ts';
import { fromStore, type StoreHost } from '../store/stored-clusters.ts';

type Repository = Pick<KnownCluster, 'name' | 'store' | 'variables'> & Partial<Pick<KnownCluster, 'etcd'>>;

/** Identifies an etcd cluster by its addresses and its ID. The ID is requested from etcd only if the addresses are not conclusive. */
interface WantedEtcd {
  endpoints: readonly string[];
  readId?: () => Promise<string | undefined>;
}

/**
 * Selects the repositories that back up an etcd. The user may have specified any member or a load balancer. The function therefore compares
 * the configured endpoints first, then the recorded members, and then the cluster id.
 */
export async function repositoriesOf<One extends Repository>(
  { endpoints, readId }: WantedEtcd,
  repositories: readonly One[],
  host: StoreHost,
): Promise<One[]> {
  const byEndpoints = repositories.filter(({ etcd }) =>
    sharesAddress(endpoints, (etcd?.['endpoints'] ?? []) as string[]),
  );
  if (byEndpoints.length > 0) return byEndpoints;
  const records: (RecordedEtcd | undefined)[] = [];
  for (const repository of repositories) records.push(await loadRecordedEtcd(repository, host));
  const byMember = repositories.filter((_, index) => sharesAddress(endpoints, records[index]?.endpoints ?? []));
  // etcd is asked for its id only if some repository has an id to compare with.
  if (byMember.length > 0 || records.every((record) => record?.clusterId === undefined)) return byMember;
  const id = await readId?.();
  return repositories.filter((_, index) => id !== undefined && records[index]?.clusterId === id);
}

/**
 * Returns the cluster to which the stray backups in a directory belong. A command without --bucket writes stray backups into the default
 * directory instead of the cluster's store. A repository that was copied into the directory is not stray. Such a copy is recognised
 * because the location recorded in it differs from the directory.
 */
export async function ownerOfStray(
  folder: Repository,
  known: readonly KnownCluster[],
  host: StoreHost,
): Promise<KnownCluster | undefined> {
  const record = await loadRecordedEtcd(folder, host);
  if (record?.spec.store.bucket !== resolve(String(folder.store['bucket']))) return undefined;
  const owners = await repositoriesOf({ endpoints: record.endpoints }, known, host);
  return owners.length === 1 ? owners[0] : undefined;
}

async function loadRecordedEtcd(
  { name, store, variables }: Repository,
  host: StoreHost,
): Promise<RecordedEtcd | undefined> {
  if (variables !== undefined) offerStoreVariables(variables);
  return await fromStore(store, host, (opened) => readRecordedEtcd(opened, name));
}

/**
 * Returns the configured endpoints of a cluster. If the member at those endpoints is no longer connected to the cluster, returns the
 * endpoints of the other members.
 */
export async function findWorkingEndpoints(
  { name, store }: KnownCluster,
  options: Options,
  host: StoreHost,
): Promise<unknown> {
  const recorded = fallbackRecord(await fromStore(store, host, (opened) => readRecordedCluster(opened, name)));
  if (recorded === undefined) return options['endpoints'];
  const [{ findReachableEndpoints }, { accessFromFlags }] = await Promise.all([
    import('@etcd-ops/health/members'),
    import('../daemon/etcd-access.ts'),
  ]);
  await using access = await accessFromFlags(options);
  return await findReachableEndpoints({ ...access.value, recorded });
}
