import { hostname } from 'node:os';
import {
  EtcdOpsError,
  isLiveWriter,
  listWriters,
  pidNamespaceId,
  pollUntil,
  readWriters,
  renewalDueMs,
  systemClock,
  type Clock,
  type ObjectStore,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { compareStoredEnd, isPossibleOriginal, ORIGINAL_BOOT_MS } from '@etcd-ops/writer';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

const POLL_MS = 2_000;
/**
 * A daemon regularly renews its record in the repository. On a busy host the renewal may be late. The daemon is considered lost only after
 * the usual interval multiplied by this factor.
 */
const LATE_RENEWAL_FACTOR = 1.5;
/** How long a replacement daemon needs to appear in the repository: a minute to start, plus its wait before the first write. */
const SUCCESSOR_MS = 60_000 + ORIGINAL_BOOT_MS;

/**
 * Distinguishes a recovery drill from a real recovery. In a drill, the original etcd is still running, so the original daemon keeps
 * reporting in the repository that its etcd responds. The check waits for one replacement of that daemon (`SUCCESSOR_MS`), but not for
 * several in a row. If the original daemon is inactive for longer, `init --overwrite` accepts a restored copy as the real cluster.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER for a drill, before this host has sent a notification or written anything.
 */
export async function refuseRehearsal(
  { draft, given, signal }: InitContext,
  store: ObjectStore,
  { name, clusterId }: { name: string; clusterId: bigint },
  clock: Clock = systemClock,
): Promise<void> {
  const writers = await readWriters(store, name, await listWriters(store, name, { signal }), { signal });
  // Returns whether a daemon backs up another etcd than this one. A restored copy may have the same cluster id, so two more signs count:
  // the daemon's etcd is local to another machine, or this etcd's rows differ from the end of the daemon's timeline.
  const hasOtherEtcd = async (record: WriterRecord): Promise<boolean> => {
    const spec = clusterFromOptions({ ...(await draft.options()), clusterName: name });
    const isLocalToOtherMachine =
      isPossibleOriginal(record) && spec.endpoints.every(dialsOwnHost) && !isOnThisMachine(record);
    if (isLocalToOtherMachine || record.clusterId !== clusterId.toString(16)) return true;
    const storedEnd = await compareStoredEnd(store, spec, { signal }).catch(() => undefined);
    return storedEnd?.rows === 'other' && record.timeline === storedEnd.timeline;
  };
  const newestMs = Math.max(...writers.map(({ modifiedAtMs }) => modifiedAtMs));
  const running = writers.filter((one) => one.record.state === 'writes' && isLiveWriter(one, clock.now()));
  // Wait for each daemon of another etcd, for as long as it could still renew its record. A renewal shows that its cluster is alive.
  for (const entry of writers) {
    const { record } = entry;
    const isRunning = running.includes(entry);
    const ageMs = Math.max(0, clock.now() - entry.modifiedAtMs);
    const timeoutMs = longestSilenceMs(record, { isRunning, isNewest: entry.modifiedAtMs === newestMs }) - ageMs;
    if ((!isRunning && timeoutMs <= 0) || !(await hasOtherEtcd(record))) continue;
    if (given.output !== 'json') {
      const seconds = Math.max(1, Math.ceil(timeoutMs / 1_000));
      tell({
        en: `Waiting to see whether the cluster that ${record.host} backs up still runs (up to ${seconds} s) ...`,
        zh: `正在确认 ${record.host} 的集群是否仍在运行（最多 ${seconds} 秒）……`,
      });
    }
    // A standby, or a daemon that has lost its state directory, continues the backups under a different daemon id.
    const findRenewal = async (): Promise<WriterEntry | undefined> => {
      const listed = (await listWriters(store, name, { signal })).filter(
        ({ key, modifiedAtMs }) =>
          key === entry.key || (modifiedAtMs > newestMs && !running.some((one) => one.key === key)),
      );
      return (await readWriters(store, name, listed, { signal })).find(
        // `seenAt` is the time of etcd's last response. A renewal counts only if that time is new, and the record is not a mere claim.
        ({ record: { state, seenAt } }) => state !== 'claims' && seenAt !== record.seenAt && Date.parse(seenAt) !== 0,
      );
    };
    const renewed = (await pollUntil(findRenewal, { everyMs: POLL_MS, timeoutMs, clock, signal }))?.record;
    // A daemon that keeps running during a real recovery updates its record in the repository to name the recovered etcd. If the record
    // still names a different etcd, this is a drill.
    if (renewed?.state === 'writes' && (await hasOtherEtcd(renewed))) throw stillRunsError(name, renewed.host);
  }
}

/**
 * Returns the maximum age that a writer record in the repository can reach while its cluster is still running. Within that time, the
 * daemon or its replacement must write a new record.
 */
function longestSilenceMs(
  record: WriterRecord,
  { isRunning, isNewest }: Record<'isRunning' | 'isNewest', boolean>,
): number {
  const dueMs = renewalDueMs({ record, modifiedAtMs: 0 });
  const lateMs = isRunning ? dueMs * LATE_RENEWAL_FACTOR : 0;
  // In two cases, there is no need to wait for a replacement daemon to appear. If another daemon has written a newer record, the
  // replacement has already happened. If the record belongs to this host's stopped daemon, `init` itself is replacing that daemon.
  if (!isNewest || (!isRunning && record.host === hostname())) return lateMs;
  if (record.state !== 'ended') return Math.max(lateMs, dueMs + SUCCESSOR_MS);
  return isPossibleOriginal(record) ? SUCCESSOR_MS : 0;
}

/**
 * Returns whether a daemon runs on this machine. It compares boot ids, not host names, because containers with different host names may
 * share one loopback interface.
 */
function isOnThisMachine({ process }: WriterRecord): boolean {
  return process?.place.split(' ')[0] === pidNamespaceId().split(' ')[0];
}

function stillRunsError(name: string, host: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The cluster ${name} still runs and is backed up by ${host}, so this etcd is a copy of that cluster`,
      zh: `集群 ${name} 仍在运行，并由 ${host} 备份，因此这个 etcd 是副本`,
    },
    remedy: {
      en: `If this is a recovery drill, stop here, or continue with a different --cluster-name. If this etcd replaces the original cluster, first stop the daemon on ${host}.`,
      zh: `演练可到此结束，或用 --cluster-name 另起名称后继续。若这个 etcd 要取代该集群，请先停止 ${host} 上的守护进程。`,
    },
  });
}
