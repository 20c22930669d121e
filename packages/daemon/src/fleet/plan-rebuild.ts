import {
  CLUSTERS_BUCKET,
  connectBus,
  ensureTopology,
  inboxPrefix,
  storingIn,
  TASKS_STREAM,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { describeStoreSpec } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { isSameLocation, type StoredConfiguration } from '../stored-specs/stored-specs.ts';
import { natsAccess, type NatsOptions } from '../run/nats-access.ts';
import { opsOptions, requestOptions, type OpsOptions } from '../run/ops-options.ts';
import { readReplicas } from './fleet-bus.ts';
import { readSpecs } from './read-specs.ts';
import { sharedEndpoints } from './cluster-warnings.ts';

export interface RebuildOptions extends NatsOptions, OpsOptions {
  /** `--this-store`: future backups go to the store from which the configurations are read, not to the store that they name. */
  thisStore: boolean;
  dryRun: boolean;
  /** The number of replicas for new streams. The default is the fleet's current number of replicas. */
  replicas?: number;
}

/**
 * What `fleet rebuild` does with one cluster. A cluster that is missing from NATS is added, and a registered cluster is left unchanged. If
 * the configuration that is saved beside a cluster's backups is unreadable, the user must add that cluster manually.
 */
export interface RebuildStep {
  cluster: string;
  action: 'add' | 'known' | 'unreadable';
  spec?: ClusterSpec;
  /** When the cluster's configuration was saved in the backup store. */
  specAt?: string;
  warnings: LocalizedText[];
}

/**
 * Plans `fleet rebuild`, which registers clusters again after NATS has lost its data. Each cluster's spec is also saved beside its backups,
 * and `found` has those saved specs and their store. Except in a dry run, the missing NATS streams and buckets are created first.
 */
export async function planFleetRebuild(
  bus: Bus,
  found: { stored: readonly StoredConfiguration[]; location: ClusterSpec['store'] },
  options: RebuildOptions,
): Promise<RebuildStep[]> {
  if (!options.dryRun) await createStreams(bus, options);
  const known = (await hasStream(bus, `KV_${CLUSTERS_BUCKET}`)) ? await readSpecs(bus) : [];
  const others = known.flatMap(({ spec }) => spec ?? []);
  const context = { known: known.map(({ name }) => name), others, location: found.location, options };
  return found.stored.map((one) => planStep(one, context));
}

function planStep(
  { cluster, spec, specAt, problem, unknown = [] }: StoredConfiguration,
  context: {
    known: readonly string[];
    others: readonly ClusterSpec[];
    location: ClusterSpec['store'];
    options: RebuildOptions;
  },
): RebuildStep {
  const { known, others, location, options } = context;
  if (known.includes(cluster)) return { cluster, action: 'known', warnings: [] };
  if (spec === undefined) {
    return {
      cluster,
      action: 'unreadable',
      warnings: [
        {
          en: problem ?? 'the configuration cannot be read',
          zh: `无法读取${problem === undefined ? '' : `：${problem}`}`,
        },
      ],
    };
  }
  const warnings = sharedEndpoints(spec, others);
  if (unknown.length > 0) {
    warnings.push({
      en: `a newer version of etcd-ops wrote fields that this version ignores: ${unknown.join(', ')}`,
      zh: `较新版本写入的字段将被忽略：${unknown.join('、')}`,
    });
  }
  if (!options.thisStore && !isSameLocation(spec.store, location)) {
    warnings.push({
      en: `the cluster is configured to back up to ${describeStoreSpec(spec.store)}, not to the store in which its configuration was found; to use the store in which it was found, add --this-store`,
      zh: `它配置为备份到 ${describeStoreSpec(spec.store)}，而非找到其配置的存储；参见 --this-store`,
    });
  }
  // `managedBy: 'operator'` marks every cluster that does not come from a fleet file.
  const rebuilt: ClusterSpec = { ...(options.thisStore ? storingIn(spec, location) : spec), managedBy: 'operator' };
  return { cluster, action: 'add', spec: rebuilt, ...(specAt === undefined ? {} : { specAt }), warnings };
}

/** Creates the streams and buckets that all clusters share: first in the account OPS if it has a login, and then in that of `bus`. */
async function createStreams(bus: Bus, options: RebuildOptions): Promise<void> {
  const opsLogin = opsOptions(options);
  const hasClustersBucket = await hasStream(bus, `KV_${CLUSTERS_BUCKET}`);
  const replicas = options.replicas ?? (hasClustersBucket ? await readReplicas(bus) : undefined);
  if (opsLogin !== undefined) {
    const access = natsAccess(requestOptions(options));
    if (access !== undefined) {
      await using ops = await connectBus({
        ...access,
        name: 'etcd-ops fleet',
        inboxPrefix: inboxPrefix('operator-ops'),
      });
      // Streams that already exist in OPS keep their number of replicas.
      await ensureTopology(ops, { part: 'ops', replicas: (await hasStream(ops, TASKS_STREAM)) ? undefined : replicas });
    }
  }
  if (hasClustersBucket) return;
  await ensureTopology(bus, { part: opsLogin === undefined ? 'all' : 'core', replicas });
}

async function hasStream(bus: Bus, stream: string): Promise<boolean> {
  const jsm = await bus.slowJsm();
  for await (const name of jsm.streams.names()) if (name === stream) return true;
  return false;
}
