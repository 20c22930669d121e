import {
  connectBus,
  ensureConsoleTopology,
  ensureTopology,
  fleetId,
  inboxPrefix,
  isStreamMissing,
  recordApply,
  type Bus,
  type ClusterSpec,
  type LastApply,
} from '@etcd-ops/bus';
import { checkRecipients, EtcdOpsError } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import { natsAccess, type NatsOptions } from '../../run/nats-access.ts';
import { opsOptions, type OpsOptions } from '../../run/ops-options.ts';
import { natsOfFile } from '../addresses-of-file.ts';
import type { Fleet } from '../fleet-file.ts';
import { refuseMistakenFolders } from '../refuse-mistaken-folders.ts';
import { checkNewClusters } from './check-new-clusters.ts';
import { explainPlan, type PlanEntry } from './explain-plan.ts';
import { StoreInspector } from './inspect-stores.ts';
import { isWrite, type FleetPlan } from './plan-fleet.ts';
import { findUnregistered, ignoredSettings, natsWarnings, type Unregistered } from './plan-warnings.ts';
import { changesOf, reconcileFleet, type ClusterChanges } from './reconcile-fleet.ts';
import { requireNatsCapacity, requireNoLoss } from './refusals.ts';
import { planWithinCapacity } from './reserve-streams.ts';

export interface ApplyFleetOptions extends NatsOptions, OpsOptions {
  /** The number of replicas of each stream. If it is unset, streams keep their current number. */
  replicas?: number;
  prune: boolean;
  /** Whether to create the NATS streams that the web console needs. */
  console: boolean;
  /** If true, the planned changes are only shown, and not applied. */
  plan: boolean;
}

export interface ExplainedPlan {
  entries: PlanEntry[];
  unregistered: Unregistered[];
  warnings: LocalizedText[];
}

const CAPACITY_UNKNOWN = {
  en: 'This NATS server does not report its free storage. `apply` reserves storage for all streams before it changes any cluster.',
  zh: '无法得知该 NATS 的剩余空间。`apply` 会先为所有流预留空间，再更改集群。',
};

/**
 * Implements `etcd-ops apply`: makes the clusters and streams in NATS match a fleet file. `onPlan` is called with the planned changes
 * before anything is changed. If the state in NATS later turns out to differ from what was assumed, `onPlan` is called again with a new
 * plan.
 * @throws NatsCapacityError, even with the option `plan`; EtcdOpsError of the bus.
 */
export async function applyFleet(
  options: ApplyFleetOptions,
  fleet: Fleet,
  onPlan: (plan: ExplainedPlan) => void,
): Promise<ClusterChanges> {
  // `core` and `ops` are the two NATS accounts. Without credentials for OPS, everything is in CORE.
  await using ops =
    opsOptions(options) === undefined ? undefined : await connect(opsAccess(options, fleet), fleet, 'operator-ops');
  await using core = await connectForApply(options, fleet);
  // A cluster that an EtcdBackup resource registered is never pruned: it is removed when that resource is deleted.
  const isPruned = (_: string, spec: ClusterSpec | undefined): boolean =>
    options.prune && (spec === undefined || backupOfCluster(spec) === undefined);
  const { replicas } = options;
  const desired = {
    clusters: fleet.clusters,
    unsized: fleet.unsized,
    replicas,
    fixed: { hasConsole: options.console },
    isPruned,
  };
  const stores = new StoreInspector();
  // `review` shows a plan, and throws if it must not be applied. It may run several times, but checks the new clusters only once.
  let etcdCheck: Promise<LocalizedText[]> | undefined;
  const review = async (plan: FleetPlan, extraWarnings: LocalizedText[] = []): Promise<void> => {
    // Validate the encryption recipients here, because a mistyped recipient would make the backups fail on every host.
    for (const { before, after } of plan.clusters.filter(isWrite)) {
      if (after !== undefined) refuseMistakenFolders(after, before?.spec);
      if (after?.encryption?.recipients !== undefined) await checkRecipients(after.encryption.recipients);
    }
    const added = plan.clusters.flatMap(({ action, after }) => (action === 'add' && after !== undefined ? after : []));
    const [{ unregistered, warnings }, etcdWarnings] = await Promise.all([
      findUnregistered(core, plan, stores),
      (etcdCheck ??= checkNewClusters(added)),
    ]);
    warnings.push(
      ...etcdWarnings,
      ...natsWarnings(core, plan, replicas),
      ...ignoredSettings(fleet.settings),
      ...extraWarnings,
    );
    onPlan({ entries: await explainPlan(plan, stores), unregistered, warnings });
    requireNoLoss(plan);
  };
  if (options.plan) {
    const plan = await planWithinCapacity({ core, ops }, desired);
    await review(plan, plan.isCapacityUnknown === true ? [CAPACITY_UNKNOWN] : []);
    requireNatsCapacity(plan);
    return changesOf(plan.clusters);
  }
  // Update all settings of the streams, not just their sizes. A stream that an earlier etcd-ops version created may have other outdated
  // settings.
  const onReserved = async (): Promise<void> => {
    if (ops !== undefined) await ensureTopology(ops, { part: 'ops' });
    await ensureTopology(core, { part: ops === undefined ? 'all' : 'core' });
    if (options.console) await ensureConsoleTopology(ops ?? core);
  };
  const changes = await reconcileFleet({ core, ops }, desired, { review, onReserved });
  await recordApply(core);
  return changes;
}

/**
 * Records a failed `apply`, which the fleet reports as a problem until an `apply` succeeds. The NATS address comes from the flags, because
 * the fleet file may be unreadable.
 */
export async function recordApplyFailure(options: ApplyFleetOptions, failure: LastApply['failure']): Promise<void> {
  const empty: Fleet = { settings: { version: 1 }, clusters: [], unsized: [] };
  await using core = await connectForApply(options, empty);
  // On a new NATS, create the streams first. Without streams, the services would never become ready, and could not report the failed
  // `apply`.
  // The fleet's ID cannot be read as long as its stream is missing.
  const isNew = await fleetId(core).then(() => false, isStreamMissing);
  if (isNew) await applyFleet({ ...options, prune: false }, empty, () => undefined);
  await recordApply(core, failure);
}

/** Connects to the NATS account that contains the event streams, as the NATS user that `apply` needs there. */
export async function connectForApply(options: NatsOptions, fleet: Fleet): Promise<Bus> {
  return await connect(options, fleet, 'operator');
}

async function connect(options: NatsOptions, fleet: Fleet, role: string): Promise<Bus> {
  const access = natsAccess(options) ?? natsOfFile(fleet);
  if (access === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: 'No NATS server was specified', zh: '没有指定 NATS' },
      remedy: {
        en: 'Add --nats nats://host:4222, or `nats: { url: ... }` to the file.',
        zh: '请加上 --nats nats://host:4222，或在文件中写 `nats: { url: ... }`。',
      },
    });
  }
  return await connectBus({ ...access, name: `etcd-ops apply (${role})`, inboxPrefix: inboxPrefix(role) });
}

/** Returns the connection settings for the NATS account OPS: the same servers and certificates as for CORE, but another user. */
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
