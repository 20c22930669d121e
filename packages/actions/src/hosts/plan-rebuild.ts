import { randomBytes } from 'node:crypto';
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { computeMembership, EtcdOpsError, isEtcdOpsError, makeScratch, orError, requireIdentity } from '@etcd-ops/core';
import { EtcdMember, type MemberStatus } from '@etcd-ops/etcd-client';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { runCommand } from '../health/advice.ts';
import { Refusal } from '../health/way-out.ts';
import { readLastState } from '../recover/last-state.ts';
import { forecastRestore } from '../restore/forecast-restore.ts';
import { planClusterRestore, type PlannedRestore } from '../restore/plan-restore.ts';
import { BlankHosts } from './control-plane/blank-hosts.ts';
import { findDaemon } from './find-daemon.ts';
import { findHosts, type AbsentMember } from './find-hosts.ts';
import { currentClusterId, newClusterId, type HostRecord } from './host-record.ts';
import { kubernetesOf } from './host-services.ts';
import { HostSite } from './host-site.ts';
import { hasSwapped, onEach, stepsLeft, type StepName } from './host-steps.ts';
import type { HostsContext, HostsResult, RebuildRequest } from './hosts-request.ts';
import { clusterIdsOf, readKnownBackups, refuseOtherCluster, type KnownBackups } from './known-backups.ts';
import { failedOn, probeLeader, isSameMember, type MemberHost } from './member-host.ts';
import { findStandIns, isUnused, refuseRunningOriginals, type StandIns } from './stand-ins.ts';

/** The hosts and the backups, as one call has found them. */
interface ObservedState {
  request: RebuildRequest;
  site: HostSite;
  known: KnownBackups;
  absent: AbsentMember[];
  standIns: StandIns;
  /** Of the members that answer. */
  statuses: MemberStatus[];
}

interface StepPlan {
  record: HostRecord;
  steps: StepName[];
  isContinued: boolean;
  /** The restore of the backups. Absent where no data is made, or only the disks have a state. */
  restore?: PlannedRestore | undefined;
  notes?: LocalizedText[];
}

/** Disposing of it releases the hosts. */
export interface RebuildPlan extends ObservedState, StepPlan, AsyncDisposable {
  hosts: MemberHost[];
  /** The newest revision of a running member. */
  liveRevision: number | undefined;
}

/** etcd allocates two segments of its log at its start. */
export const LOG_BYTES = 128_000_000;

/**
 * Inspects all hosts, and plans a recovery of all members, the rest of an interrupted one, or its undoing. Changes nothing.
 * @throws EtcdOpsError HOST_*, RECOVERY_RUNNING, DATA_DIR_*, NOTHING_TO_DO, IDENTITY_MISSING, DISK_FAILED, those of a restore plan.
 */
