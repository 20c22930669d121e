import { isDeepStrictEqual } from 'node:util';
import { isEtcdOpsError, nearestName } from '@etcd-ops/core';
import { UsageError, type LocalizedText } from '@etcd-ops/texts';
import type { RemoteOptions } from '../moments/remote-reads.ts';
import { addressOf } from '../options/etcd-spec.ts';
import type { Options, Uses } from './command-uses.ts';
import type { KnownCluster } from './known-cluster.ts';
import { askFleet, fleetOfEnvironment, listKnown, type Host, type KnownClusters } from './list-known.ts';
import { describeStore, holdsRepository, repositoriesIn } from './places.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';

export interface Call {
  options: Options;
  uses: Uses;
  /** Returns whether a flag, a variable or the file sets an option. */
  isSet: (key: string) => boolean;
}

export interface Found {
  cluster?: KnownCluster | undefined;
  /** Where only the name is known. */
  name?: string | undefined;
  /** The daemon of all candidates, for commands that show several clusters. */
  stateDir?: string | undefined;
  /** The same for a daemon that was given a NATS: the flags that lead there. */
  nats?: Options | undefined;
}

const NAMES_SHOWN_MAX = 8;
const NAME_OR_ENDPOINTS = {
  en: 'Name a known cluster, or give --endpoints.',
  zh: '请指定已知的集群，或给出 --endpoints。',
};

/**
 * Finds the cluster that a call means, where its options leave the store, the name or the endpoints open.
 * @throws UsageError when several are known and it needs one; EtcdOpsError of a fleet or daemon that it names.
 */
export async function findCluster(call: Call, host: Host): Promise<Found> {
  const { options, uses, isSet } = call;
  const name = isSet('clusterName') ? String(options['clusterName']) : undefined;
  if (uses.repository === 'creates' || (uses.repository === 'named' && name === undefined)) return {};
  if (isLeftToFleet(call)) return name === undefined && uses.fleet !== 'all-clusters' ? await onlyOfFleet(call) : {};

  const isLocal = (options['storageProvider'] ?? 'Local') === 'Local';
  const isHere =
    isLocal &&
    holdsRepository(String(options['bucket']), (options['clusterName'] as string | undefined) ?? DEFAULT_CLUSTER);
  // Backups in the default folder count like a flag that names it.
  const hasStore = isHere || isSet('bucket') || isSet('storageProvider');
  const needsStore = uses.repository !== undefined && !hasStore;
  const needsName = uses.repository !== undefined && name === undefined && isLocal && !isHere;
  const needsEtcd = uses.etcd !== undefined && uses.etcd !== 'if-named' && options['endpoints'] === undefined;
  const isReadElsewhere = uses.etcd === 'alone' && uses.repository === undefined && !needsEtcd;
  const mayNeedMore = uses.fleet !== undefined || (uses.etcd !== undefined && uses.etcd !== 'if-named');
  if (isReadElsewhere || !(needsStore || needsName || mayNeedMore)) return {};

  const { clusters, isComplete } = await knownFor(call, host, { withFleet: !hasStore && (needsStore || needsEtcd) });
  const place = hasStore ? describeStore(options) : undefined;
  const inStore = clusters.filter(({ store }) => place === undefined || describeStore(store) === place);
  // A remote bucket is not searched, so there the default name keeps its meaning.
  const wanted = name ?? (isHere || !isLocal ? (options['clusterName'] as string | undefined) : undefined);
  const candidates = wanted === undefined ? byEndpoints(inStore, call) : inStore.filter((one) => one.name === wanted);
  const [first] = candidates;
  if (first === undefined) {
    if (name !== undefined && !hasStore && inStore.length > 0) {
      const message = notKnown(name, inStore);
      // The default address would be whichever etcd runs on this host.
      if (needsEtcd && !needsStore) throw new UsageError([{ message, remedy: NAME_OR_ENDPOINTS }]);
      host.tell(message);
    }
    const stored =
      needsName && uses.repository === 'finds' && uses.writes === undefined
        ? repositoriesIn(String(options['bucket']))
        : [];
    return stored.length === 1 ? { name: stored[0] } : {};
  }
  if (candidates.length === 1 && (isComplete || hasStore || name !== undefined)) return { cluster: first };
  const isOneDaemon = first.stateDir !== undefined && candidates.every(({ stateDir }) => stateDir === first.stateDir);
  if (uses.fleet === 'all-clusters' && uses.etcd !== 'alone' && isOneDaemon) return { stateDir: first.stateDir };
  const isOneNats = first.nats !== undefined && candidates.every(({ nats }) => isDeepStrictEqual(nats, first.nats));
  if (uses.fleet === 'all-clusters' && uses.takesNats === true && isOneNats) return { nats: first.nats };
  const choice = several(candidates);
  if (needsStore || needsName || (needsEtcd && uses.writes === 'etcd')) throw new UsageError([choice]);
  if (needsEtcd) {
    host.tell({ en: `${choice.message.en}. ${choice.remedy.en}`, zh: `${choice.message.zh}。${choice.remedy.zh}` });
  }
  return {};
}

