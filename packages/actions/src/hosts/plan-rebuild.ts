import { dirname } from 'node:path';
import {
  computeMembership,
  EtcdOpsError,
  isEtcdOpsError,
  makeScratch,
  membersBeforeSplit,
  orError,
  parseInitialCluster,
  readDiskSpace,
  requireIdentity,
  type Warning,
  warningsAtStage,
  WAL_START_BYTES,
} from '@etcd-ops/core';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { currentClusterId, hasSwapped, stepsLeft, type HostRecord } from '@etcd-ops/health/recovery';
import { readLastState } from '../recover/last-state.ts';
import { newRecoveryToken, shouldResume } from '../recover/resume-rules.ts';
import { describeWarnings } from '../restore/describe-restore.ts';
import { forecastRestore } from '../restore/forecast-restore.ts';
import { planClusterRestore, type PlannedRestore } from '../restore/plan-restore.ts';
import { BlankHosts } from './control-plane/blank-hosts.ts';
import { readConfiguredKeys } from './control-plane/configured-keys.ts';
import { findDaemon } from './find-daemon.ts';
import { inspectKubernetes, type KubernetesFacts } from './find-api-servers.ts';
import { findHosts } from './find-hosts.ts';
import { findV2Keys, type V2Finding, warningOfFinding } from './find-v2-keys.ts';
import { kubernetesOf } from './host-services.ts';
import { HostSite } from './host-site.ts';
import type { HostsContext, HostsResult, RebuildRequest } from './hosts-request.ts';
import { clusterIdsOf, readKnownBackups, refuseOtherCluster } from './known-backups.ts';
import { checkManifests, failedOn, isSameMember, type MemberHost } from './member-host.ts';
import { fetchStatuses, probeQuorum, type ObservedState, type StepPlan } from './observed-state.ts';
import { judgeUnfinished, planResume, wasInUse } from './plan-resume.ts';
import { planUndo } from './plan-undo.ts';
import { requireUser } from './require-user.ts';
import { beforeSplit, describeSplit, ownClusterIds, refuseSplitQuorum } from './split-cluster.ts';
import { findStandIns, isUnused, refuseRunningOriginals } from './stand-ins.ts';

/** The plan of a recovery over SSH. Disposing of the plan releases the locks on the hosts. */
export interface RebuildPlan extends ObservedState, StepPlan, KubernetesFacts, AsyncDisposable {
  hosts: MemberHost[];
  v2: V2Finding | undefined;
  /** The warnings about the restore and the backed-up files. The `build` step adds warnings that depend on the restored data. */
  warnings: Warning[];
}

/**
 * Inspects all hosts over SSH, and plans to replace the data of all members. Changes nothing. There are three actions:
 * - `cluster` restores a backup.
 * - `quorum` uses the newest state from the members' data directories and the backups.
 * - `undo` returns to the data from before the most recent recovery.
 *
 * An interrupted recovery is resumed from the progress `record` that it left on the hosts.
 * @throws EtcdOpsError HOST_*, RECOVERY_RUNNING, DATA_DIR_*, NOTHING_TO_DO, IDENTITY_MISSING, DISK_FAILED, the errors of planning a
 * restore.
 */
