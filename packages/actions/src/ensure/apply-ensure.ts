import { statSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  countDoubts,
  distinctWarnings,
  warningsAtStage,
  EtcdOpsError,
  moveAside,
  Warning,
  type DataDirState,
  type MovedAside,
  raisedTerm,
  skimLog,
} from '@etcd-ops/core';
import { planDirectoryRestore } from '../recover/restore-directory.ts';
import { v2Warnings } from '../restore/applications/v2-warning.ts';
import { applyClusterRestore, type AppliedRestore } from '../restore/apply-restore.ts';
import { describeRestore, isNote } from '../restore/describe-restore.ts';
import { giveMembersTo, missingParents, type Owner } from '../restore/owner.ts';
import { planClusterRestore, type PlannedRestore } from '../restore/plan-restore.ts';
import type { EnsureResult } from './ensure-result.ts';
import { olderStateWarnings, wantedMoment } from './one-of-several.ts';
import { inventoryOf, type EnsureContext, type EnsureRestore, type EnsureStep } from './plan-ensure.ts';

/** The plan of `ensure`, together with the results of the restore, if there was one. */
export type Ensured = EnsureStep & { movedTo: string[]; report?: AppliedRestore } & Pick<PlannedRestore, 'freshness'>;

/**
 * Carries out the plan of `etcd-ops ensure`, which checks a member's data directory before etcd starts. If the plan requires a restore, the
 * member's data directory is restored. The existing data is first moved aside, and is moved back if the restore fails.
 * @throws EtcdOpsError of the restore.
 */
export async function applyEnsure(plan: EnsureStep, context: EnsureContext): Promise<Ensured> {
  if (plan.action !== 'restored') return { ...plan, movedTo: [] };
  const { dataDir, walDir } = plan.members.members[0]!;
  const owner = plan.owner ?? ownerOf(dataDir);
  // The restore will create these directories, so they must be given to the owner too.
  const parents = missingParents([dataDir, walDir ?? dataDir]);
  // Remove an empty `member` directory, which etcd leaves behind if it is stopped during its first start.
  if (plan.state.kind === 'missing') await rmdir(join(dataDir, 'member')).catch(() => undefined);
  // The suffix for the directories that are moved aside, such as `20260105T035804Z`.
  const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  // The raft term and the keys of the v2 API are only in the old raft log. Read them before it is moved.
  const oldLog = await skimLog(join(dataDir, 'member'), walDir, context.signal);
  const moved = plan.moveAside ? await moveBoth({ dataDir, walDir, stamp }) : [];
  try {
    const { report, freshness } = await restore(plan, oldLog.term, context);
    // `moved` has the data directory first, and then a separate WAL directory. Without a data directory, `skimLog` finds no v2 keys.
    report.warnings.push(...v2Warnings(oldLog.v2Keys, { dataDir: moved[0]?.to ?? dataDir, walDir: moved[1]?.to }));
    await giveMembersTo(owner, plan.members.members, parents);
    const planWarnings = plan.warnings.filter((warning) => warning instanceof Warning);
    const notes = plan.salvaged?.notes ?? [];
    const warnings = [
      ...notes,
      ...olderStateWarnings(report, plan.newest),
      ...warningsAtStage(distinctWarnings(planWarnings, report.warnings), 'restored'),
    ];
    return { ...plan, movedTo: moved.map(({ to }) => to), report, ...(freshness && { freshness }), warnings };
  } catch (error) {
    // The previous data is moved back even if it is damaged, so that a failed restore changes nothing.
    for (const one of moved.toReversed()) await one.undo();
    if (context.signal.aborted) throw new EtcdOpsError('CANCELLED', { message: 'Nothing was changed', cause: error });
    throw error;
  }
}