/** Given endpoints name a cluster, too. The backups of a known one are not paired with another etcd. */
function byEndpoints(clusters: KnownCluster[], { options, uses }: Call): KnownCluster[] {
  const given = (options['endpoints'] as string[] | undefined)?.map(addressOf);
  if (given === undefined || uses.etcd === undefined) return clusters;
  const same = clusters.filter(({ etcd }) =>
    (etcd['endpoints'] as string[]).some((one) => given.includes(addressOf(one))),
  );
  return same.length === 0 && (uses.etcd === 'alone' || uses.checksCluster === true) ? clusters : same;
}

/** The command itself asks the fleet or daemon that the options name. */
function isLeftToFleet({ options, uses }: Call): boolean {
  if (uses.fleet === undefined) return false;
  return options['nats'] !== undefined || (uses.fleet === 'all-clusters' && options['stateDir'] !== undefined);
}

async function knownFor({ options, isSet }: Call, host: Host, scope: { withFleet: boolean }): Promise<KnownClusters> {
  // The image sets ETCD_OPS_STATE_DIR in every container, also in those of a fleet.
  const isOverruled =
    options['stateDir'] === host.environment['ETCD_OPS_STATE_DIR'] && fleetOfEnvironment(host) !== undefined;
  const stateDir = isOverruled ? undefined : (options['stateDir'] as string | undefined);
  if (!scope.withFleet || (!isSet('nats') && stateDir === undefined)) return await listKnown(host, scope);
  return { clusters: await askFleet(isSet('nats') ? { options } : { stateDir }), isComplete: true };
}

/** A failure is left to the command, whose own request meets it again and knows what it means. */
async function onlyOfFleet({ options, uses }: Call): Promise<Found> {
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

function listOf(clusters: readonly KnownCluster[]): string {
  const shown = clusters.slice(0, NAMES_SHOWN_MAX).map(({ name, store }) => `${name} (${describeStore(store)})`);
  return [...shown, ...(clusters.length > NAMES_SHOWN_MAX ? ['...'] : [])].join(', ');
}

function several(clusters: readonly KnownCluster[]): Record<'message' | 'remedy', LocalizedText> {
  const isOneName = clusters.length > 1 && clusters.every(({ name }) => name === clusters[0]!.name);
  const flag = isOneName ? '--bucket' : '--cluster-name';
  return {
    message: {
      en: `It is not clear which cluster is meant; known are ${listOf(clusters)}`,
      zh: `无法确定指哪个集群；已知的有 ${listOf(clusters)}`,
    },
    remedy: { en: `Name one with ${flag}.`, zh: `请用 ${flag} 指定。` },
  };
}

function notKnown(name: string, clusters: readonly KnownCluster[]): LocalizedText {
  const nearest = nearestName(
    name,
    clusters.map((cluster) => cluster.name),
  );
  return {
    en: `No cluster ${name} is known here, only ${listOf(clusters)}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`,
    zh: `此处没有名为 ${name} 的集群，只有 ${listOf(clusters)}${nearest === undefined ? '' : `；是否想写 ${nearest}？`}`,
  };
}