export async function planRebuild(request: RebuildRequest, context: HostsContext): Promise<RebuildPlan> {
  await using opened = new AsyncDisposableStack();
  const site = opened.use(new HostSite(request, context));
  const stored = await readKnownBackups(context);
  // Connect to all hosts, and observe the state of the cluster.
  const given = request.initialCluster === undefined ? [] : parseInitialCluster(request.initialCluster);
  const recorded = (stored.recorded && (membersBeforeSplit(stored.recorded) ?? stored.recorded.members)) ?? [];
  await site.enter([...given, ...recorded], new BlankHosts(stored, request, context));
  const known = beforeSplit(stored, site.hosts);
  const absent = await findHosts(site, known, request, context.confirmStopped);
  const manifestWarnings = checkManifests(site.hosts);
  await site.route(site.hosts.flatMap(({ running }) => running?.members ?? []));
  const statuses = await fetchStatuses(site, context.signal);
  const liveRevision = statuses.length === 0 ? undefined : Math.max(...statuses.map(({ revision }) => revision));
  const observed = {
    request,
    site,
    known,
    absent,
    statuses,
    liveRevision,
    standIns: findStandIns(site, known, request),
  };
  const planned = request.action === 'undo' ? planUndo(observed) : await planRecovery(observed, opened, context);
  const kubernetes = site.hosts.some(({ disk }) => disk.usedBytes > 0)
    ? await inspectKubernetes(
        site.hosts,
        absent.map(({ member }) => member),
        context.signal,
      )
    : { isKubernetes: false, otherApiServers: undefined };
  // An undo builds its data from the kept directories, so it restores 0 bytes from the backups.
  if (request.action === 'undo' && planned.steps.includes('build')) await refuseFullDisks(observed, 0, context);
  const v2 = planned.steps.includes('swap')
    ? await findV2Keys(site, context, planned.record.undoes?.keptAs)
    : undefined;
  const hosts = planned.record.members.flatMap((member) => site.hosts.find((host) => isSameMember(host, member)) ?? []);
  const hasKubernetes = hosts.some((host) => kubernetesOf(host).length > 0);
  // Drop the steps that have nothing to do on these hosts.
  const steps = planned.steps
    .filter((step) => hasKubernetes || !step.endsWith('-kubernetes'))
    .filter((step) => hosts.some(({ restoredFiles }) => restoredFiles) || step !== 'restore-files')
    .filter((step) => planned.record.hadDaemon || step !== 'await-backups');
  const notes = [...(planned.notes ?? []), ...manifestWarnings];
  const kept = opened.move();
  return {
    ...observed,
    ...planned,
    ...kubernetes,
    notes,
    hosts,
    steps,
    v2,
    warnings: [
      ...(planned.restore?.plan.warnings ?? []),
      ...hosts.flatMap(({ restoredFiles }) => restoredFiles?.warnings ?? []),
    ],
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Returns the warnings of a recovery. If `isDone` is set, they say what was lost, and to which directory the old v2 keys were moved. */
export function rebuildWarnings({ warnings, v2, record }: RebuildPlan, isDone: boolean): Warning[] {
  // `encryptionKeysUnread` suggests a check before the recovery, so it is dropped afterwards.
  const ofRestore = isDone
    ? warningsAtStage(warnings, 'recovered').filter(({ id }) => id !== 'encryptionKeysUnread')
    : warnings;
  return v2 === undefined
    ? ofRestore
    : [...ofRestore, warningOfFinding(v2, v2.keptAs ?? (isDone ? record.token : undefined))];
}

export function describeRebuild(plan: RebuildPlan, isDone = false): HostsResult {
  const { hosts, record, steps, isContinued, otherApiServers, v2, standIns } = plan;
  return {
    isPlan: !isDone,
    token: record.token,
    isContinued,
    steps,
    hosts: hosts.map(describeHost),
    absent: record.absent.map(({ name }) => name),
    replaced: standIns.replaced.map(({ name }) => name),
    otherApiServers,
    v2Keys: v2?.names,
    ...describeWarnings(rebuildWarnings(plan, isDone)),
    ...(record.action !== 'undo' && { revision: record.state?.revision, raisedTo: record.raisedTo }),
    freshness: plan.restore?.freshness,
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

/** Plans `recover cluster` or `recover quorum`: resumes an interrupted run, or checks the hosts and creates a new progress record. */
async function planRecovery(
  observed: ObservedState,
  opened: AsyncDisposableStack,
  context: HostsContext,
): Promise<StepPlan> {
  const { request, site, known, standIns, statuses } = observed;
  const { action } = request;
  const { hosts, record: earlier } = site;
  const isContinued = shouldResume(judgeUnfinished(observed, Date.now()), request);
  const resumed = isContinued ? planResume(observed) : undefined;
  if (resumed !== undefined) return resumed;
  // A stand-in that has never been used may have any cluster id.
  const withData = hosts.filter((host) => !standIns.hosts.includes(host) || !isUnused(host, statuses));
  if (request.allowOtherCluster !== true) {
    for (const host of withData) refuseOtherCluster([host], ownClusterIds(host, known), earlier);
  }
  refuseSplitQuorum(hosts, request);
  await refuseRunningOriginals(standIns);
  // A cluster that an earlier recovery has partly stopped may still have a quorum, but must be rebuilt anyway.
  const isHalted = hosts.some(({ facts }) => facts.services.some(({ isDisabled }) => isDisabled));
  if (action === 'quorum' && !isHalted && (await probeQuorum(observed))) {
    // Make sure that the outage is necessary: `readLastState` throws if the cluster can be repaired while it keeps running. If the members
    // cannot be queried, that cannot be ruled out, so the recovery is refused too.
    const { cluster } = await readLastState(site.accessTo(hosts), context.signal);
    if (isEtcdOpsError(cluster)) throw cluster;
  }
  const restore = opened.use(await planBackups(observed, isContinued, context));
  const { tempDir, signal } = context;
  const forecast = restore && (await forecastRestore(restore, { isThorough: request.isPreview, tempDir, signal }));
  await refuseFullDisks(observed, forecast?.plan.expectedDbBytes ?? 0, context);

  const token = newRecoveryToken();
  const members = hosts
    .map(({ name, peerUrls }) => ({ name, peerUrls }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
  // This throws for duplicate names or peer URLs, before any etcd is stopped.
  computeMembership(members, token);
  const absent = new Map(
    [...(earlier?.absent ?? []), ...observed.absent.map(({ member }) => member)].map((one) => [one.name, one]),
  );
  // An earlier recovery may have created a cluster that no client ever used. In that case, `recover undo` must revert both recoveries, and
  // return to the data from before the earlier one.
  const unusedRecovery =
    earlier !== undefined && earlier.action !== 'undo' && !wasInUse(observed, earlier) ? earlier : undefined;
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
    // `wish` has the flags that selected the state, by which a later run recognises the same command.
    wish: [...request.targetFlags],
    step: 'build',
    token,
    // `keptAs` names the folder with the data that `recover undo` returns to. Keep the unused recovery's folder, if it has one.
    keptAs:
      unusedRecovery !== undefined &&
      (hasSwapped(unusedRecovery.step) || unusedRecovery.keptAs !== unusedRecovery.token)
        ? unusedRecovery.keptAs
        : token,
    previousId: replacedClusterId(observed, restore)?.toString(16),
    members,
    absent: [...absent.values()].filter(
      (one) => !hosts.some((host) => host.name === one.name || isSameMember(host, one)),
    ),
    state: action === 'cluster' ? { timeline: restore!.plan.timeline, revision: restore!.plan.revision } : undefined,
    liveRevision: observed.liveRevision,
    cluster: known.inventory?.cluster,
    // A new backup cannot appear in a past view of the store, so the recovery does not wait for one.
    hadDaemon: (hasDaemon || unusedRecovery?.hadDaemon === true) && context.storeAsOfMs === undefined,
    storeAsOf: context.storeAsOfMs === undefined ? undefined : new Date(context.storeAsOfMs).toISOString(),
  };
  const notes = restore?.plan.full.manifest.authEnabled === true ? await requireUser(observed, context) : [];
  const split = describeSplit(hosts);
  return {
    record,
    steps: stepsLeft(action),
    isContinued,
    restore: restore && { ...restore, plan: forecast!.plan },
    notes: split === undefined ? notes : [{ en: `${split.en}.`, zh: `${split.zh}。` }, ...notes],
  };
}

/** Plans the restore from the backups. Returns undefined if there is no backup, but `recover quorum` can use the data directories. */
async function planBackups(
  observed: ObservedState,
  isContinued: boolean,
  context: HostsContext,
): Promise<PlannedRestore | undefined> {
  const {
    request,
    site,
    known: { backups },
  } = observed;
  const { signal, onRestoreProgress: onProgress } = context;
  if (isEtcdOpsError(backups)) throw backups;
  // A resumed run restores the revision that the interrupted run chose, because a time could resolve differently now.
  const resumedState = isContinued && request.wanted.to.kind === 'time' ? site.record?.state : undefined;
  const wanted = {
    ...request.wanted,
    ...(resumedState && { to: { kind: 'revision' as const, ...resumedState } }),
  };
  const plan = () =>
    planClusterRestore(wanted, {
      backups,
      signal,
      onProgress,
      isPreview: request.isPreview,
      etcdRevision: observed.liveRevision,
    });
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
  return { ...planned, keyEvidence: await readConfiguredKeys(site.hosts, signal) };
}

/**
 * Returns the id of the cluster that is being replaced. Only data directories with this id may be used. The id normally comes from the
 * backups. The exception is a cluster that an earlier recovery created, and that is not backed up yet.
 */
function replacedClusterId(
  { site: { hosts, record }, known }: ObservedState,
  restore: PlannedRestore | undefined,
): bigint | undefined {
  const onDisks = hosts.flatMap(({ disk }) => disk.identity?.clusterId ?? []);
  const recoveredId = record && currentClusterId(record);
  const isRecoveredOnDisks = recoveredId !== undefined && (onDisks.includes(recoveredId) || record?.step === 'swap');
  // The recovered cluster is not in the backups yet.
  if (isRecoveredOnDisks && !known.clusterIds.includes(recoveredId)) return recoveredId;
  const timelines = known.inventory?.timelines.filter(({ timeline }) => timeline === restore?.plan.timeline) ?? [];
  const ofBackups = clusterIdsOf({ timelines }).at(-1);
  // The backups decide, unless the disks have only the recovered cluster.
  if (ofBackups !== undefined && (onDisks.includes(ofBackups) || !isRecoveredOnDisks)) return ofBackups;
  // Without an id from the backups or a recovery, use the id of the disks if they all agree.
  return isRecoveredOnDisks ? recoveredId : new Set(onDisks).size === 1 ? onDisks[0] : undefined;
}

/** Throws HOST_FAILED if a host does not have enough free disk space for this many bytes of new data. */
export function refuseFullHost({ shell, dataDir, disk }: MemberHost, bytes: number): void {
  // The data that an interrupted recovery has staged will be deleted, so it counts as free.
  if (disk.freeBytes + disk.stagedBytes < bytes) {
    throw failedOn(shell, describeDiskShortage(dataDir, bytes, disk.freeBytes));
  }
}

/** Checks the free space on each host, and on this machine, which holds the new database and the copies of the old data directories. */
async function refuseFullDisks(
  { request, site }: ObservedState,
  restoredBytes: number,
  context: HostsContext,
): Promise<void> {
  const copySizes = request.action === 'cluster' ? [] : site.hosts.map(({ disk }) => disk.usedBytes);
  const bytes = Math.max(restoredBytes, ...copySizes);
  for (const host of site.hosts) refuseFullHost(host, bytes + WAL_START_BYTES);
  await using scratch = await makeScratch(context.tempDir);
  const { freeBytes } = await readDiskSpace(scratch.path);
  const needed = copySizes.reduce((sum, one) => sum + one, bytes);
  if (freeBytes >= needed) return;
  throw new EtcdOpsError('DISK_FAILED', {
    message: describeDiskShortage(dirname(scratch.path), needed, freeBytes),
    remedy: { en: 'Use --temp-dir to choose a directory on a larger disk.', zh: '请用 --temp-dir 指定更大的磁盘。' },
  });
}

function describeDiskShortage(folder: string, neededBytes: number, freeBytes: number): LocalizedText {
  const [needed, free] = [formatBytes(neededBytes), formatBytes(freeBytes)];
  return {
    en: `${folder} needs ${needed} of disk space, but only ${free} is free`,
    zh: `${folder} 需要 ${needed} 磁盘空间，但只剩 ${free}`,
  };
}
