import { join } from 'node:path';
import { readSummary, awaitJob, callApi, hostRestoreRequest, restoreAnswerSchema, type Bus } from '@etcd-ops/bus';
import {
  computeMembership,
  finishKilledRestore,
  isEtcdOpsError,
  makeDirectories,
  parseInitialCluster,
  writeFileAtomic,
  type BuiltReport,
  type RestoreAroundReport,
  RESTORED_TERM,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { DATA_DIR } from '../members/plan-join.ts';
import { applyClusterRestore } from '../restore/apply-restore.ts';
import { describeRestore } from '../restore/describe-restore.ts';
import { forecastRestore, type ForecastRestore } from '../restore/forecast-restore.ts';
import { giveMembersTo, missingParents, parseOwner } from '../restore/owner.ts';
import { fileName } from '../start-files/member-file-name.ts';
import { hostScript, nextSteps, pathForMember, stepsWithoutData } from './host-commands.ts';
import { compareNewMembers, newClusterOf } from './new-cluster.ts';
import type { QuorumContext, QuorumPlan } from './plan-quorum.ts';
import {
  madeFor,
  membersWithoutData,
  removeRecord,
  scriptsDirectory,
  writeRecord,
  type QuorumRecord,
} from './quorum-record.ts';
import type { SettledQuorumRequest } from './recover-request.ts';
import type { NewClusterResult, OnHostsResult } from './recover-result.ts';

type PlanOf<Kind> = Extract<QuorumPlan, { kind: Kind }>;

/** The restored data of the new cluster. At most one of `onHosts`, `report` and `finished` is set. */
export interface MadeCluster {
  record: QuorumRecord;
  /** Set if the restorer services on the members' hosts wrote the data directories. */
  onHosts?: OnHostsResult;
  /** Set if this run wrote the data directories on this machine. */
  report?: RestoreAroundReport;
  /** The saved result of an earlier, interrupted run that had already written the directories on this machine. */
  finished?: Readonly<Record<string, unknown>>;
}

export interface QuorumApplyContext extends QuorumContext {
  /** Called when the data is restored, before the long wait for the members to start. */
  onMade?: ((made: MadeCluster) => Promise<void>) | undefined;
}

/**
 * Restores the data of all members of the new cluster, either on this machine or through the restorers on their hosts. Then writes a script
 * for each host, waits until all members are running, and compares them. `compared` is absent if the request asks only for the data.
 * @throws EtcdOpsError DATA_DIR_IN_USE if an old member may still be running, after its last state is backed up; the errors of a restore;
 * ETCD_UNREACHABLE if members are not started in time; PROOF_FAILED if their data differs; BUS_*, CANCELLED.
 */
export async function applyQuorumRecovery(
  plan: QuorumPlan,
  context: QuorumApplyContext,
): Promise<MadeCluster & { compared?: NewClusterResult }> {
  const { request } = plan;
  const made = await makeData(plan, context);
  await context.onMade?.(made);
  if (request.isDataOnly && plan.kind !== 'compare') return made;
  await context.onProgress({ kind: 'instructions', text: await writeHostScripts(made.record, request, context) });
  return { ...made, compared: await awaitNewCluster(made.record, request, context) };
}

/**
 * Restores the data according to the plan's `kind`:
 * - `here`: this machine restores the data.
 * - `on-hosts`: the restorer services on the members' hosts restore it.
 * - `compare`: an earlier run has already restored it.
 * - `stop-first`: an old member may still be running, so this function only takes a last backup and throws.
 */
async function makeData(plan: QuorumPlan, context: QuorumContext): Promise<MadeCluster> {
  switch (plan.kind) {
    case 'compare':
      return { record: plan.record };
    case 'here':
      return await restoreHere(plan, context);
    case 'on-hosts':
      return await restoreOnHosts(plan, context);
    case 'stop-first':
      if (plan.backup !== undefined) {
        const { revision } = await context.takeFull(plan.backup);
        const text = {
          en: `backed up the last state of the running member: revision ${revision}`,
          zh: `已备份存活成员的最后状态：revision ${revision}`,
        };
        await context.onProgress({ kind: 'done', text });
      }
      throw plan.obstacle;
  }
}

async function restoreHere(plan: PlanOf<'here'>, context: QuorumContext): Promise<MadeCluster> {
  const { record, restore, directories, request } = plan;
  const { stateDir, signal, onRestoreProgress: onProgress } = context;
  const { members: dataDirs, initialCluster, token } = directories;
  const owner = request.owner === undefined ? undefined : parseOwner(request.owner);
  // The restore will create these directories, so they must be given to the owner too.
  const parents = missingParents(dataDirs.map(({ dataDir }) => dataDir));
  await writeRecord(stateDir, record);
  // If an interrupted run had already built the directories, this completes that restore and returns its saved result.
  const finished = await finishKilledRestore(dataDirs, token);
  // The new cluster token gives the cluster a new id, so the raft term can start over.
  const destination = {
    dataDirs,
    initialCluster,
    token,
    membership: computeMembership(initialCluster, token),
    raftTerm: RESTORED_TERM,
    receipt: {
      id: token,
      resultOf: (built: BuiltReport) => ({ ...describeRestore(built), freshness: restore.freshness }),
    },
  };
  const made =
    finished === undefined
      ? { report: await applyClusterRestore(restore, destination, { signal, onProgress }) }
      : { finished };
  // An interrupted run may have been killed before it changed the owner of the files.
  await giveMembersTo(owner, dataDirs, parents);
  const { revision, bumped } = (made.finished ?? describeRestore(made.report)) as {
    revision: number;
    bumped?: { revision: number };
  };
  const complete = { ...record, startRevision: bumped?.revision ?? revision };
  await writeRecord(stateDir, complete);
  return { record: complete, ...made };
}

/** Describes the data that a plan would restore, and how long a restore on this host would take. Changes nothing. */
export async function previewQuorumRecovery(
  plan: QuorumPlan,
  { signal }: QuorumContext,
): Promise<{ onHosts?: OnHostsResult; forecast?: ForecastRestore }> {
  if (plan.kind === 'on-hosts') return { onHosts: onHostsResult(plan, true) };
  if (plan.kind !== 'here') return {};
  const { members } = plan.directories;
  return { forecast: await forecastRestore(plan.restore, { isExact: true, members, signal }) };
}

function onHostsResult(plan: PlanOf<'on-hosts'>, isPlan: boolean, record = plan.record): OnHostsResult {
  const { cluster, timeline, revision, latestObserved, freshness, bumped } = plan.newest;
  const members = plan.members.map(({ name }) => ({
    name,
    pool: plan.pools.get(name)!,
    dataDir: madeFor(record, name),
  }));
  return {
    isPlan,
    cluster,
    timeline,
    revision,
    latestObserved,
    freshness,
    bumped: record.requested?.bump ?? bumped,
    members,
  };
}

async function restoreOnHosts(plan: PlanOf<'on-hosts'>, context: QuorumContext): Promise<MadeCluster> {
  const { request, newest } = plan;
  let { record } = plan;
  // An interrupted run has already completed the restores.
  if (record.startRevision !== undefined) return { record, onHosts: onHostsResult(plan, false) };
  // Each request is recorded before it is sent, and its job ids afterwards. A resumed run reuses the recorded bump and ids.
  const { bump = newest.bumped, ids, attempt = 0 } = record.requested ?? {};
  // An attempt without ids may or may not have been accepted, so its target directories may exist. Use new ones.
  if (ids === undefined && attempt > 0 && request.dataDir === undefined) {
    const text = {
      en: `the interrupted run may have left an unused copy of the data on the hosts: ${record.dataDir}`,
      zh: `上次中断的执行可能在各主机上留下了不会使用的副本：${record.dataDir}`,
    };
    await context.onProgress({ kind: 'note', text });
    record = { ...record, dataDir: `${request.startDataDir ?? DATA_DIR}/${record.token}-${attempt + 1}` };
  }
  const requested = { ...(bump === undefined ? {} : { bump }), attempt: ids === undefined ? attempt + 1 : attempt };
  const save = async (changes: Partial<QuorumRecord>): Promise<void> =>
    await writeRecord(context.stateDir, { ...record, ...changes });
  await using bus = await context.connect!();
  const chosen = bump === undefined ? newest : { ...newest, bumped: bump };
  const ask = async ({ name: member, pool, dataDir }: OnHostsResult['members'][number]): Promise<string> => {
    const hostRequest = hostRestoreRequest(chosen, { member, pool, dataDir }, { ...record, changes: request.history });
    return (await callApi(bus, 'restore', hostRequest, { answer: restoreAnswerSchema })).id;
  };
  try {
    if (ids === undefined) await save({ requested });
    const accepted = ids ?? (await Promise.all(onHostsResult(plan, false, record).members.map(ask)));
    await save({ requested: { ...requested, ids: accepted } });
    record = { ...record, ...(await awaitRestores(bus, accepted, context)) };
  } catch (error) {
    // After a failure, the next run sends new requests. If only the wait was cancelled, the next run waits for the same jobs.
    if (!isEtcdOpsError(error, 'CANCELLED')) await save({ requested });
    throw error;
  }
  record = { ...record, requested, startRevision: bump?.revision ?? newest.revision };
  await save({});
  return { record, onHosts: onHostsResult(plan, false, record) };
}

/**
 * Waits for the restore jobs on the members' hosts, reports their combined progress, and returns the cluster ID that the restorers have
 * derived. Throws the error of the first job that fails.
 */
async function awaitRestores(
  bus: Bus,
  ids: readonly string[],
  { signal, onRestoreProgress }: QuorumContext,
): Promise<Pick<QuorumRecord, 'clusterId'>> {
  const shares = ids.map(() => ({ done: 0, total: 0 }));
  const sum = (field: 'done' | 'total'): number => shares.reduce((all, share) => all + share[field], 0);
  const [summary = {}] = await Promise.all(
    ids.map((id, index) =>
      awaitJob(bus, id, {
        signal,
        onProgress: ({ phase, bytesDone, bytesTotal = 0 }) => {
          shares[index] = { done: bytesDone, total: bytesTotal };
          onRestoreProgress?.(phase, sum('done'), sum('total'));
        },
      }),
    ),
  );
  return { clusterId: readSummary('restore', summary).clusterId };
}

/** Writes one script for each host beside the record of the recovery, and returns the instructions for running them. */
async function writeHostScripts(
  record: QuorumRecord,
  { startDataDir }: SettledQuorumRequest,
  { stateDir }: Pick<QuorumContext, 'stateDir'>,
): Promise<LocalizedText> {
  const directory = scriptsDirectory(stateDir);
  await makeDirectories(directory, 0o700);
  const scripts = parseInitialCluster(record.initialCluster).map(async (member) => {
    const path = join(directory, `${fileName(member.name)}.sh`);
    const paths = {
      made: madeFor(record, member.name),
      startDataDir: startDataDir && pathForMember(startDataDir, member.name),
    };
    await writeFileAtomic(path, Buffer.from(hostScript({ member, ...paths }, record)));
    return path;
  });
  return nextSteps(await Promise.all(scripts));
}

/**
 * Waits until all members of the new cluster are running, compares them, and completes the recovery.
 * @throws EtcdOpsError ETCD_UNREACHABLE if members are not started in time, PROOF_FAILED if their data differs, DATA_DIR_IN_USE, CANCELLED.
 */
async function awaitNewCluster(
  record: QuorumRecord,
  { timeoutMs }: SettledQuorumRequest,
  { access, signal, stateDir, onProgress }: QuorumContext,
): Promise<NewClusterResult> {
  const withoutData = membersWithoutData(record);
  if (withoutData.length > 0) await onProgress({ kind: 'note', text: stepsWithoutData(withoutData) });
  const waiting = {
    en: 'waiting for all members to start, to compare their data; if this is interrupted, run the same command again',
    zh: '正在等待全部成员运行，以便比较数据；中断后请重复执行同一命令',
  };
  await onProgress({ kind: 'note', text: waiting });
  const { equal, members } = await compareNewMembers(newClusterOf(record), access, { signal, timeoutMs });
  await removeRecord(stateDir);
  const revision = members[0]?.hash?.revision;
  const text =
    equal.value === 'yes'
      ? {
          en: `all members are running and have the same data (HashKV at revision ${revision})`,
          zh: `全部成员已运行，数据一致（revision ${revision} 的 HashKV 相同）`,
        }
      : {
          en: `all members are running, but could not be compared (${equal.reason.en}); compare them later with: etcd-ops members --hash`,
          zh: `全部成员已运行，但无法比较（${equal.reason.zh}），请稍后执行：etcd-ops members --hash`,
        };
  await onProgress({ kind: 'done', text });
  return {
    token: record.token,
    hashes: equal.value === 'yes' ? 'equal' : 'unknown',
    revision,
    members: members.map(({ word, hash }) => ({ name: word, hash: hash?.hash.toString(16).padStart(8, '0') })),
  };
}
