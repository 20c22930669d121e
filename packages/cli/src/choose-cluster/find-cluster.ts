import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isEtcdOpsError } from '@etcd-ops/core';
import { readDaemonRecord } from '@etcd-ops/daemon';
import { UsageError } from '@etcd-ops/texts';
import type { RemoteOptions } from '../moments/remote-reads.ts';
import { severalStored, storedClusters } from '../store/stored-clusters.ts';
import { inOneLine, listOf, NAME_BUCKET, NAME_OR_ENDPOINTS, notKnown, several } from './choice-texts.ts';
import type { Uses } from '../options/command-uses.ts';
import { isSameStore, type Options } from '../store/locations.ts';
import type { KnownCluster } from './known-cluster.ts';
import { askFleet, fleetOfEnvironment, listKnown, listStopped, type Host, type KnownClusters } from './list-known.ts';
import { containsRepository, describeStore } from '../store/locations.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';

/** The state of the search for the cluster that a command works on. Each step fills in more of the options. */
export interface ClusterSearch {
  options: Options;
  /** What the command works on: backups (`repository`), a running cluster (`etcd`), or the services of a fleet or daemon (`fleet`). */
  uses: Uses;
  /** Returns whether a flag, an environment variable or the configuration file sets an option. */
  isSet: (key: string) => boolean;
}

export interface Found {
  cluster?: KnownCluster | undefined;
  /** The name of the cluster, for cases in which the search found the name but none of the cluster's settings. */
  name?: string | undefined;
  /** Corrected store options, if --bucket named the cluster's own folder instead of its parent. */
  store?: Options | undefined;
  /** The state directory of the daemon that backs up all matching clusters, if there is one. Commands that show several clusters use it. */
  stateDir?: string | undefined;
  /** The flags that connect to the daemon of `stateDir`, if that daemon uses an external NATS server. */
  nats?: Options | undefined;
}

/**
 * Works out which cluster the user means when the options omit the store, the cluster name or the endpoints. It searches two lists.
 * "Stored" clusters have backups in the store. "Known" clusters are backed up by a daemon, a systemd service or a fleet. If the command's
 * `uses.repository` is `finds`, a single candidate is selected automatically. If it is `named`, --cluster-name is required. If it is
 * `creates`, nothing is searched.
 * @throws UsageError if the command needs one cluster and several match; EtcdOpsError if a named fleet or daemon fails.
 */
export async function findCluster(search: ClusterSearch, host: Host): Promise<Found> {
  const { options, uses, isSet } = search;
  const name = isSet('clusterName') ? String(options['clusterName']) : undefined;
  if (uses.repository === 'creates' || (uses.repository === 'named' && name === undefined)) return {};
  if (isLeftToFleet(search)) {
    return name === undefined && uses.fleet !== 'all-clusters' ? await findOnlyFleetCluster(search) : {};
  }

  // Step 1: see whether the local directory, which may be the default one, has backups of the cluster.
  const isLocal = (options['storageProvider'] ?? 'Local') === 'Local';
  const isInLocalFolder = isLocal && containsRepository(String(options['bucket']), name ?? DEFAULT_CLUSTER);
  const isStoreSet = isSet('bucket') || isSet('storageProvider');
  const readsStore = uses.repository !== undefined || (isStoreSet && needsEndpoints(search));
  const preferred = isInLocalFolder && !isStoreSet ? await preferKnownOverDefault(search, host) : undefined;
  if (preferred !== undefined) return { cluster: preferred };
  // Step 2: if the name is still unknown, list the clusters that have backups in the store.
  // Some commands take a safety backup before they change etcd. These commands choose the backup repository by the etcd endpoints, so that
  // the safety backup is never written to the repository of a different etcd.
  const isChosenByEtcd = uses.backsUpFirst === true && options['endpoints'] !== undefined;
  const needsName = readsStore && name === undefined && !isInLocalFolder && !isChosenByEtcd;
  const stored = needsName ? await storedClusters(options, host) : [];
  // If there are backups under the default cluster name, that name is used.
  const usesDefaultName =
    isInLocalFolder || stored.some((one) => one.name === DEFAULT_CLUSTER && one.store === undefined);
  const onlyStored = stored.length === 1 && !usesDefaultName ? stored[0] : undefined;
  // Step 3: look for a daemon, service or fleet that backs up this cluster. Without one, fall back to the only stored cluster.
  const searchInStore = { ...search, options: { ...options, ...onlyStored?.store } };
  const wanted = name ?? (usesDefaultName ? DEFAULT_CLUSTER : isStoreSet ? onlyStored?.name : undefined);
  // If the default directory contains backups, it is treated as if --bucket had named it.
  const found = await chooseAmongKnown(
    searchInStore,
    { wanted, hasStore: isInLocalFolder || isStoreSet, hasStored: stored.length > 0 },
    host,
  );
  if (Object.keys(found).length > 0) return { ...found, store: onlyStored?.store };
  if (stored.length > 1 && !usesDefaultName && uses.fleet !== 'all-clusters') host.tell(severalStored(stored, options));
  return onlyStored ?? {};
}

