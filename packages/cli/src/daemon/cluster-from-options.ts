import { clusterSpecSchema, type ClusterSpec, type ClusterSpecInput } from '@etcd-ops/bus';
import { EtcdOpsError, joinTexts } from '@etcd-ops/core';
import { faultsOf, readSpecOrFaults } from '@etcd-ops/daemon';
import type { AlarmOptions } from '../options/alarm-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { recipientsSpecOf, type PackingOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { FLAGS_OF_RETENTION, retentionSpec, type RetentionFlagOptions } from '../options/retention-options.ts';
import { storeSpec } from '../store/store-spec.ts';
import type { OffsiteOptions } from '../options/offsite-options.ts';
import { offsiteSpec } from '../store/offsite-spec.ts';

/** Flags that describe a backed-up cluster. */
export interface ClusterOptions
  extends RepositoryOptions, PackingOptions, RetentionFlagOptions, AlarmOptions, OffsiteOptions {
  endpoints?: string[];
  cacert?: string;
  cert?: string;
  key?: string;
  insecureSkipTlsVerify: boolean;
  insecureTransport?: boolean;
  etcdUsername?: string;
  etcdPasswordFile?: string;
  maintenanceUsername?: string;
  maintenancePasswordFile?: string;
  etcdConnectionTimeout: number;
  etcdSnapshotTimeout: number;
  etcdDefragTimeout: number;
  schedule: string;
  deltaSnapshotPeriod: number;
  deltaSnapshotMemoryLimit: number;
  garbageCollectionPeriod: number;
  defragSchedule: string;
  defragWindow?: number;
  defragThreshold?: number;
  etcdKeepHistory?: number;
  etcdKeepRevisions?: number;
  proofSchedule?: string;
  clusterWitnesses?: ClusterSpec['proof']['witnesses'];
  mergeDeltas?: boolean;
  extendLocks?: boolean;
  /** IANA name; defaults to the host's time zone, as in cron. */
  timezone?: string;
  allowStale?: boolean;
}

/**
 * Builds and validates the spec of a cluster from the flags of a command such as `snapshot`.
 * @throws EtcdOpsError CONFIG_INVALID naming every invalid field.
 */