/** Restores the member, either from the backups or from the data that was recovered from the damaged directory (`salvaged`). */
async function restore(
  { request, members, backups, salvaged }: EnsureRestore,
  oldTerm: number | undefined,
  { signal, onProgress }: EnsureContext,
) {
  const { target, allowOlder, changes } = request;
  const wanted = { to: wantedMoment(request), target, allowOlder, ...changes };
  await using planned = await (salvaged?.state === undefined
    ? planClusterRestore(wanted, { backups, signal, onProgress })
    : planDirectoryRestore(salvaged.state, wanted, { inventory: inventoryOf(backups), signal, onProgress }));
  const destination = { dataDirs: members.members, initialCluster: members.initialCluster, token: members.token };
  // The term is raised only for a single member, because members that are restored separately would choose different terms.
  const raftTerm = destination.initialCluster.length === 1 ? raisedTerm(Date.now(), oldTerm) : undefined;
  const report = await applyClusterRestore(planned, { ...destination, raftTerm }, { signal, onProgress });
  return { report, freshness: planned.freshness };
}

/** Returns the owner of the replaced directory, so that the new one gets the same owner. Only root can change owners. */
function ownerOf(dataDir: string): Owner | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const facts =
    statSync(join(dataDir, 'member'), { throwIfNoEntry: false }) ?? statSync(dataDir, { throwIfNoEntry: false });
  return facts === undefined || facts.uid === 0 ? undefined : { uid: facts.uid, gid: facts.gid };
}

/** Converts the outcome of `ensure` to its JSON result. */
export function ensureResult(ensured: Ensured): EnsureResult {
  const { action, dataDir, state, movedTo, report, freshness, warnings } = ensured;
  const { reason, origin, salvaged, newest } = ensured.action === 'restored' ? ensured : {};
  const source = salvaged?.salvage.state?.source.kind;
  return {
    action,
    dataDir,
    found: describeState(state),
    reason: reason?.en,
    movedTo,
    restored: report && { ...describeRestore(report), origin, freshness },
    salvaged: salvaged && {
      isUsed: salvaged.state !== undefined,
      revision: salvaged.salvage.state?.info.revision,
      backupsRevision: newest?.revision,
      source: source === 'deltas' ? 'backup' : source,
      doubtfulRequests: countDoubts(salvaged.salvage.state?.doubts ?? {}),
      disagreement: salvaged.salvage.disagreement,
      missing: salvaged.salvage.missing,
    },
    warnings: warnings
      .filter((warning) => !(warning instanceof Warning && isNote(warning)))
      .map((warning) => (warning instanceof Warning ? warning.text : warning.en)),
  };
}

/** Converts the state of a data directory to JSON, with ids in hex as in all other output. */
function describeState(state: DataDirState): Record<string, unknown> {
  if (state.kind === 'broken') {
    return { kind: state.kind, reason: state.reason, clusterId: state.clusterId?.toString(16) };
  }
  if (state.kind !== 'healthy') return state;
  // `startRevision` is the revision that etcd reaches after it has replayed its WAL.
  const { startRevision: start, ...facts } = state.facts;
  return {
    kind: state.kind,
    ...facts,
    revision: start ?? facts.revision,
    databaseRevision: facts.revision,
    memberId: facts.memberId.toString(16),
    clusterId: facts.clusterId.toString(16),
    consistentIndex: Number(facts.consistentIndex),
  };
}

/** Moves a data directory aside, together with its WAL directory if that is separate. Either both are moved or neither. */
async function moveBoth(paths: { dataDir: string; walDir: string | undefined; stamp: string }): Promise<MovedAside[]> {
  const { dataDir, walDir, stamp } = paths;
  const moved: MovedAside[] = [];
  try {
    if (exists(dataDir)) moved.push(await moveAside(dataDir, { what: 'member', stamp }));
    if (walDir !== undefined && exists(walDir)) moved.push(await moveAside(walDir, { what: 'wal', stamp }));
    return moved;
  } catch (error) {
    for (const one of moved.toReversed()) await one.undo();
    throw new EtcdOpsError('DISK_FAILED', { message: `${dataDir} could not be moved aside`, cause: error });
  }
}

function exists(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}