/** Whether the command must reach etcd and has no endpoints yet. A command whose `uses.etcd` is `if-named` can run without etcd. */
export function needsEndpoints({ options, uses }: Omit<ClusterSearch, 'isSet'>): boolean {
  return uses.etcd !== undefined && uses.etcd !== 'if-named' && options['endpoints'] === undefined;
}

/**
 * Decides whether to use the backups in the default directory, or those of a cluster that a daemon or fleet backs up to another store.
 * Prints the choice. Returns the daemon's or fleet's cluster if the default directory holds only stray backups of that cluster
 * (see `ownerOfStray`).
 */
async function preferKnownOverDefault(search: ClusterSearch, host: Host): Promise<KnownCluster | undefined> {
  const { options, uses, isSet } = search;
  if (uses.repository === undefined && !needsEndpoints(search)) return undefined;
  const [folder, name] = [describeStore(options), (options['clusterName'] as string | undefined) ?? DEFAULT_CLUSTER];
  const { clusters: running } = await listKnownFor(search, host, { withFleet: false });
  const runningOrStopped = running.length > 0 ? running : await listStopped(host);
  const known = runningOrStopped.filter((one) => !isSet('clusterName') || one.name === name);
  // There is nothing to decide if no other cluster is known, or if the default directory is the known cluster's own store.
  if (known.length === 0 || known.some((one) => one.name === name && describeStore(one.store) === folder)) {
    return undefined;
  }
  const { ownerOfStray } = await import('./same-etcd.ts');
  const owner = uses.tendsBackups === true ? undefined : await ownerOfStray({ name, store: options }, known, host);
  // The daemon has stopped, so its backups may be older than those in the default directory.
  if (owner !== undefined && running.length === 0 && uses.writes !== undefined) {
    throw new UsageError([{ message: several([owner, { name, store: options }]).message, remedy: NAME_BUCKET }]);
  }
  if (owner !== undefined && running.length > 0) {
    host.tell({
      en: `Not used: ${folder}, which has other backups of the same etcd. To use the backups in that directory, select it with --bucket.`,
      zh: `未使用 ${folder}，其中有同一 etcd 的其他备份；可用 --bucket 指定它。`,
    });
    return owner;
  }
  host.tell({
    en: `Using the backups in ${folder}, not those of ${listOf(known)}. Use --bucket to select other backups.`,
    zh: `使用的是 ${folder} 中的备份，而不是 ${listOf(known)}；可用 --bucket 选择。`,
  });
  return undefined;
}

interface KnownSoFar {
  /** The cluster name, if a flag or the contents of the store have determined it. */
  wanted: string | undefined;
  hasStore: boolean;
  /** Whether the store has backups of any cluster. */
  hasStored: boolean;
}

