import { isDeepStrictEqual } from 'node:util';
import {
  clusterKey,
  clusterSpecs,
  isNotPermitted,
  releaseRemovedStreams,
  withEventStream,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { describeStoreSpec, EtcdOpsError, readRecipients, storeLocationKey } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { explainEdit } from './apply/field-consequences.ts';
import { StoreInspector } from './apply/inspect-stores.ts';
import { reserveFleet } from './apply/reconcile-fleet.ts';
import { requireNatsCapacity, requireNoLoss } from './apply/refusals.ts';
import { planWithinCapacity } from './apply/reserve-streams.ts';
import { refuseMistakenFolders } from './refuse-mistaken-folders.ts';
import { editSpec } from './edit-spec.ts';
import { etcdWarnings, sharedEndpoints } from './cluster-warnings.ts';
import { explainDeletion } from './explain-deletion.ts';
import { readSpecs, readFleetSpec, type StoredSpec } from './read-specs.ts';

const BACKUPS_STAY = {
  en: 'The backups stay restorable, but retention and test restores no longer apply to them.',
  zh: '备份仍可恢复，但不再清理或验证。',
};

export interface ChangeOptions {
  /** Whether an unreachable etcd is an error instead of a warning. */
  check: boolean;
  dryRun: boolean;
  /** The revision that the cluster's configuration must still have in the NATS KV bucket. Otherwise the change is refused. */
  revision?: number;
}

export interface EditOptions extends ChangeOptions {
  /** Replaces the stored spec before `set` and `unset` are applied. */
  replacement?: ClusterSpec | undefined;
  set?: string[];
  unset?: string[];
}

/** A change that was made to a cluster or, in a dry run, would be made. */
export interface ClusterChange {
  cluster: string;
  action: 'added' | 'edited' | 'removed' | 'unchanged';
  /** The NATS KV revision of the cluster's new configuration. It is absent if nothing was written. */
  revision?: number;
  backups: string;
  warnings: LocalizedText[];
}

/**
 * Adds clusters to a fleet. NATS cannot write several keys atomically. So before it writes anything, the function validates all
 * configurations, checks their names, and reserves their storage.
 */
export async function addClusters(
  bus: Bus,
  wanted: readonly ClusterSpec[],
  options: ChangeOptions,
): Promise<ClusterChange[]> {
  const known = await readSpecs(bus);
  const taken = wanted.filter(({ name }) => known.some((one) => one.name === name));
  if (taken.length > 0) throw nameTaken(taken.map(({ name }) => name));
  for (const spec of wanted) refuseMistakenFolders(spec);
  const others = [...known.flatMap(({ spec }) => spec ?? []), ...wanted];
  const warningsBySpec = await Promise.all(
    wanted.map(async (spec) => [...sharedEndpoints(spec, others), ...(await etcdWarnings(spec, options))]),
  );
  if (options.dryRun) await checkNatsCapacity(bus, wanted);
  const revisions = options.dryRun ? undefined : await registerClusters(bus, wanted);
  return wanted.map((spec, index) => ({
    cluster: spec.name,
    action: 'added',
    backups: describeRepository(spec),
    warnings: warningsBySpec[index]!,
    ...(revisions && { revision: revisions[index]! }),
  }));
}

/**
 * Registers new clusters, and returns the revisions of their specs. Without `replicas`, their streams get the fleet's current number of
 * replicas.
 * @throws NatsCapacityError unless all clusters fit; EtcdOpsError CONFIG_INVALID when a name is already in use.
 */
export async function registerClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  replicas?: number,
): Promise<number[]> {
  await reserveFleet({ core: bus }, { clusters, isPruned: () => false });
  const revisions: number[] = [];
  for (const spec of clusters) {
    const revision = await withEventStream(bus, spec.name, { bytesMax: spec.eventBytesMax, replicas }, () =>
      clusterSpecs(bus).create(clusterKey(spec.name), spec),
    );
    if (revision === undefined) throw nameTaken([spec.name]);
    revisions.push(revision);
  }
  return revisions;
}

/** Throws a NatsCapacityError if the streams of the clusters do not fit, or would drop changes. It reserves nothing. */
async function checkNatsCapacity(bus: Bus, clusters: readonly ClusterSpec[]): Promise<void> {
  try {
    const plan = await planWithinCapacity({ core: bus }, { clusters, isPruned: () => false });
    requireNoLoss(plan);
    requireNatsCapacity(plan);
  } catch (error) {
    // Skip the storage check if it is not permitted, so that a NATS user with read-only permissions can still do a dry run.
    if (!isNotPermitted(error)) throw error;
  }
}

