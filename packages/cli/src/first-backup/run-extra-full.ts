import { pinFull, takeFull } from '@etcd-ops/actions/backup';
import { readSummary, type ClusterSpec } from '@etcd-ops/bus';
import { createPin, EtcdOpsError, isOtherCluster, requireFreeName, type ObjectStore } from '@etcd-ops/core';
import {
  allowingStale,
  connectRequests,
  claimStateDirOf,
  HostFilesBackup,
  lacksQuorum,
  takeFullHere,
} from '@etcd-ops/daemon';
import { FenceFiles } from '@etcd-ops/writer';
import { createLogger, missingKeys } from '@etcd-ops/service-kit';
import { terminalLanguage } from '@etcd-ops/texts';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { emitFull, type BackupResult } from '../daemon/emit-full.ts';
import { noteIdleFlags } from '../options/idle-flags.ts';
import { identitiesOf, recipientsSpecOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { wantedPin, type PinWords } from '../options/wanted-pin.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { readRecordedEtcd, sharesAddress } from '../store/recorded-etcd.ts';
import { liveClusterId } from '../daemon/live-cluster-id.ts';
import { clusterToChange } from './cluster-to-change.ts';
import { refuseReplica } from '../store/refuse-replica.ts';
import type { SnapshotOptions, backupSettingFlags } from '../daemon/snapshot-flags.ts';
import type { OptionsOf } from '../options/define-command.ts';

type ExtraFullOptions = OptionsOf<typeof backupSettingFlags> & Partial<SnapshotOptions> & PinWords;

interface BackupRun {
  pin: ReturnType<typeof wantedPin> | undefined;
  progress: ProgressLine;
  signal: AbortSignal;
  /** The result is filled in step by step, so that an uploaded snapshot is reported even if a later step fails. */
  result: Partial<BackupResult>;
}

/**
 * Runs `backup` and `snapshot --once --like-daemon`, which add a full snapshot to the backups from any host. The repair commands take their
 * safety backup in the same way.
 * @throws EtcdOpsError NO_BACKUP for --like-daemon without recorded settings; the errors of `runOnce` and `createPin`.
 */
export async function runExtraFull(given: ExtraFullOptions): Promise<void> {
  const { likeDaemon = false, output = 'table' } = given;
  const pin = (given.name ?? given.reason ?? given.until) === undefined ? undefined : wantedPin(given);
  using cancel = cancelOnSignal();
  await using target = await clusterToChange(given);
  const { cluster, options, isConfigured } = target;
  if (likeDaemon && !isConfigured) {
    throw new EtcdOpsError('NO_BACKUP', {
      message: {
        en: `The store has no recorded settings for ${cluster.name}`,
        zh: `该处没有记录 ${cluster.name} 的设置`,
      },
      remedy: {
        en: "Check --bucket and --cluster-name, or pass the daemon's flags instead of --like-daemon.",
        zh: '请检查 --bucket 与 --cluster-name，或去掉 --like-daemon 并给出守护进程的参数。',
      },
    });
  }
  // The flags supply the settings if none are recorded, or if this is a standby. Otherwise the recorded settings apply.
  const hasOwnSettings = !likeDaemon && (!isConfigured || options.standby === true);
  if (!hasOwnSettings) {
    const because = { en: 'the settings recorded in the store are used', zh: '以已记录的设置为准' };
    noteIdleFlags(given, { sections: ['schedule', 'retention', 'compression', 'alarm'], because });
  }
  // With a quorum, --allow-stale changes nothing. Without one, a daemon or a fleet cannot take the snapshot, so this process takes it.
  const allowStale = options.allowStale === true && (await lacksQuorum(cluster, cancel.signal));
  if (allowStale) {
    say({
      en: 'The cluster has no quorum, so the backup is taken from a member that is still running, and is marked as stale.',
      zh: '集群没有法定人数，因此从仍在运行的成员备份，并将该备份标记为 stale。',
    });
  }
  const progress = new ProgressLine(process.stderr, options.progress ?? 'auto');
  const run: BackupRun = { pin, progress, signal: cancel.signal, result: {} };
  try {
    if (options.nats !== undefined && !likeDaemon && !allowStale) return await takeThroughFleet(cluster, options, run);
    const isPlain = options.encrypt === false && recipientsSpecOf(options) === undefined;
    const recorded = isPlain ? withoutEncryption(cluster) : await target.forBackup({ isEmergency: allowStale });
    const { encryption, store } = recorded;
    if (encryption === undefined && options.encrypt === true) throw missingKeys(cluster.name);
    const spec = hasOwnSettings
      ? { ...clusterFromOptions({ ...options, allowStale }), store, ...(encryption && { encryption }) }
      : recorded;
    await takeHere(allowStale ? allowingStale(spec) : spec, options, run);
  } finally {
    const { summary } = run.result;
    if (summary !== undefined) emitFull(cluster, { ...run.result, summary }, { output, progress });
  }
}

function withoutEncryption(cluster: ClusterSpec): ClusterSpec {
  const { encryption: _, ...spec } = cluster;
  return { ...spec, encrypt: false };
}

/** Takes the snapshot in this process, and then pins it and uploads the host's files. Each step records its outcome in `result`. */
async function takeHere(
  cluster: ClusterSpec,
  options: ExtraFullOptions,
  { pin, result, ...progressAndSignal }: BackupRun,
): Promise<void> {
  const store = await openGivenStore(cluster.store);
  await refuseReplica(store, cluster.name);
  const pinning = pin && { ...pin, cluster: cluster.name, signal: progressAndSignal.signal };
  if (pinning !== undefined) await requireFreeName(store, pinning);
  const isBackupCommand = options.likeDaemon !== true;
  if (isBackupCommand) await requireOwnEtcd(store, options);
  const logger = createLogger({ level: options.logLevel ?? 'silent', name: 'etcd-ops', stream: process.stderr });
  const stateDir = await claimStateDirOf(cluster, {
    ...options,
    given: options.stateDir,
    role: 'once',
    // A state directory that could not be moved is reported even without --log-level.
    logger:
      options.logLevel === undefined
        ? createLogger({
            level: 'warn',
            name: 'etcd-ops',
            pretty: true,
            forPeople: terminalLanguage(),
            stream: process.stderr,
          })
        : logger,
  });
  const identities = await identitiesOf(options);
  const context = { cluster, identities, logger, fenceFiles: new FenceFiles(stateDir, cluster) };
  using hostFiles = isBackupCommand ? await HostFilesBackup.open(options, context) : undefined;
  result.summary = (await takeFullHere({ ...progressAndSignal, cluster, stateDir, nats: undefined, logger })).summary;
  const key = String(readSummary('full', result.summary).key);
  if (pinning !== undefined) {
    const { id, name, until } = (await createPin(store, { ...pinning, identities, target: { kind: 'snapshot', key } }))
      .record;
    result.pin = { id, name, until };
  }
  result.hostFiles = await hostFiles?.storeBeside(key);
}

async function takeThroughFleet(
  cluster: ClusterSpec,
  options: ExtraFullOptions,
  { pin, result, ...progressAndSignal }: BackupRun,
): Promise<void> {
  await using bus = await connectRequests(options);
  result.summary = await takeFull(bus, cluster, progressAndSignal);
  if (pin === undefined) return;
  const { name, reason, untilMs } = pin;
  const until = untilMs === undefined ? undefined : new Date(untilMs).toISOString();
  const { id } = await pinFull(bus, result.summary, { cluster: cluster.name, name, reason, until }, progressAndSignal);
  result.pin = { id, name, until };
}

/**
 * Refuses to back up an etcd that is not the cluster of the repository. The repository was selected automatically, and a snapshot of
 * another cluster would become its newest backup.
 */
async function requireOwnEtcd(store: ObjectStore, options: ExtraFullOptions): Promise<void> {
  const { endpoints, clusterName } = options;
  const recorded = await readRecordedEtcd(store, clusterName);
  if (endpoints === undefined || recorded === undefined || sharesAddress(endpoints, recorded.endpoints)) return;
  // The addresses differ, so compare the cluster ids.
  if (!isOtherCluster(recorded.clusterId, (await liveClusterId({ ...options })) ?? '0')) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The backups of ${clusterName} belong to the etcd at ${recorded.endpoints.join()}, but ${endpoints.join()} is a different cluster`,
      zh: `${clusterName} 的备份属于 ${recorded.endpoints.join()} 上的 etcd，而 ${endpoints.join()} 是另一个集群`,
    },
    remedy: {
      en: 'Back up this etcd with a different --bucket or --cluster-name. If this etcd replaces the original cluster, back it up with snapshot --once first.',
      zh: '请为它指定单独的 --bucket 或 --cluster-name。若它取代了原集群，请先用 snapshot --once 备份一次。',
    },
  });
}
