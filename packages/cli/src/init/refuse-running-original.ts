import {
  EtcdOpsError,
  pollUntil,
  readStandbys,
  systemClock,
  type Clock,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';
import type { Comparison } from './compare-backups.ts';
import type { InitContext } from './init-context.ts';
import { leaseLeftMs, readLeases, tellWait } from './leases.ts';

const POLL_MS = 1_000;
/** A standby takes over at its second poll after the lease has expired, which is within 15 s, and then starts and writes its own record. */
const FAILOVER_MS = 25_000;

/** An etcd that does not continue the backups in a repository. */
export interface Replacement {
  store: ObjectStore;
  name: string;
  clusterId: bigint;
  /** The leases when the etcd was first compared with the backups. */
  leases: readonly WriterEntry[];
  /** The timeline that it was compared with. */
  timeline: number;
  compareAgain: () => Promise<Comparison>;
}

/**
 * Waits until the lease of the original cluster's daemon has expired. No backup of another etcd is accepted before then, so the wait delays
 * nothing. A renewal with a new response from etcd shows that the original cluster still runs.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER in that case; STORE_..., ETCD_..., CANCELLED.
 */
export async function refuseRunningOriginal(
  context: Pick<InitContext, 'given' | 'signal'>,
  replacement: Replacement,
  clock: Clock = systemClock,
): Promise<void> {
  const { store, name, leases, compareAgain } = replacement;
  const { signal } = context;
  const earlier = ({ writer }: WriterEntry) => leases.find((one) => one.writer === writer);
  const standbys = (await readStandbys(store, name, { signal })).filter(
    ({ canCapture, modifiedAtMs, ttlMs }) => canCapture !== false && modifiedAtMs + ttlMs > clock.now(),
  );
  const waitMs = (entry: WriterEntry): number => {
    const hasStandby = entry.record.state === 'writes' && standbys.some(({ host }) => host !== entry.record.host);
    return leaseLeftMs(entry, clock.now() - (hasStandby ? FAILOVER_MS : 0));
  };
  /** Returns the lease that must be awaited longest, or undefined if the original is known not to run. */
  const findAwaited = async (): Promise<WriterEntry | undefined> => {
    const current = await readLeases(store, name, signal);
    // A daemon that has kept running through a recovery begins a new timeline for the recovered etcd.
    if (current.some((entry) => isOnNewTimeline(entry, replacement))) return undefined;
    const renewed = current.filter(
      (entry) => entry.record.state === 'writes' && entry.modifiedAtMs !== earlier(entry)?.modifiedAtMs,
    );
    // `seenAt` is the time of etcd's last response, and 0 if etcd has not responded since the daemon started.
    const running = renewed.find(
      (entry) => entry.record.seenAt !== earlier(entry)?.record.seenAt && Date.parse(entry.record.seenAt) !== 0,
    );
    if (running !== undefined) {
      if ((await compareAgain()).mismatch !== undefined) throw stillRunsError(name, running.record.host);
      return undefined;
    }
    // Any other renewal shows that the daemon's etcd no longer responds.
    return current
      .filter((entry) => !renewed.includes(entry) && waitMs(entry) > 0)
      .toSorted((left, right) => waitMs(right) - waitMs(left))[0];
  };
  const awaited = await findAwaited();
  if (awaited === undefined) return;
  const [{ host }, timeoutMs] = [awaited.record, waitMs(awaited)];
  const what = {
    en: `for the lease of the daemon on ${host} to expire, to make sure that the original cluster no longer runs`,
    zh: `主机 ${host} 上守护进程的租约到期，以确认原集群已不再运行`,
  };
  tellWait(context, what, timeoutMs);
  const polling = { everyMs: POLL_MS, pausesFirst: true, timeoutMs, clock, signal };
  await pollUntil(async () => (await findAwaited()) === undefined, polling);
}

/** Returns whether a daemon has begun a new timeline for an etcd with this cluster ID, and has yet to upload its first backup. */
export function isOnNewTimeline(
  { record }: WriterEntry,
  { clusterId, timeline }: Pick<Replacement, 'clusterId' | 'timeline'>,
): boolean {
  return record.state === 'writes' && record.clusterId === clusterId.toString(16) && record.timeline > timeline;
}

function stillRunsError(name: string, host: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The cluster ${name} still runs and is backed up by ${host}, so this etcd cannot replace it. Nothing was changed`,
      zh: `集群 ${name} 仍在运行，并由 ${host} 备份，因此这个 etcd 不能取代它。未做任何更改`,
    },
    remedy: {
      en: `In a recovery drill, stop here, or back up this etcd under a different --cluster-name. To replace the original cluster, first stop its daemons, on ${host} and on its standby hosts.`,
      zh: `若是恢复演练，可到此结束，或用 --cluster-name 另起名称来备份这个 etcd。若要取代原集群，请先停止它在 ${host} 及各备用主机上的守护进程。`,
    },
  });
}