export async function planRebuild(request: RebuildRequest, context: HostsContext): Promise<RebuildPlan> {
  await using opened = new AsyncDisposableStack();
  const site = opened.use(new HostSite(request, context));
  const known = await readKnownBackups(context);
  await site.enter(known.recorded?.members ?? [], new BlankHosts(known, request, context));
  const absent = await findHosts(site, known, request, context.confirmStopped);
  await site.route(site.hosts.flatMap(({ running }) => running?.members ?? []));
  const statuses = await fetchStatuses(site, context.signal);
  const observed = { request, site, known, absent, statuses, standIns: findStandIns(site, known, request) };
  const planned =
    request.action === 'undo'
      ? planUndo(observed)
      : (planResume(observed) ?? (await planNewRecovery(observed, opened, context)));
  const hosts = planned.record.members.flatMap((member) => site.hosts.find((host) => isSameMember(host, member)) ?? []);
  const hasKubernetes = hosts.some((host) => kubernetesOf(host).length > 0);
  const steps = planned.steps
    .filter((step) => hasKubernetes || !step.endsWith('-kubernetes'))
    .filter((step) => hosts.some(({ restoredFiles }) => restoredFiles) || step !== 'restore-files')
    .filter((step) => planned.record.hadDaemon || step !== 'await-backups');
  const liveRevision = statuses.length === 0 ? undefined : Math.max(...statuses.map(({ revision }) => revision));
  const kept = opened.move();
  return { ...observed, ...planned, hosts, steps, liveRevision, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

export function describeRebuild({ hosts, record, steps, isContinued, standIns }: RebuildPlan): HostsResult {
  return {
    isPlan: true,
    token: record.token,
    isContinued,
    steps,
    hosts: hosts.map(describeHost),
    absent: record.absent.map(({ name }) => name),
    replaced: standIns.replaced.map(({ name }) => name),
    ...(record.action !== 'undo' && { revision: record.state?.revision, raisedTo: record.raisedTo }),
  };
}

export function describeHost({
  name,
  shell,
  etcd,
  disk,
  dataDir,
  logDir: walDir,
  restoredFiles,
}: MemberHost): HostsResult['hosts'][number] {
  return {
    name,
    host: shell.label,
    service: etcd.service.id,
    version: disk.version,
    dataDir,
    walDir,
    freeBytes: disk.freeBytes,
    ...(restoredFiles && {
      files: [
        ...restoredFiles.files.map(({ path, state }) => ({ path, state })),
        ...restoredFiles.skipped.map((path) => ({ path, state: 'skipped' as const })),
      ],
    }),
  };
}

async function fetchStatuses(site: HostSite, signal: AbortSignal): Promise<MemberStatus[]> {
  const access = site.accessTo(site.hosts.filter(({ running }) => running !== undefined));
  const answers = await Promise.all(
    access.endpoints.map(async (endpoint) => {
      using member = new EtcdMember(endpoint, access);
      return await orError(() => member.status({ signal }));
    }),
  );
  return answers.flatMap((answer) => (isEtcdOpsError(answer) ? [] : [answer]));
}

/**
 * A member that has started anew leads a cluster of its own, so most of all known members must have one member list, and a leader. A status
 * may be missing only because the member is slow, or asks for a user.
 */
async function probeQuorum({ site: { hosts }, absent, statuses }: ObservedState): Promise<boolean> {
  const isMajority = ({ length }: readonly unknown[]): boolean => 2 * length > hosts.length + absent.length;
  const lists = Map.groupBy(
    hosts.filter(({ running }) => running !== undefined),
    ({ running }) => [running!.clusterId, ...running!.members.map(({ id }) => id)].join(),
  );
  const isLed = async (host: MemberHost): Promise<boolean> => {
    const status = statuses.find(({ memberId }) => memberId === host.disk.identity?.memberId);
    return status === undefined ? await probeLeader(host) : status.leaderId !== 0n;
  };
  return isMajority((await onEach([...lists.values()].find(isMajority) ?? [], isLed)).filter(Boolean));
}

function isRepeated({ request: { action, targetFlags }, site: { record } }: ObservedState): boolean {
  return record?.action === action && record.step !== 'done' && record.wish.join('\0') === targetFlags.join('\0');
}

/** Whether all members of that recovery have been seen to run. */
function hasServed({ step }: HostRecord): boolean {
  return ['start-kubernetes', 'compare', 'await-backups', 'done'].includes(step);
}

/** Returns the rest of a recovery that was interrupted in or after its swap; undefined if a new one has to begin. */
function planResume(observed: ObservedState): StepPlan | undefined {
  const { request, site } = observed;
  const { record } = site;
  if (record === undefined || record.step === 'done') return undefined;
  if (record.action !== 'undo' && !hasSwapped(record.step)) return undefined;
  if (!isRepeated(observed)) {
    if (hasServed(record) || record.step === 'await-members') return undefined;
    const words = ['recover', record.action, ...record.wish, '--ssh', request.ssh.join(',')];
    throw new Refusal('RECOVERY_RUNNING', {
      message: {
        en: `recover ${record.action} was interrupted in its step ${record.step}`,
        zh: `recover ${record.action} 在步骤 ${record.step} 被中断`,
      },
      wayOut: { command: runCommand(words, { en: 'Finish it first', zh: '请先完成它' }) },
    });
  }
  const hasNewData = ({ disk }: MemberHost): boolean =>
    disk.identity?.clusterId === newClusterId(record) || disk.entries.includes(record.token);
  const isWhole = record.members.every((member) =>
    site.hosts.some((host) => isSameMember(host, member) && hasNewData(host)),
  );
  const own = site.hosts.filter((host) => hasNewData(host) && host.running !== undefined);
  const isLostAgain = record.action === 'quorum' && hasServed(record) && 2 * own.length <= record.members.length;
  return isWhole && !isLostAgain
    ? { record, steps: stepsLeft(record.action, record.step), isContinued: true }
    : undefined;
}

function planUndo({ site: { record, hosts } }: ObservedState): StepPlan {
  if (record === undefined || (record.action === 'undo' && record.step === 'done')) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: { en: 'These hosts have no recovery that could be undone', zh: '这些主机上没有可以撤销的恢复' },
    });
  }
  if (record.action === 'undo') return { record, steps: stepsLeft('undo', record.step as StepName), isContinued: true };
  const undo = { ...record, action: 'undo' as const, wish: [] };
  if (!hasSwapped(record.step) && record.keptAs === record.token) {
    return { record: undo, steps: stepsLeft('undo', 'start-etcd'), isContinued: false };
  }
  const isOwn = (host: MemberHost): boolean => record.members.some((member) => isSameMember(host, member));
  const joined = hosts.find((host) => !isOwn(host) && host.disk.identity?.clusterId === newClusterId(record));
  const kept = `member.lost-${record.keptAs}`;
  const isKept = record.step === 'swap' || hosts.some(({ disk }) => disk.entries.includes(kept));
  if (joined === undefined && isKept) return { record: undo, steps: stepsLeft('undo'), isContinued: false };
  throw new EtcdOpsError('USAGE', {
    message: joined
      ? {
          en: `${joined.name} has joined since, so the recovery cannot be undone`,
          zh: `${joined.name} 已在此后加入，因此无法撤销该恢复`,
        }
      : { en: `No host has the old data (${kept})`, zh: `没有任何主机保留旧数据（${kept}）` },
    remedy: {
      en: '`etcd-ops recover cluster --time` returns to an earlier state of the backups.',
      zh: '`etcd-ops recover cluster --time` 可以回到备份中较早的状态。',
    },
  });
}

