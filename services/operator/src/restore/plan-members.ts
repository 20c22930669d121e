import { posix } from 'node:path';
import { describeError, formatInitialCluster, parseInitialCluster } from '@etcd-ops/core';
import type { TaskSpec, VolumeOptions } from '../resources/etcd-task.ts';
import type { PlannedMember, VolumeLocation } from '../resources/task-plan.ts';
import { TaskFailure } from '../tasks/task-run.ts';
import { EtcdFlags, UNRESOLVED, type Pod, type Setting } from './etcd-flags.ts';
import { isOrdered } from './member-pods.ts';
import type { Container, StatefulSet } from './stateful-set.ts';

type Restore = NonNullable<TaskSpec['restore']>;

/** The default values of etcd's flags. */
const DEFAULT_CLUSTER_TOKEN = 'etcd-cluster';
const DEFAULT_PEER_URL = 'http://localhost:2380';

/** The warning for an etcd container with a preStop hook. Bitnami's chart has such a hook. */
const PRE_STOP_WARNING =
  'etcd has a preStop hook. If the hook removes the member from the cluster, the old etcd cannot start again after an aborted restore.';

export interface PlannedMembers {
  members: PlannedMember[];
  clusterToken: string;
  servesV2: boolean;
  warnings: string[];
}

/**
 * Reads the name, peer URLs and data directory of each member from a StatefulSet, and checks that all members can be stopped and started
 * together. If a value cannot be read there, it throws a TaskFailure that asks the user to set it in the task's spec.
 */
export function planMembers(set: StatefulSet, restore: Restore): PlannedMembers {
  const { name } = set.metadata;
  const { replicas: currentReplicas = 1, persistentVolumeClaimRetentionPolicy: claimRetention } = set.spec;
  const container = etcdContainer(set, restore);
  const { flags } = podAt(set, container, 0);
  const { replicas = currentReplicas === 0 ? initialClusterSize(flags) : currentReplicas } = restore;
  if (claimRetention?.whenScaled === 'Delete') {
    throw new TaskFailure(
      `Stopping ${name} would delete its volumes. Set its persistentVolumeClaimRetentionPolicy.whenScaled to Retain.`,
    );
  }
  const isRolloutStalled =
    set.status?.currentRevision !== set.status?.updateRevision && set.spec.updateStrategy?.rollingUpdate?.partition;
  if (isOrdered(set) && isRolloutStalled) {
    throw new TaskFailure(
      `${name} starts its pods one at a time, and its rolling update has a partition. The task therefore cannot start all members together. Set its updateStrategy.rollingUpdate.partition to 0.`,
    );
  }
  if (replicas === 0) {
    throw new TaskFailure(`${name} is scaled to 0. Set the number of its members in restore.replicas.`);
  }
  if (currentReplicas !== 0 && currentReplicas !== replicas) {
    throw new TaskFailure(`${name} has ${currentReplicas} replicas, but the task specifies ${replicas}.`);
  }
  const members = runningMembers(set, restore, replicas);
  // With this setting, Bitnami's start script deletes the data directory of each member that finds no quorum (etcd_initialize in
  // libetcd.sh).
  if (/^(?:1|yes|true)$/i.test(resolvedValue(flags.get('disaster-recovery')) ?? '')) {
    throw new TaskFailure(
      `${name} has ETCD_DISASTER_RECOVERY set, so it would replace the restored data with one of the chart's own snapshots. Set disasterRecovery.enabled=false in its chart first.`,
    );
  }
  const hasUnreadSettings = flags.hasConfigFile || container.envFrom !== undefined;
  return {
    members,
    clusterToken: resolvedValue(flags.get('initial-cluster-token')) ?? DEFAULT_CLUSTER_TOKEN,
    servesV2: flags.isOn('enable-v2'),
    warnings: [
      ...(hasUnreadSettings
        ? [
            'etcd has settings in a configuration file or in envFrom, which the operator did not read. Check that the members in this plan are correct.',
          ]
        : []),
      ...(container.lifecycle?.preStop === undefined ? [] : [PRE_STOP_WARNING]),
    ],
  };
}

