import { basename } from 'node:path';
import {
  callApi,
  clusterKey,
  clusterSpecs,
  connectBus,
  statusAnswerSchema,
  type Bus,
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
import { languageOf, type Language } from '@etcd-ops/messages';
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
  const { clusterName } = options;
  const stateDir = options.stateDir ?? stateDirectory(options);
  const nats = natsAccess(requestOptions(options));
  const language = options.output === 'json' ? 'en' : languageOf(processEnvironment());
  const [asked, { pins, ...repository }] = await Promise.all([
    ask(nats, stateDir, language),
    readRepositoryStatus(options),
  ]);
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

/** Queries the etcds of the clusters that a daemon on this host backs up. */
async function healthOf({ clusters }: StatusAnswer, bus: Bus, language: Language): Promise<Map<string, EtcdHealth>> {
  const health = new Map<string, EtcdHealth>();
  await Promise.all(
    clusters.slice(0, ASKED_MAX).map(async ({ cluster }) => {
      const spec = (
        await clusterSpecs(bus)
          .get(clusterKey(cluster))
          .catch(() => undefined)
      )?.value;
      const found = spec === undefined ? undefined : await readEtcdHealth(spec, language);
      if (found !== undefined) health.set(cluster, found);
    }),
  );
  return health;
}

async function ask(
  nats: NatsAccess | undefined,
  stateDir: string,
  language: Language,
): Promise<{ answer: StatusAnswer; health: Map<string, EtcdHealth> } | { failure: EtcdOpsError }> {
  try {
    const connection = nats ?? (await localDaemon(stateDir));
    const bus = await connectBus({ ...connection, name: 'etcd-ops status' });
    try {
      const answer = await callApi(bus, 'status', {}, { answer: statusAnswerSchema });
      // The clusters of a fleet may be unreachable from here, and there may be a thousand of them.
      return { answer, health: nats === undefined ? await healthOf(answer, bus, language) : new Map() };
    } finally {
      await bus.close();
    }
  } catch (error) {
    if (error instanceof EtcdOpsError) return { failure: error };
    throw error;
  }
}