function nameTaken(names: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The cluster ${names.join(', ')} already exists`, zh: `集群 ${names.join('、')} 已存在` },
    cause: new Error(
      "The name of a cluster is also the name of its repository, and two clusters in one repository would damage each other's backups.",
    ),
    remedy: {
      en: 'Give the new cluster a different name, or change the existing cluster with `etcd-ops cluster edit`.',
      zh: '请为新集群换一个名称，或用 `etcd-ops cluster edit` 修改已有的集群。',
    },
  });
}

/** Changes the stored spec of one cluster, for `cluster edit`. Throws CLUSTER_SPEC_CHANGED if another process changed it first. */
export async function editCluster(bus: Bus, name: string, options: EditOptions): Promise<ClusterChange> {
  const { replacement, set = [], unset = [], revision } = options;
  const stored = await readFleetSpec(bus, name);
  if (revision !== undefined && revision !== stored.revision) throw changedMeanwhile(name, stored.revision);
  const base = replacement === undefined ? stored.spec : { ...replacement, ...managedByField(stored) };
  const spec = editSpec(base, { set, unset }, '.');
  refuseMistakenFolders(spec, stored.spec);
  if (spec.encryption !== undefined) await readRecipients(spec.encryption);
  const others = (await readSpecs(bus)).flatMap((one) => one.spec ?? []);
  const warnings = [
    ...sharedEndpoints(spec, others),
    ...(await etcdWarnings(spec, options)),
    ...(await explainEdit({ before: stored.spec, after: spec, stores: new StoreInspector() })),
    // `takeOver` is a one-time confirmation, so there is no need to warn that the next `apply` of the fleet file will remove it.
    ...(changesOnlyTakeOver(stored.spec, spec) ? [] : overwriteWarning(stored.spec)),
    ...unknownWarning(stored),
  ];
  const change = { cluster: name, action: 'edited' as const, backups: describeRepository(spec), warnings };
  if (isDeepStrictEqual(spec, stored.spec)) return { ...change, action: 'unchanged', revision: stored.revision };
  const isResized = spec.eventBytesMax !== stored.spec.eventBytesMax;
  if (isResized) await checkNatsCapacity(bus, [spec]);
  if (options.dryRun) return change;
  if (isResized) await reserveFleet({ core: bus }, { clusters: [spec], isPruned: () => false });
  // With the previous value, `update` preserves the fields that a newer etcd-ops version has added.
  const before = { value: stored.spec, unknown: stored.unknown ?? [] };
  const written = await clusterSpecs(bus).update(clusterKey(name), spec, stored.revision, before);
  if (written === undefined) throw changedMeanwhile(name);
  return { ...change, revision: written };
}

function changesOnlyTakeOver(before: ClusterSpec, after: ClusterSpec): boolean {
  return after.takeOver !== undefined && isDeepStrictEqual({ ...before, takeOver: after.takeOver }, after);
}

function managedByField({ spec: { managedBy } }: StoredSpec): Pick<ClusterSpec, 'managedBy'> {
  return managedBy === undefined ? {} : { managedBy };
}

function changedMeanwhile(name: string, revision?: number): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_SPEC_CHANGED', {
    message: `The configuration of the cluster ${name} was changed in the meantime${revision === undefined ? '' : `, and is now at revision ${revision}`}; nothing was written`,
    facts: { cluster: name },
  });
}

/** Stops backing up a cluster, and keeps its backups. `confirm` is called with their location, and can throw to cancel. */
export async function removeCluster(
  bus: Bus,
  name: string,
  options: ChangeOptions & { confirm: (backups: string) => Promise<void> },
): Promise<ClusterChange> {
  const unregistered = await findUnregistered(bus, name);
  const { spec, revision } = unregistered
    ? { spec: unregistered, revision: undefined }
    : await readFleetSpec(bus, name);
  if (options.revision !== undefined && options.revision !== revision) throw changedMeanwhile(name, revision);
  const backups = describeRepository(spec);
  // The secondary stores of an unregistered cluster are unknown, because its spec is copied from another cluster.
  const backupNotes = [BACKUPS_STAY, explainDeletion(unregistered ? { ...spec, destinations: [] } : spec)];
  const warnings = [...(unregistered ? [] : overwriteWarning(spec)), ...backupNotes];
  const change = { cluster: name, action: 'removed' as const, backups, warnings };
  if (options.dryRun) return change;
  await options.confirm(backups);
  if (!(await clusterSpecs(bus).delete(clusterKey(name), revision))) throw changedMeanwhile(name);
  await releaseRemovedStreams(bus);
  return change;
}

/**
 * Finds a cluster that has a repository in one of the fleet's stores but is not registered. Removing such a cluster with `cluster remove`
 * resolves the problem `cluster-forgotten`.
 */
async function findUnregistered(bus: Bus, name: string): Promise<ClusterSpec | undefined> {
  const [specs, key] = [clusterSpecs(bus), clusterKey(name)];
  if ((await specs.get(key)) !== undefined || (await specs.wasDeleted(key))) return undefined;
  const inspector = new StoreInspector();
  // Try each store once, with the spec of one of its clusters under the wanted name.
  for (const [first] of Map.groupBy(await specs.all(), ({ value }) => storeLocationKey(value.store)).values()) {
    const spec = { ...first!.value, name };
    if ((await inspector.readBackups(spec)) !== undefined) return spec;
  }
  return undefined;
}

function overwriteWarning({ name, managedBy }: ClusterSpec): LocalizedText[] {
  if (managedBy === 'operator') return [];
  return [
    {
      en: `${name} is defined in a file, or by the flags of its daemon. Make the same change in that file or those flags. Otherwise your change will be lost when the file is next applied, or when the daemon restarts`,
      zh: `${name} 来自配置文件或其守护进程的参数：请同时在那里修改，否则下次 \`apply\` 或其守护进程重启时会覆盖这次更改`,
    },
  ];
}

/** Warns about fields that a newer etcd-ops version has added. This version preserves them, but neither shows nor uses them. */
function unknownWarning({ name, unknown = [] }: StoredSpec): LocalizedText[] {
  if (unknown.length === 0) return [];
  const fields = unknown.map(({ path }) => path.map(String).join('.')).join(', ');
  return [
    {
      en: `The configuration of ${name} has fields that this version of etcd-ops cannot read: ${fields}`,
      zh: `${name} 含有本版本无法读取的字段：${fields}`,
    },
  ];
}

function describeRepository({ store, name }: ClusterSpec): string {
  return `${describeStoreSpec(store)}, repository ${name}`;
}
