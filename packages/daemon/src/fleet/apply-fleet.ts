import {
  connectBus,
  ensureConsoleTopology,
  ensureTopology,
  inboxPrefix,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { natsOfFile } from './places-of-file.ts';
import { applyClusters, type ClusterChanges } from '../run/apply-clusters.ts';
import { natsAccess, type NatsOptions } from '../run/nats-access.ts';
import { opsOptions, type OpsOptions } from '../run/ops-options.ts';
import type { Fleet } from './fleet-file.ts';

export interface ApplyFleetOptions extends NatsOptions, OpsOptions {
  replicas: number;
  prune: boolean;
  /** Whether to create the streams of a console. */
  console: boolean;
}

/** Creates the streams and buckets of a fleet, and publishes its clusters. Every step may be repeated. */
export async function applyFleet(options: ApplyFleetOptions, fleet: Fleet): Promise<ClusterChanges> {
  const { replicas } = options;
  const hasOps = opsOptions(options) !== undefined;
  // Create the request streams first, so that everything exists when a service finds its clusters.
  if (hasOps) {
    await using ops = await connect(opsAccess(options, fleet), fleet, 'operator-ops');
    await ensureTopology(ops, { part: 'ops', replicas });
    if (options.console) await ensureConsoleTopology(ops, replicas);
  }
  await using bus = await connect(options, fleet, 'operator');
  await ensureTopology(bus, { part: hasOps ? 'core' : 'all', replicas });
  if (options.console && !hasOps) await ensureConsoleTopology(bus, replicas);
  // The cluster of an EtcdBackup goes with its resource.
  const isPruned = (_: string, spec: ClusterSpec | undefined): boolean =>
    options.prune && (spec === undefined || backupOfCluster(spec) === undefined);
  return await applyClusters(bus, fleet.clusters, isPruned, { replicas });
}

async function connect(options: NatsOptions, fleet: Fleet, role: string): Promise<Bus> {
  const access = natsAccess(options) ?? natsOfFile(fleet);
  if (access === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: 'No NATS is named', zh: '没有指定 NATS' },
      remedy: {
        en: 'Add --nats nats://host:4222, or `nats: { url: ... }` to the file.',
        zh: '请加上 --nats nats://host:4222，或在文件中写 `nats: { url: ... }`。',
      },
    });
  }
  return await connectBus({ ...access, name: `etcd-ops apply (${role})`, inboxPrefix: inboxPrefix(role) });
}

/** Returns the connection settings for the OPS account: the same servers and certificates, and a user of its own. */
function opsAccess(options: ApplyFleetOptions, { settings: { nats } }: Fleet): NatsOptions {
  const { natsCacert = nats?.caFile, natsCert = nats?.certFile, natsKey = nats?.keyFile } = options;
  const urls = options.nats ?? (nats === undefined ? undefined : [nats.url].flat());
  return {
    ...(urls === undefined ? {} : { nats: urls }),
    ...opsOptions(options),
    ...(natsCacert === undefined ? {} : { natsCacert }),
    ...(natsCert === undefined ? {} : { natsCert }),
    ...(natsKey === undefined ? {} : { natsKey }),
  };
}
