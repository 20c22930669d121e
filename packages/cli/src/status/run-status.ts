import { basename } from 'node:path';
import {
  callApi,
  clusterKey,
  clusterSpecs,
  connectBus,
  statusAnswerSchema,
  type Bus,
  type ClusterSpec,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import {
  localDaemon,
  natsAccess,
  type NatsAccess,
  type NatsOptions,
  type OpsOptions,
  readHostFilesFailures,
  requestOptions,
  stateDirectory,
} from '@etcd-ops/daemon';
import type { AsOfOptions } from '../options/as-of-option.ts';
import { DEFAULT_BUCKET, type RepositoryOptions } from '../options/repository-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { processEnvironment } from '@etcd-ops/service-kit';
import { languageOf, type Language } from '@etcd-ops/texts';
import { withPinsLeft } from './alarm-rows.ts';
import { readEtcdHealth, type EtcdHealth } from './etcd-health.ts';
import { renderStatus } from './render-status.ts';
import { readRepositoryStatus } from './repository-status.ts';
import { describeCluster, type Status, type ReportedCluster } from './cluster-status.ts';

/** Maximum number of clusters whose etcd is queried as well. */
const ASKED_MAX = 20;

export interface StatusOptions extends RepositoryOptions, AsOfOptions, NatsOptions, OpsOptions {
  stateDir?: string;
  output: 'table' | 'json';
}

/**
 * Queries the daemon of a state directory, or the fleet of a NATS, and reads the repository. Without a daemon, prints the status from the
 * repository before it throws.
 * @throws EtcdOpsError BUS_UNREACHABLE when no daemon runs there, or it does not respond.
 */
export async function runStatus(options: StatusOptions): Promise<void> {
  const stateDir = options.stateDir ?? stateDirectory(options);
  const nats = natsAccess(requestOptions(options));
  const language = options.output === 'json' ? 'en' : languageOf(processEnvironment());
  const [asked, named] = await Promise.all([ask(nats, stateDir, language), readRepositoryStatus(options)]);
  // With only its state directory named, a daemon's own backups are meant, not the empty default folder.
  const isUnnamed = named.repository?.fulls === 0 && basename(options.bucket) === DEFAULT_BUCKET;
  const own = isUnnamed && 'answer' in asked ? onlyLocal(asked.specs) : undefined;
  const clusterName = own?.name ?? options.clusterName;
  const { pins, ...repository } =
    own === undefined ? named : await readRepositoryStatus({ ...options, clusterName }, own.store);
  const nowMs = Date.now();
  const reported = 'answer' in asked ? asked.answer.clusters : [];
  const health = 'answer' in asked ? asked.health : new Map<string, EtcdHealth>();
  const ofHost = await readHostFilesFailures(stateDir);
  const isStored = (repository.repository?.fulls ?? 0) > 0;
  // A fleet has stores of its own, about which an empty default folder on this host says nothing.
  const isElsewhere = nats !== undefined && !isStored && basename(options.bucket) === DEFAULT_BUCKET;
  const clusters = reported.map((given) => {
    const isOfHost = given.cluster === clusterName || reported.length === 1;
    const one = isOfHost ? { ...given, failures: [...ofHost, ...(given.failures ?? [])] } : given;
    const etcd = health.get(one.cluster);
    const described = describeCluster(one, nowMs, one.cluster === clusterName && !isElsewhere ? repository : {});
    const isRead = one.cluster === clusterName && isStored;
    if (one.deletions !== undefined) {
      described.deletions = withPinsLeft(one.deletions, isRead ? pins : undefined, nowMs);
    }
    return etcd === undefined ? described : { ...described, etcd };
  });
  // The daemon may back up other clusters than the default name; that name is shown only if it has a repository.
  // When a fleet does not respond, a missing repository of the default name has no meaning; in particular, it does not mean that nothing
  // can be restored.
  if (isStored ? !knows(reported, clusterName) : 'failure' in asked && nats === undefined) {
    clusters.push({ cluster: clusterName, last: {}, failures: [], ...repository });
  }
  const status: Status = {
    daemon: { running: 'answer' in asked, ...(nats === undefined ? { stateDir } : {}) },
    ...('answer' in asked && asked.answer.services !== undefined ? { services: asked.answer.services } : {}),
    clusters,
  };
  if (options.output === 'json') emitJson(status);
  else if ('answer' in asked || clusters.length > 0) {
    emitText(renderStatus(status, nowMs, language));
  }
  // A question about the past of a bucket is answered without a daemon, which is usually stopped by then.
  if ('failure' in asked && !(options.storeAsOf !== undefined && isStored)) throw asked.failure;
}

function knows(clusters: readonly ReportedCluster[], name: string): boolean {
  return clusters.some(({ cluster }) => cluster === name);
}

/** A remote store is left alone, because its credentials are in the daemon's environment. */
function onlyLocal([first, ...others]: readonly ClusterSpec[]): ClusterSpec | undefined {
  return others.length === 0 && first?.store.provider === 'Local' ? first : undefined;
}

async function specsOf({ clusters }: StatusAnswer, bus: Bus): Promise<ClusterSpec[]> {
  const specs = clusterSpecs(bus);
  const found = await Promise.all(
    clusters.slice(0, ASKED_MAX).map(({ cluster }) => specs.get(clusterKey(cluster)).catch(() => undefined)),
  );
  return found.flatMap((entry) => (entry === undefined ? [] : [entry.value]));
}

/** Queries the etcds of the clusters that a daemon on this host backs up. */
async function healthOf(specs: readonly ClusterSpec[], language: Language): Promise<Map<string, EtcdHealth>> {
  const health = new Map<string, EtcdHealth>();
  await Promise.all(
    specs.map(async (spec) => {
      const found = await readEtcdHealth(spec, language);
      if (found !== undefined) health.set(spec.name, found);
    }),
  );
  return health;
}

async function ask(
  nats: NatsAccess | undefined,
  stateDir: string,
  language: Language,
): Promise<
  { answer: StatusAnswer; specs: ClusterSpec[]; health: Map<string, EtcdHealth> } | { failure: EtcdOpsError }
> {
  try {
    const connection = nats ?? (await localDaemon(stateDir));
    const bus = await connectBus({ ...connection, name: 'etcd-ops status' });
    try {
      const answer = await callApi(bus, 'status', {}, { answer: statusAnswerSchema });
      // The clusters of a fleet may be unreachable from here, and there may be a thousand of them.
      const specs = nats === undefined ? await specsOf(answer, bus) : [];
      return { answer, specs, health: await healthOf(specs, language) };
    } finally {
      await bus.close();
    }
  } catch (error) {
    if (error instanceof EtcdOpsError) return { failure: error };
    throw error;
  }
}
