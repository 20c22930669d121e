import { readAccessWithRecord, tryReadRecordedCluster } from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { connectFleet, hasLabels, labelsOf, type NatsOptions, readSpecs, readFleetSpec } from '@etcd-ops/daemon';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import { passwordFileOf } from '../daemon/password-file.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf, withoutReplacedUsers } from '../options/etcd-spec.ts';
import { DEFAULT_CLUSTER, type RepositoryOptions } from '../options/repository-options.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';

export interface TargetOptions extends Partial<EtcdOptions>, NatsOptions, Omit<RepositoryOptions, 'clusterName'> {
  clusterName?: string;
  label?: string[];
  stateDir?: string;
}

/** A cluster whose members `etcd-ops members` lists or changes. */
export interface Target {
  /** Name of the cluster in a fleet or daemon. */
  cluster?: string;
  /** Undefined when this version cannot read the configuration. */
  access?: EtcdAccess;
  spec?: ClusterSpec;
  problem?: string;
}

export interface Targets extends AsyncDisposable {
  readonly targets: readonly Target[];
}

/**
 * Returns the clusters that the options select: the cluster at --endpoints, or the clusters of a fleet (--nats) or daemon (--state-dir).
 */
export async function findTargets(options: TargetOptions): Promise<Targets> {
  const isFleet = options.endpoints === undefined && (options.nats !== undefined || options.stateDir !== undefined);
  if (isFleet) return await fleetTargets(options);
  const timeouts = { connectMs: options.etcdConnectionTimeout };
  const access = await accessFromFlags(options, { timeouts });
  // Errors are ignored, because members can be listed and changed without any backups.
  const recorded = await readRecordedMembers(options).catch(() => undefined);
  return {
    targets: [{ access: { ...access.value, recorded } }],
    [Symbol.asyncDispose]: () => access[Symbol.asyncDispose](),
  };
}

async function readRecordedMembers({
  clusterName = DEFAULT_CLUSTER,
  ...options
}: TargetOptions): Promise<EtcdAccess['recorded']> {
  const store = await openGivenStore(storeSpec({ ...options, clusterName }));
  const recorded = await tryReadRecordedCluster(store, clusterName);
  await store.close?.();
  return recorded;
}

/**
 * Returns the clusters of a fleet or daemon. Certificates and etcd users that are given as flags override those in the cluster's
 * configuration. This is needed because the configured files may exist only on the hosts that run the services.
 */
async function fleetTargets(options: TargetOptions): Promise<Targets> {
  await using opened = new AsyncDisposableStack();
  // A spec refers to a password only by file, so a password that was given directly gets a temporary file, which must outlive this call.
  const password = opened.use(await passwordFileOf(options));
  const { endpoints: _, ...etcdOverrides } = etcdSpecOf({ ...options, ...password.options });
  const targets = (await readTargets(options)).map((target): Target => {
    if (target.spec === undefined) return target;
    const spec = { ...withoutReplacedUsers(target.spec, etcdOverrides), ...etcdOverrides };
    return { ...target, spec, access: etcdAccess(spec) };
  });
  // Add the members that the backups have recorded, but only for a single cluster. Listing a fleet would otherwise wait for every store.
  const [only, ...more] = targets;
  if (only?.spec !== undefined && more.length === 0) {
    only.access = await readAccessWithRecord(only.spec, openGivenStore);
  }
  const kept = opened.move();
  return { targets, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function readTargets(options: TargetOptions): Promise<Target[]> {
  const labels = labelsOf(options.label);
  // The store options are placeholders, because --nats or --state-dir already says where NATS is.
  await using bus = await connectFleet({ ...options, storageProvider: 'Local', bucket: '.' });
  const toTarget = ({ name, spec }: { name: string; spec: ClusterSpec }): Target => ({ cluster: name, spec });
  if (options.clusterName !== undefined) return [toTarget(await readFleetSpec(bus, options.clusterName))];
  const specs = await readSpecs(bus);
  return specs.flatMap(({ name, spec, problem = '' }) => {
    // The labels of an unreadable spec are unknown, so that cluster is always listed.
    if (spec === undefined) return [{ cluster: name, problem }];
    return hasLabels(spec, labels) ? [toTarget({ name, spec })] : [];
  });
}
