import { hostname } from 'node:os';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { sharedSettings } from '@etcd-ops/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  monotonicMs,
  pollUntil,
  readStandbys,
  renewStandby,
  responseTimeout,
  retireStandby,
  type ObjectStore,
  type StandbyRecord,
} from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { compareStoredEnd, type FenceFiles, type Lack, type WriterPoll } from '@etcd-ops/writer';
import { etcdAccess, loadServiceConfig, processEnvironment } from '@etcd-ops/service-kit';
import { watcherSettings } from '@etcd-ops/watcher';
import { findDiskLack } from './find-lack.ts';

/**
 * The timing of the record with which a standby announces itself in the repository. The unit is the interval at which the active daemon
 * renews its lease, one minute by default. The record is renewed every `period` and expires after `ttl`, which leaves time for a reboot.
 * Every `headCheck`, the standby checks whether it must renew the record early.
 */
const RENEWALS = { period: 3, ttl: 10, headCheck: 1 / 12 };
const LAST_WRITE_MS = 2_000;

/**
 * Renews this host's standby record in the repository until the signal is aborted. The record is deliberately left behind at shutdown, so
 * that a stopped standby is reported as missing, just like a crashed one. It then says that this host cannot capture, so that a stop of all
 * daemons is not taken for a handover.
 */
export async function announceStandby(
  cluster: ClusterSpec,
  { writers, fenceFiles, stateDir }: { writers: WriterPoll; fenceFiles: FenceFiles; stateDir: string },
  signal: AbortSignal,
): Promise<void> {
  const { writerRenewMs } = loadServiceConfig(processEnvironment(), watcherSettings.pick({ writerRenewMs: true }));
  /** The ID of this host's etcd member. It is set once the standby is enrolled. */
  let memberId: string | undefined;
  let seenHead: StandbyRecord['seen'];
  const hasNewHead = (): boolean => (writers.headAtRisk() ?? seenHead)?.revision !== seenHead?.revision;
  let position: StandbyRecord['position'];
  let diskLack: Lack | undefined;
  let isMemberDown = false;
  let written: { record: StandbyRecord; atMs: number } | undefined;
  /** Writes the record. Returns false if it could not be written yet, so that the next attempt comes sooner. */
  const renew = async (): Promise<boolean> => {
    if ((await fenceFiles.readFencing()) !== undefined) return false;
    // `seenHead` is the last revision that etcd reported to this standby, and that the active daemon may not have recorded.
    seenHead = writers.headAtRisk() ?? seenHead;
    diskLack = await findDiskLack(stateDir);
    const answer = await findMember(cluster, signal).catch(() => undefined);
    isMemberDown = answer === undefined;
    // A standby can become active while its local etcd member is down. If the member does not respond, use its last known ID.
    const memberOrAlone = answer ?? memberId;
    if (memberOrAlone === 'alone') return true;
    const store = await writers.openStore();
    const enrolled: Awaited<ReturnType<typeof enrolStandby>> =
      memberId === undefined ? await enrolStandby(store, cluster, memberOrAlone, signal) : { member: memberOrAlone };
    memberId = enrolled?.member;
    seenHead ??= enrolled?.seen;
    position ??= enrolled?.position;
    if (memberId === undefined) return false;
    const facts = {
      host: hostname(),
      member: memberId,
      ttlMs: RENEWALS.ttl * writerRenewMs,
      settings: sharedSettings(cluster),
    };
    const status = {
      canCapture: diskLack !== 'disk' && !isMemberDown,
      isInReserve: diskLack !== undefined,
      ...(seenHead && { seen: seenHead }),
    };
    const record = { version: 1, kind: 'standby', ...facts, ...status, ...(position && { position }) } as const;
    position = await renewStandby(store, cluster.name, record, signal);
    written = { record: { ...record, position }, atMs: monotonicMs() };
    return true;
  };
  while (!signal.aborted) {
    // Ignore errors here, because the active daemon reports failures of the store.
    const isRenewed = await renew().catch(() => false);
    const timeoutMs = (isRenewed && !isMemberDown ? RENEWALS.period : 1) * writerRenewMs;
    const polling = { everyMs: RENEWALS.headCheck * writerRenewMs, pausesFirst: true, timeoutMs, signal };
    // Wait for the next renewal. It comes early if the record would change: a new revision was seen, or the disk's state differs.
    await pollUntil(
      async () => isRenewed && (hasNewHead() || diskLack !== (await findDiskLack(stateDir))),
      polling,
    ).catch(() => undefined);
  }
  const markStopped = async ({ record, atMs }: NonNullable<typeof written>): Promise<void> => {
    // The record expires at the same time as without this write.
    const ttlMs = Math.round(record.ttlMs - (monotonicMs() - atMs));
    if (ttlMs <= 0 || (await fenceFiles.readFencing()) !== undefined) return;
    const stopped = { ...record, ttlMs, canCapture: false };
    await renewStandby(await writers.openStore(), cluster.name, stopped, responseTimeout(LAST_WRITE_MS));
  };
  if (written !== undefined) await markStopped(written).catch(() => undefined);
}

/**
 * Returns the ID of this host's etcd member, or `alone` for a single-member etcd on a loopback address. A standby for a single-member etcd
 * on loopback can only be running on a cloned host, and must not write to the store.
 */
async function findMember(cluster: ClusterSpec, signal: AbortSignal): Promise<string> {
  using member = new EtcdMember(cluster.endpoints[0]!, etcdAccess(cluster));
  const { memberId } = await member.linearizableRead({ signal });
  const isAlone = cluster.endpoints.some(dialsOwnHost) && (await member.memberList({ signal })).length === 1;
  return isAlone ? 'alone' : memberId.toString(16);
}

/**
 * Returns the etcd member to name in this host's standby record. If it returns no member, the record must not be written yet. `seen` and
 * `position` are those that the record had before this daemon started.
 */
async function enrolStandby(
  store: ObjectStore,
  cluster: ClusterSpec,
  member: string | undefined,
  signal: AbortSignal,
): Promise<({ member: string | undefined } & Pick<StandbyRecord, 'seen' | 'position'>) | undefined> {
  const records = await readStandbys(store, cluster.name, { signal });
  const own = records.find(({ host }) => host === hostname());
  if (own !== undefined || member === undefined) return { ...own, member: member ?? own?.member };
  // Do not enrol a host whose etcd has a different history than the backups.
  if ((await compareStoredEnd(store, cluster, { signal }))?.rows === 'other') return undefined;
  // A recreated container has a new host name, and leaves a standby record under its old name. So remove all other standby records for the
  // same etcd member, or all records if the member is not fixed.
  // Any standby that is still running will write its record again.
  for (const { host } of records.filter((one) => one.member === member || !hasFixedMember(cluster))) {
    await retireStandby(store, cluster.name, host).catch(() => undefined);
  }
  return { member };
}

/**
 * Returns whether the first endpoint always leads to the same member. A DNS name, such as that of a Kubernetes Service, may lead to a
 * different member for each connection.
 */
function hasFixedMember({ endpoints: [first = ''] }: ClusterSpec): boolean {
  // The pattern matches an IP address, as in `https://10.0.0.1:2379` or `[fd00::1]:2379`.
  return dialsOwnHost(first) || /(?:^|\/\/)(?:\[|[\d.]+(?::|$))/.test(first);
}