/** Chooses among the clusters that daemons, the systemd services and the fleet back up. */
async function chooseAmongKnown(
  search: ClusterSearch,
  { wanted, hasStore, hasStored }: KnownSoFar,
  host: Host,
): Promise<Found> {
  const { options, uses, isSet } = search;
  const name = isSet('clusterName') ? wanted : undefined;
  const needsStore = uses.repository !== undefined && !hasStore;
  const needsName = uses.repository !== undefined && wanted === undefined;
  const needsEtcd = needsEndpoints(search);
  // `alone` means that the command works on the running cluster, independently of any backups.
  const areEndpointsEnough = uses.etcd === 'alone' && uses.repository === undefined && !needsEtcd;
  // The settings of a daemon, service or fleet can supply the credentials of a remote store, and the decryption key.
  const mayLackSecrets = uses.repository === 'finds' && (options['storageProvider'] !== 'Local' || hasStored);
  const mayNeedMore =
    mayLackSecrets || uses.fleet !== undefined || (uses.etcd !== undefined && uses.etcd !== 'if-named');
  // Skip the search if it could add nothing that the command needs.
  if (areEndpointsEnough || !(needsStore || needsName || mayNeedMore)) return {};

  const { clusters, isComplete } = await listKnownFor(search, host, {
    withFleet: !hasStore && (needsStore || needsEtcd),
  });
  const inStore = clusters.filter(({ store }) => !hasStore || isSameStore(store, options));
  const choose = async (among: KnownCluster[]): Promise<KnownCluster[]> =>
    wanted === undefined ? await filterByEndpoints(among, search, host) : among.filter((one) => one.name === wanted);
  const candidates = await choose(inStore);
  const [first] = candidates;
  // No running daemon matches. Stopped daemons are tried only if nothing else identifies the backups.
  if (first === undefined) {
    const triesStoppedDaemons =
      !hasStore && !hasStored && isComplete && (uses.repository === 'finds' || (needsEtcd && name !== undefined));
    const stopped = triesStoppedDaemons ? await choose(await listStopped(host)) : [];
    if (stopped.length === 1) return { cluster: stopped[0] };
    if (stopped.length > 1) host.tell(inOneLine(several(stopped)));
    if (name !== undefined && !hasStore && inStore.length > 0) {
      const message = notKnown(name, inStore);
      // Do not fall back to the default address, because it would select whichever etcd runs on this host.
      if (needsEtcd && !needsStore) throw new UsageError([{ message, remedy: NAME_OR_ENDPOINTS }]);
      host.tell(message);
    }
    return {};
  }
  // A single match is used, unless the list is incomplete and nothing else confirms that it is the right cluster.
  if (candidates.length === 1 && (isComplete || hasStore || name !== undefined)) return { cluster: first };
  // A command that shows all clusters can use several matches if one daemon or one NATS server has them all.
  const isOneDaemon = first.stateDir !== undefined && candidates.every(({ stateDir }) => stateDir === first.stateDir);
  if (uses.fleet === 'all-clusters' && uses.etcd !== 'alone' && isOneDaemon) return { stateDir: first.stateDir };
  const isOneNats = first.nats !== undefined && candidates.every(({ nats }) => isDeepStrictEqual(nats, first.nats));
  if (uses.fleet === 'all-clusters' && uses.takesNats === true && isOneNats) return { nats: first.nats };
  // Otherwise the choice is ambiguous. That is an error unless the command only reads etcd or needs nothing from the cluster.
  const ambiguity = several(candidates);
  if (needsStore || needsName || (needsEtcd && uses.writes === 'etcd')) throw new UsageError([ambiguity]);
  if (needsEtcd) host.tell(inOneLine(ambiguity));
  return {};
}

/** Keeps only the clusters whose etcd matches --endpoints, so that one cluster's backups are never used with another's etcd. */
async function filterByEndpoints(
  clusters: KnownCluster[],
  { options, uses }: ClusterSearch,
  host: Host,
): Promise<KnownCluster[]> {
  const endpoints = options['endpoints'] as string[] | undefined;
  if (endpoints === undefined || uses.etcd === undefined || clusters.length === 0) return clusters;
  const matching = await (await import('./same-etcd.ts')).repositoriesOf({ endpoints }, clusters, host);
  // Without a match, keep all clusters for a command that needs no backups, or that checks the cluster's identity itself.
  return matching.length === 0 && (uses.etcd === 'alone' || uses.checksCluster === true) ? clusters : matching;
}