/** Returns the etcd member of each pod. Unlike `planMembers`, it skips the checks that are needed only before all pods are stopped. */
export function runningMembers(
  set: StatefulSet,
  options: VolumeOptions,
  replicas = set.spec.replicas ?? 1,
): PlannedMember[] {
  const container = etcdContainer(set, options);
  const members = Array.from({ length: replicas }, (_, index) => {
    const { pod, flags } = podAt(set, container, index);
    return readMember(pod, flags, { set, container, options, isAlone: replicas === 1 });
  });
  if (replicas > 0) {
    checkDistinct(members, taskFieldName(options));
  }
  return members;
}

/** Returns the members for a `removeOldData` task, also while the StatefulSet is scaled to 0. */
export function membersWithVolumes(set: StatefulSet, given: NonNullable<TaskSpec['removeOldData']>): PlannedMember[] {
  // Always set the property `folders`, even to undefined. Error messages recognise a `removeOldData` task by this property, and then name
  // the fields of that task.
  const options = { ...given, folders: given.folders };
  const { flags } = podAt(set, etcdContainer(set, options), 0);
  const { replicas = set.spec.replicas === 0 ? initialClusterSize(flags) : set.spec.replicas } = options;
  if (replicas === 0) {
    throw new TaskFailure(
      `${set.metadata.name} is scaled to 0. Set the number of its members in removeOldData.replicas.`,
    );
  }
  return runningMembers(set, options, replicas);
}

function podAt({ metadata: { name, namespace }, spec }: StatefulSet, container: Container, index: number) {
  const ordinal = (spec.ordinals?.start ?? 0) + index;
  const pod: Pod = { name: `${name}-${ordinal}`, namespace, ordinal };
  return { pod, flags: new EtcdFlags(container, pod) };
}

function taskFieldName(options: VolumeOptions): string {
  if ('folders' in options) return 'removeOldData';
  return 'podName' in options ? 'replaceMember' : 'restore';
}

export function etcdContainer({ metadata, spec }: StatefulSet, options: VolumeOptions): Container {
  const { container: wanted } = options;
  const { containers } = spec.template.spec;
  const found =
    wanted === undefined && containers.length === 1
      ? containers[0]
      : containers.find(({ name }) => name === (wanted ?? 'etcd'));
  if (found !== undefined) return found;
  const names = containers.map(({ name }) => name).join(', ');
  throw new TaskFailure(
    `Set ${taskFieldName(options)}.container to the container of ${metadata.name} that runs etcd. The containers are: ${names}.`,
  );
}

/** The number of members in `--initial-cluster`; 0 if that is not known. A member may be listed with several URLs. */
function initialClusterSize(flags: EtcdFlags): number {
  const entries = resolvedValue(flags.get('initial-cluster'))?.split(',') ?? [];
  return new Set(entries.map((entry) => entry.split('=')[0])).size;
}

interface MemberContext {
  set: StatefulSet;
  container: Container;
  options: VolumeOptions;
  isAlone: boolean;
}