export function clusterFromOptions(options: ClusterOptions): ClusterSpec {
  const offsite = offsiteSpec(options);
  const input: ClusterSpecInput = {
    version: 1,
    name: options.clusterName,
    ...etcdSpecOf(options),
    store: storeSpec(options),
    ...(offsite && { destinations: [offsite] }),
    snapshots: {
      schedule: options.schedule,
      codec: options.enableCompression ? options.compressionPolicy : 'none',
      ...levelOf(options),
      deltaPeriodMs: options.deltaSnapshotPeriod,
      deltaBytesMax: options.deltaSnapshotMemoryLimit,
      ...(options.allowStale === true ? { allowStale: true } : {}),
    },
    ...encryptionOf(options),
    retention: { ...retentionSpec(options), gcPeriodMs: options.garbageCollectionPeriod },
    defrag: {
      ...(options.defragSchedule === 'never'
        ? { enabled: false }
        : { enabled: true, schedule: options.defragSchedule }),
      ...(options.defragWindow === undefined ? {} : { windowMs: options.defragWindow }),
      ...(options.defragThreshold === undefined ? {} : { minReclaimPercent: options.defragThreshold }),
    },
    ...compactionOf(options),
    proof: {
      ...scheduled(options.proofSchedule),
      ...(options.clusterWitnesses === undefined ? {} : { witnesses: options.clusterWitnesses }),
    },
    merging: { enabled: options.mergeDeltas !== false },
    ...alarmOf(options),
    timezone: options.timezone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
    timeouts: {
      connectMs: options.etcdConnectionTimeout,
      snapshotMs: options.etcdSnapshotTimeout,
      defragMs: options.etcdDefragTimeout,
    },
  };
  const read = readSpecOrFaults(clusterSpecSchema, input);
  if (read.spec !== undefined) return read.spec;
  const said = joinTexts(
    faultsOf(read).map(({ path, message: { en, zh } }) => ({
      en: `${flagOf(path)}: ${en}`,
      zh: `${flagOf(path)}：${zh}`,
    })),
  );
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The configuration of the cluster is invalid: ${said.en}`, zh: `集群配置无效：${said.zh}` },
  });
}

function compactionOf({ etcdKeepHistory, etcdKeepRevisions }: ClusterOptions): Pick<ClusterSpecInput, 'compaction'> {
  if (etcdKeepHistory === undefined && etcdKeepRevisions === undefined) return {};
  return {
    compaction: {
      ...(etcdKeepHistory === undefined ? {} : { keepMs: etcdKeepHistory }),
      ...(etcdKeepRevisions === undefined ? {} : { keepRevisions: etcdKeepRevisions }),
    },
  };
}

/** Builds `deletionAlarm` from its flags. Without any of them the field is omitted, because older services do not know it. */
function alarmOf(options: AlarmOptions): Pick<ClusterSpecInput, 'deletionAlarm'> {
  const { deletionAlarm: isOn = true, alarmKeys, alarmPercent, alarmIgnore, alarmPin } = options;
  const deletionAlarm = {
    ...(isOn ? {} : { enabled: false }),
    ...(alarmKeys === undefined ? {} : { keysMin: alarmKeys }),
    ...(alarmPercent === undefined ? {} : { percentMin: alarmPercent }),
    ...(alarmIgnore === undefined ? {} : { ignore: alarmIgnore }),
    ...(alarmPin === undefined ? {} : alarmPin === 0 ? { pinsMax: 0 } : { pinMs: alarmPin }),
  };
  return Object.keys(deletionAlarm).length === 0 ? {} : { deletionAlarm };
}

function levelOf(options: PackingOptions): { compressionLevel?: number } {
  const { enableCompression, compressionLevel } = options;
  return enableCompression && compressionLevel !== undefined ? { compressionLevel } : {};
}

function encryptionOf(options: PackingOptions): Pick<ClusterSpecInput, 'encryption'> {
  const encryption = recipientsSpecOf(options);
  return encryption === undefined ? {} : { encryption };
}

function scheduled(schedule: string | undefined): { enabled?: boolean; schedule?: string } {
  if (schedule === undefined) return {};
  return schedule === 'never' ? { enabled: false } : { schedule };
}

/** Error messages name flags instead of the spec fields that users of the command line do not know. */
export const FLAGS_OF_FIELDS: Readonly<Record<string, string>> = {
  name: '--cluster-name',
  endpoints: '--endpoints',
  timezone: '--timezone',
  'destinations.store': '--offsite-bucket',
  'snapshots.schedule': '--schedule',
  'snapshots.compressionLevel': '--compression-level',
  'snapshots.deltaPeriodMs': '--delta-snapshot-period',
  'snapshots.deltaBytesMax': '--delta-snapshot-memory-limit',
  'encryption.recipients': '--encryption-recipients',
  'encryption.recipientsFile': '--encryption-recipients-file',
  'defrag.schedule': '--defrag-schedule',
  'defrag.windowMs': '--defrag-window',
  'defrag.minReclaimPercent': '--defrag-threshold',
  'compaction.keepMs': '--etcd-keep-history',
  'compaction.keepRevisions': '--etcd-keep-revisions',
  'proof.schedule': '--proof-schedule',
  'deletionAlarm.keysMin': '--alarm-keys',
  'deletionAlarm.percentMin': '--alarm-percent',
  'deletionAlarm.ignore': '--alarm-ignore',
  'deletionAlarm.pinMs': '--alarm-pin',
  ...FLAGS_OF_RETENTION,
  'retention.gcPeriodMs': '--garbage-collection-period',
  'timeouts.connectMs': '--etcd-connection-timeout',
  'timeouts.snapshotMs': '--etcd-snapshot-timeout',
  'timeouts.defragMs': '--etcd-defrag-timeout',
};

function flagOf(path: readonly PropertyKey[]): string {
  const field = path.filter((part) => typeof part === 'string').join('.');
  return FLAGS_OF_FIELDS[field] ?? field;
}