async function planNewRecovery(
  observed: ObservedState,
  opened: AsyncDisposableStack,
  context: HostsContext,
): Promise<StepPlan> {
  const { request, site, known, standIns, statuses } = observed;
  const { action } = request;
  const { hosts, record: earlier } = site;
  const withData = hosts.filter((host) => !standIns.hosts.includes(host) || !isUnused(host, statuses));
  if (request.allowOtherCluster !== true) {
    refuseOtherCluster(withData, known.clusterIds, earlier);
  }
  await refuseRunningOriginals(standIns);
  const isHalted = hosts.some(({ facts }) => facts.services.some(({ isDisabled }) => isDisabled));
  if (action === 'quorum' && !isHalted && (await probeQuorum(observed))) {
    // readLastState throws if the cluster can be repaired without an outage. If the members cannot be queried, that cannot be ruled out.
    const { cluster } = await readLastState(site.accessTo(hosts), context.signal);
    if (isEtcdOpsError(cluster)) throw cluster;
  }
  const restore = opened.use(await planBackups(observed, context));
  const forecast = restore && (await forecastRestore(restore, { signal: context.signal }));
  await refuseFullDisks(observed, forecast?.plan.expectedDbBytes ?? 0, context);

  const token = `recovered-${randomBytes(4).toString('hex')}`;
  const members = hosts
    .map(({ name, peerUrls }) => ({ name, peerUrls }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
  // This throws for duplicate names or peer URLs, before any etcd is stopped.
  computeMembership(members, token);
  const absent = new Map(
    [...(earlier?.absent ?? []), ...observed.absent.map(({ member }) => member)].map((one) => [one.name, one]),
  );
  const open = earlier !== undefined && earlier.action !== 'undo' && !hasServed(earlier) ? earlier : undefined;
  const lost = [...absent.values(), ...standIns.replaced];
  const hasDaemon = await findDaemon(
    known.writers,
    { hosts, lost, isAllNew: standIns.hosts.length === hosts.length },
    context.signal,
  );
  const record: HostRecord = {
    version: 1,
    serial: earlier?.serial ?? 0,
    action,
    wish: [...request.targetFlags],
    step: 'build',
    token,
    keptAs: open !== undefined && (hasSwapped(open.step) || open.keptAs !== open.token) ? open.keptAs : token,
    previousId: idOfDisks(observed, restore)?.toString(16),
    members,
    absent: [...absent.values()].filter(
      (one) => !hosts.some((host) => host.name === one.name || isSameMember(host, one)),
    ),
    state: action === 'cluster' ? { timeline: restore!.plan.timeline, revision: restore!.plan.revision } : undefined,
    hadDaemon: (hasDaemon || open?.hadDaemon === true) && context.isStoreAsOf !== true,
  };
  const needsUser = restore?.plan.full.manifest.authEnabled === true && Object.keys(context.credentials).length === 0;
  const notes = needsUser ? [NEEDS_USER] : [];
  return {
    record,
    steps: stepsLeft(action),
    isContinued: isRepeated(observed),
    restore: restore && { ...restore, plan: forecast!.plan },
    notes,
  };
}

const NEEDS_USER = {
  en: 'etcd has authentication. Unless a certificate of the hosts has the role root, the final comparison needs --user.',
  zh: 'etcd 启用了认证。除非主机上的某个证书具有 root 角色，否则最后的比较需要 --user。',
};

async function planBackups(observed: ObservedState, context: HostsContext): Promise<PlannedRestore | undefined> {
  const {
    request,
    site,
    known: { backups },
  } = observed;
  const { signal, onRestoreProgress: onProgress } = context;
  if (isEtcdOpsError(backups)) throw backups;
  const pinned = isRepeated(observed) && request.wanted.to.kind === 'time' ? site.record?.state : undefined;
  const wanted = {
    ...request.wanted,
    clearAlarms: true,
    ...(pinned && { to: { kind: 'revision' as const, ...pinned } }),
  };
  const plan = () => planClusterRestore(wanted, { backups, signal, onProgress, isPreview: request.isPreview });
  const planned = await orError(plan);
  if (isEtcdOpsError(planned)) {
    const hasDisk =
      site.hosts.some(({ disk }) => disk.entries.includes('member')) || Boolean(request.fromDataDirs?.length);
    if (request.action === 'quorum' && planned.code === 'NO_BACKUP' && hasDisk) return undefined;
    throw planned;
  }
  if (backups.kind === 'repository') {
    await requireIdentity(backups.store, planned.plan, { identities: backups.identities, signal });
  }
  return planned;
}

/** Returns the cluster whose disks continue the backups. A recovery that no backup has seen yet is newer than all of them. */
function idOfDisks(
  { site: { hosts, record }, known }: ObservedState,
  restore: PlannedRestore | undefined,
): bigint | undefined {
  const onDisks = hosts.flatMap(({ disk }) => disk.identity?.clusterId ?? []);
  const recovered = record && currentClusterId(record);
  const isInPlace = recovered !== undefined && (onDisks.includes(recovered) || record?.step === 'swap');
  if (isInPlace && !known.clusterIds.includes(recovered)) return recovered;
  const timelines = known.inventory?.timelines.filter(({ timeline }) => timeline === restore?.plan.timeline) ?? [];
  const ofBackups = clusterIdsOf({ timelines }).at(-1);
  if (ofBackups !== undefined && (onDisks.includes(ofBackups) || !isInPlace)) return ofBackups;
  return isInPlace ? recovered : new Set(onDisks).size === 1 ? onDisks[0] : undefined;
}

/** @throws EtcdOpsError HOST_FAILED */
export function refuseFullHost({ shell, dataDir, disk }: MemberHost, bytes: number): void {
  if (disk.freeBytes + disk.stagedBytes < bytes) throw failedOn(shell, noRoom(dataDir, bytes, disk.freeBytes));
}

async function refuseFullDisks(
  { request, site }: ObservedState,
  restoredBytes: number,
  context: HostsContext,
): Promise<void> {
  const copies = request.action === 'quorum' ? site.hosts.map(({ disk }) => disk.usedBytes) : [];
  const bytes = Math.max(restoredBytes, ...copies);
  for (const host of site.hosts) refuseFullHost(host, bytes + LOG_BYTES);
  const { tempDir = tmpdir() } = context;
  await using scratch = await makeScratch(tempDir);
  const { bavail, bsize } = await statfs(scratch.path);
  const needed = copies.reduce((sum, one) => sum + one, bytes);
  if (bavail * bsize >= needed) return;
  throw new EtcdOpsError('DISK_FAILED', {
    message: noRoom(tempDir, needed, bavail * bsize),
    remedy: { en: 'Name a larger disk with --temp-dir.', zh: '请用 --temp-dir 指定更大的磁盘。' },
  });
}

function noRoom(folder: string, neededBytes: number, freeBytes: number): LocalizedText {
  const [needed, free] = [formatBytes(neededBytes), formatBytes(freeBytes)];
  return { en: `${folder} needs ${needed}, and has ${free} free`, zh: `${folder} 需要 ${needed}，但只剩 ${free}` };
}