function readMember(pod: Pod, flags: EtcdFlags, context: MemberContext): PlannedMember {
  const { options, isAlone, container } = context;
  const withPodName = (template: string | undefined) => template?.replaceAll('{pod}', pod.name);
  const unreadableSetting = (what: string, field: string) =>
    new TaskFailure(
      `The ${what} of ${pod.name} cannot be read from the StatefulSet. Set it in ${taskFieldName(options)}.${field}.`,
    );
  // A wrong member name does no harm. etcd takes its identity from the data directory, and announces its name to the cluster at each start.
  const name = withPodName(options.memberName) ?? resolvedValue(flags.get('name')) ?? pod.name;
  const initialClusterUrls = resolvedValue(flags.get('initial-cluster'))
    ?.split(',')
    .flatMap((entry) => (entry.startsWith(`${name}=`) ? entry.slice(name.length + 1) : []));
  // The task's spec comes first, then the advertised URLs, then `--initial-cluster`. Only a single member can use etcd's default.
  const peerUrls =
    (withPodName(options.peerUrl) ?? resolvedValue(flags.get('initial-advertise-peer-urls')))?.split(',') ??
    (initialClusterUrls?.length ? initialClusterUrls : isAlone ? [DEFAULT_PEER_URL] : undefined);
  if (peerUrls === undefined) throw unreadableSetting('peer URL', 'peerUrl');
  const dataDir = withPodName(options.dataDir) ?? resolvedValue(flags.get('data-dir'));
  if (dataDir === undefined || !dataDir.startsWith('/')) throw unreadableSetting('data directory', 'dataDir');
  const walDir = flags.get('wal-dir');
  if (walDir === UNRESOLVED || walDir?.startsWith('/') === false) {
    throw new TaskFailure(
      `The container ${container.name} has a --wal-dir whose value the operator cannot determine. Write the value as a plain, absolute path.`,
    );
  }
  const locate = (path: string) =>
    // The regex removes a trailing slash, unless the path is `/`.
    locateOnVolume(posix.normalize(path).replace(/(?<=.)\/$/, ''), pod, flags, context);
  return {
    pod: pod.name,
    name,
    peerUrls,
    data: locate(dataDir),
    ...(walDir === undefined ? {} : { wal: locate(walDir) }),
  };
}

/** Finds the PersistentVolumeClaim and the mount that hold a directory of etcd's container. */
function locateOnVolume(
  path: string,
  pod: Pod,
  flags: EtcdFlags,
  { set, container, isAlone }: MemberContext,
): VolumeLocation {
  // Of nested mounts, the innermost one holds the directory.
  const [mount] = (container.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')))
    .toSorted((left, right) => right.mountPath.length - left.mountPath.length);
  const isTemplate = set.spec.volumeClaimTemplates?.some(({ metadata }) => metadata.name === mount?.name) === true;
  const sharedClaimName = set.spec.template.spec.volumes?.find(({ name }) => name === mount?.name)
    ?.persistentVolumeClaim?.claimName;
  // A claim that is not from a template is the same for all pods, so only a single member can use it.
  const claim = isTemplate ? `${mount?.name}-${pod.name}` : isAlone ? sharedClaimName : undefined;
  if (mount === undefined || claim === undefined) {
    throw new TaskFailure(
      `${path} of ${pod.name} is not on a PersistentVolumeClaim of its own, so a Job cannot write to it.`,
    );
  }
  const subPath = mount.subPathExpr === undefined ? mount.subPath : flags.expandAsKubelet(mount.subPathExpr);
  if (subPath?.includes('$(') === true) {
    throw new TaskFailure(`The subPathExpr of the volume ${mount.name} cannot be resolved.`);
  }
  return { path, claim, mountPath: mount.mountPath, ...(subPath === undefined ? {} : { subPath }) };
}

function checkDistinct(members: readonly PlannedMember[], field: string): void {
  const isDistinct = (values: string[]): boolean => new Set(values).size === values.length;
  if (!isDistinct(members.map(({ name }) => name)) || !isDistinct(members.flatMap(({ peerUrls }) => peerUrls))) {
    throw new TaskFailure(
      `Several members would have the same name or peer URL. Use {pod} in ${field}.memberName and ${field}.peerUrl.`,
    );
  }
  try {
    parseInitialCluster(formatInitialCluster(members));
  } catch (error) {
    throw new TaskFailure(`${describeError(error)}. Set the peer URL in ${field}.peerUrl.`);
  }
}

function resolvedValue(setting: Setting): string | undefined {
  return setting === UNRESOLVED ? undefined : setting;
}
