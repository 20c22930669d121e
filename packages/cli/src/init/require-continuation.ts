import {
  EtcdOpsError,
  readUntil,
  renewalDueMs,
  storingMs,
  systemClock,
  type Clock,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import type { SnapshotOptions } from '../daemon/snapshot-flags.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import { compareWithBackups, type Comparison, type Mismatch } from './compare-backups.ts';
import type { RunningEtcd } from './find-etcd.ts';
import type { InitContext } from './init-context.ts';
import { leaseLeftMs, readLeases, tellWait } from './leases.ts';
import { isOnNewTimeline, refuseRunningOriginal } from './refuse-running-original.ts';
import type { SettingKey } from './settings-draft.ts';

const POLL_MS = 2_000;

const REASONS: Record<Mismatch, LocalizedText> = {
  'cluster-id': { en: 'it has a different cluster ID', zh: '它的集群 ID 不同' },
  diverged: { en: 'it does not have the last backed-up changes', zh: '它没有最后备份的变更' },
  'other-machine': {
    en: 'the backed-up etcd is a single member on another machine',
    zh: '被备份的 etcd 是另一台机器上的单个成员',
  },
  restored: {
    en: 'it was restored after the newest full snapshot was taken',
    zh: '它是在最新的全量备份之后恢复出来的',
  },
  unknown: {
    en: 'its history can no longer be compared with them, for example after a compaction',
    zh: '它的历史已无法与备份比较，例如已被压缩',
  },
};

/**
 * Lets `init` set up a host for an existing repository only if its etcd is the recorded cluster and continues the backups. Any other etcd
 * needs --replace-cluster, because the data cannot show whether a restore is a drill or a real recovery. A host that is already set up needs
 * no flag, because its daemon would back up the etcd anyway. Neither may replace a cluster that still runs.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER, before anything is written; STORE_..., ETCD_..., CANCELLED.
 */
export async function requireContinuation(
  context: InitContext,
  store: ObjectStore,
  { name, etcd }: { name: string; etcd: Pick<RunningEtcd, 'clusterId' | 'revision'> },
  clock: Clock = systemClock,
): Promise<void> {
  const { given, draft, signal } = context;
  const options = { ...(await draft.options()), clusterName: name };
  const compare = (): Promise<Comparison> => compareWithBackups(store, clusterFromOptions(options), etcd, signal);
  const leases = await readLeases(store, name, signal);
  let comparison = await compare();
  if (comparison.mismatch === undefined) return;

  const { isSameName, isSameStore, isSameEtcd } = compareWithSetup(context, options);
  if (isSameName && isSameEtcd) {
    // Nothing shows that this host has another etcd than its peers. After a move, the new store's copy of the backups may be out of date.
    if (comparison.mismatch === 'unknown' || (comparison.mismatch === 'restored' && isSameStore)) return;
  }
  const mayReplace = given.replaceCluster || (isSameName && isSameStore);

  // If a running daemon backs up this etcd, its next upload shows that.
  const waits = leases.map((entry) => ({ entry, ms: evidenceWaitMs(entry, comparison, etcd.clusterId, clock.now()) }));
  const longest = waits.toSorted((left, right) => right.ms - left.ms)[0];
  if (longest !== undefined && longest.ms > 0) {
    const { host } = longest.entry.record;
    const what = {
      en: `for the daemon on ${host} to show whether it backs up this etcd`,
      zh: `主机 ${host} 上的守护进程表明它是否在备份这个 etcd`,
    };
    tellWait(context, what, longest.ms);
    const polling = { everyMs: POLL_MS, pausesFirst: true, timeoutMs: longest.ms, clock, signal };
    const before = comparison.mismatch;
    const isDecided = ({ mismatch }: Comparison): boolean =>
      mismatch === undefined || (mismatch === 'diverged' && before !== 'diverged');
    comparison = await readUntil(compare, isDecided, polling);
  }
  if (comparison.mismatch === undefined) return;
  if (!mayReplace) throw notContinuedError(name, comparison.mismatch);
  const { timeline } = comparison;
  const replacement = { store, name, clusterId: etcd.clusterId, leases, timeline, compareAgain: compare };
  await refuseRunningOriginal(context, replacement, clock);
}

/** Compares the new settings with those of this host's daemon. Without such a daemon, nothing is the same. */
function compareWithSetup(
  { draft, serviceVariables }: InitContext,
  options: SnapshotOptions,
): Partial<Record<'isSameName' | 'isSameStore' | 'isSameEtcd', boolean>> {
  // `init` writes the setting `standby` on every host, but never on a workstation. The service may also be set up in snapshot.env.
  const isSetUp = draft.earlier.has('standby') || Boolean(serviceVariables?.['ETCD_OPS_BUCKET']);
  const former = isSetUp ? draft.formerLocation() : undefined;
  if (former === undefined) return {};
  const isKept = (key: SettingKey): boolean =>
    !draft.earlier.has(key) || String(draft.earlier.get(key)) === String(draft.values.get(key));
  return {
    isSameName: former.clusterName === options.clusterName,
    isSameStore: bucketUrl(former) === bucketUrl(options) && isKept('storeEndpoint'),
    isSameEtcd: isKept('endpoints'),
  };
}

/** Returns how long a daemon may need to show that it backs up this etcd, or 0 if it cannot be backing it up. */
function evidenceWaitMs(
  entry: WriterEntry,
  { mismatch, timeline }: Comparison,
  clusterId: bigint,
  nowMs: number,
): number {
  const { record } = entry;
  if (record.state !== 'writes' || record.clusterId !== clusterId.toString(16)) return 0;
  const leftMs = leaseLeftMs(entry, nowMs);
  if (isOnNewTimeline(entry, { clusterId, timeline })) return leftMs;
  // A renewal of the lease reports etcd's revision. That is not enough for a restored etcd, which needs a new change in a delta.
  if (mismatch === 'unknown') return Math.min(leftMs, renewalDueMs({ record, modifiedAtMs: 0 }));
  return mismatch === 'restored' ? Math.min(leftMs, storingMs(record.deltaPeriodMs ?? 0)) : 0;
}

function notContinuedError(name: string, mismatch: Mismatch): EtcdOpsError {
  const { en, zh } = REASONS[mismatch];
  return new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `This etcd ${mismatch === 'unknown' ? 'may' : 'does'} not continue the backups of ${name}: ${en}. Nothing was changed`,
      zh: `这个 etcd ${mismatch === 'unknown' ? '未必' : '不'}是 ${name} 的备份的延续：${zh}。未做任何更改`,
    },
    remedy: {
      en: `In a recovery drill, or for another cluster, pass a different --cluster-name. To only read or restore the backups, pass --role workstation. If this etcd is the real ${name} from now on, as after a recovery, add --replace-cluster.`,
      zh: `若是恢复演练或另一个集群，请用 --cluster-name 另起名称。若只需读取或恢复这些备份，请给出 --role workstation。若这个 etcd 今后就是真正的 ${name}（例如在故障恢复之后），请加上 --replace-cluster。`,
    },
  });
}