/** Finds the repository for the safety backup of a command that changes etcd, if the user gave only etcd endpoints. */
export async function findByEtcd(search: ClusterSearch, host: Host): Promise<Found> {
  const { options, isSet } = search;
  const isStoreSet = isSet('bucket') || isSet('storageProvider');
  const { liveClusterId } = await import('../daemon/live-cluster-id.ts');
  const { repositoriesOf } = await import('./same-etcd.ts');
  const etcd = { endpoints: options['endpoints'] as string[], readId: () => liveClusterId(options) };
  const isWanted = ({ name, store }: KnownCluster): boolean =>
    (!isSet('clusterName') || name === options['clusterName']) && (!isStoreSet || isSameStore(store, options));
  const { clusters } = await listKnownFor(search, host, { withFleet: false });
  const known = clusters.length > 0 ? clusters : await listStopped(host);
  const [cluster] = await repositoriesOf(etcd, known.filter(isWanted), host);
  // If no daemon backs up this etcd and no name is given, look for it among the repositories in the store.
  if (cluster !== undefined || isSet('clusterName')) return { cluster };
  const stored = await storedClusters(options, host);
  const storedWithOptions = stored.map((one) => ({ one, name: one.name, store: { ...options, ...one.store } }));
  return (await repositoriesOf(etcd, storedWithOptions, host))[0]?.one ?? {};
}

/** Returns whether the command finds its cluster by asking the fleet or daemon. A standby runs no NATS server, and cannot be asked. */
export function isLeftToFleet({ options: { nats, stateDir }, uses }: Omit<ClusterSearch, 'isSet'>): boolean {
  if (uses.fleet === undefined) return false;
  if (nats !== undefined) return true;
  if (uses.fleet !== 'all-clusters' || typeof stateDir !== 'string') return false;
  if (uses.etcd !== 'alone') return true;
  // A command that can work on etcd alone does so if the daemon has a single cluster and cannot be asked.
  const record = readDaemonRecord(stateDir);
  return record?.clusters.length !== 1 || (!record.hasEnded && existsSync(join(stateDir, 'nats.json')));
}

/** Lists the known clusters. With `withFleet`, a fleet or daemon that the user has named is the only one that is asked. */
async function listKnownFor(
  { options, isSet }: ClusterSearch,
  host: Host,
  scope: { withFleet: boolean },
): Promise<KnownClusters> {
  // A value in ETCD_OPS_STATE_DIR does not prove that there is a local daemon. The container image always sets this variable, even in the
  // containers of a fleet.
  const ignoresStateDir =
    options['stateDir'] === host.environment['ETCD_OPS_STATE_DIR'] && fleetOfEnvironment(host) !== undefined;
  const stateDir = ignoresStateDir ? undefined : (options['stateDir'] as string | undefined);
  if (!scope.withFleet || (!isSet('nats') && stateDir === undefined)) {
    // The configuration file specifies the daemon's state directory. With that directory, the daemon is found even if it is not in this
    // user's list of daemons.
    return await listKnown(host, { ...scope, stateDir: stateDir ?? (options['daemonStateDir'] as string | undefined) });
  }
  return { clusters: await askFleet(isSet('nats') ? { options } : { stateDir }), isComplete: true };
}

/** Returns the name of the fleet's only cluster. Errors are ignored, because the command's own request reports them with more context. */
async function findOnlyFleetCluster({ options, uses }: ClusterSearch): Promise<Found> {
  const { clustersOfFleet, namesOfFleet } = await import('./ask-fleet.ts');
  try {
    const names =
      uses.fleet === 'runs-command'
        ? await namesOfFleet(options as unknown as RemoteOptions)
        : (await clustersOfFleet({ options })).map(({ name }) => name);
    return names.length === 1 ? { name: names[0] } : {};
  } catch (error) {
    if (isEtcdOpsError(error)) return {};
    throw error;
  }
}
