import type { HealthProblem } from '@etcd-ops/health';
import type { ClusterSpec, StatusAnswer } from '@etcd-ops/bus';
import { storeSpecSchema } from '@etcd-ops/core';
import { connectFleet, type NatsOptions } from '@etcd-ops/daemon';
import { flagWords } from '../options/flag-words.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { withoutMissingCredentials } from '../store/daemon-specs.ts';

type Remembered = Pick<ClusterSpec, 'name' | 'store'>;

/** Maximum number of stores for which `fleet rebuild` is suggested. A larger fleet is better rebuilt from its configuration file. */
const STORES_MAX = 5;

/**
 * Returns whether NATS responds but has no streams, as happens after it loses its data. The services cannot report this, because they do
 * not start without their streams.
 */
export async function isNatsEmpty(options: NatsOptions): Promise<boolean> {
  try {
    await using bus = await connectFleet({ ...options, storageProvider: 'Local', bucket: '.' });
    return (await (await bus.slowJsm()).streams.names().next()).length === 0;
  } catch {
    // This user has no permission to list streams, or NATS is unreachable. The caller then reports the outcome of its status request
    // instead.
    return false;
  }
}

/** Returns the clusters that a running restorer service still has in memory from before NATS lost its data. */
export function rememberedClusters(status: StatusAnswer | undefined): Remembered[] {
  return (status?.clusters ?? []).flatMap(({ cluster: name, store }) => {
    const parsed = storeSpecSchema().safeParse(store);
    return parsed.success ? [{ name, store: withoutMissingCredentials(parsed.data) }] : [];
  });
}

/** Returns a `nats-empty` problem for each backup store, with the flags for `fleet rebuild`, which reads one store at a time. */
export function emptyNatsProblems(clusters: readonly Remembered[]): HealthProblem[] {
  const flagsPerCluster = clusters.map(({ store }) => flagWords(optionsOfStore(store), repositoryFlags));
  const distinct = [...new Map(flagsPerCluster.map((words) => [words.join(' '), words])).values()].slice(0, STORES_MAX);
  // If no store is known, the problem is still reported once, without flags.
  return (distinct.length === 0 ? [[]] : distinct).map((storeFlags) => ({ id: 'nats-empty', facts: { storeFlags } }));
}
