import { statSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type DataDirState,
  distinctWarnings,
  EtcdOpsError,
  type MovedAside,
  planRestore,
  type RestoreAroundReport,
} from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import { confirm } from '../output/confirm.ts';
import { withProgress } from '../output/progress-line.ts';
import {
  applyClusterRestore,
  type Decision,
  giveTo,
  missingParents,
  moveBoth,
  olderStateWarnings,
  originOf,
  type Owner,
  planClusterRestore,
  refuseAlone,
  refuseStranger,
  type RestoreBackups,
  wantedMoment,
  writersOf,
} from '@etcd-ops/actions';
import type { EnsureContext } from './ensure-options.ts';
import type { Ensured } from './report.ts';

/**
 * Restores the member into its data directory. Previous data is moved aside, and moved back if the restore fails.
 * @throws EtcdOpsError of the plan or the restore; MEMBER_ALONE, BACKUP_OF_OTHERS when a restore would be unsafe.
 */
export async function restoreMember(
  decision: Extract<Decision, { action: 'restore' }>,
  state: DataDirState,
  context: EnsureContext,
): Promise<Ensured> {
  const { options, members, signal } = context;
  const { dataDir, walDir } = members.members[0]!;
  const { reason } = decision;
  await refuseAlone(
    { reason, isMissing: state.kind === 'missing' },
    { options, members, newest: context.backup?.plan },
  );
  // Refuses to restore less than was captured unless the caller allows it. This check precedes every change, and applies to --check as
  // well.
  const plan = planRestore(context.inventory, wantedMoment(options), { allowOlder: options.allowOlder });
  const { warnings } = plan;
  const writers = await writersOf(context.store, context.inventory, signal);
  const origin = context.foreign === undefined ? originOf(plan, writers) : undefined;
  if (!options.allowOtherCluster && options.timeline === undefined) refuseStranger(plan, writers, members);
  if (options.check) {
    throw new EtcdOpsError('DATA_DIR_BROKEN', { message: `${dataDir} would be restored: ${reason}` });
  }
  const previousOwner = ownerOf(dataDir);
  const parents = missingParents([dataDir, walDir ?? dataDir]);
  // An etcd that was stopped during its first start leaves only this directory.
  if (state.kind === 'missing') await rmdir(join(dataDir, 'member')).catch(() => undefined);
  const moved: MovedAside[] = [];
  if (decision.moveAside) {
    await confirm({
      what: `${dataDir}: ${reason}. It is moved aside, and a backup restored.`,
      yes: options.yes,
    });
    const stamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
    moved.push(...(await moveBoth({ dataDir, walDir, stamp })));
  }
  try {
    const report = await restoreWanted(context);
    const owner = context.owner ?? previousOwner;
    if (owner !== undefined) {
      await giveTo(owner, dataDir, parents);
      if (walDir !== undefined) await giveTo(owner, walDir, parents);
    }
    const movedTo = moved.map(({ to }) => to);
    const older = olderStateWarnings(report, context.backup?.plan);
    const known = [...older, ...distinctWarnings(warnings, report.warnings)];
    const restored = { action: 'restored', dataDir, state, reason, movedTo, report, warnings: known } as const;
    return origin === undefined ? restored : { ...restored, origin };
  } catch (error) {
    // Moves the previous data back, however broken: a failed restore changes nothing.
    for (const one of moved.toReversed()) await one.undo();
    if (signal.aborted) throw new EtcdOpsError('CANCELLED', { message: 'Nothing was changed', cause: error });
    throw error;
  }
}

async function restoreWanted(context: EnsureContext): Promise<RestoreAroundReport> {
  const { options, members, store, inventory, foreign, signal, changes } = context;
  const { target, allowOlder, tempDir } = options;
  const backups: RestoreBackups =
    foreign === undefined
      ? { kind: 'repository', store, inventory, identities: await identitiesOf(options) }
      : { kind: 'foreign', store, repository: foreign, tempDir };
  const place = { dataDirs: members.members, initialCluster: members.initialCluster, token: members.token };
  return await withProgress(options.progress, async (onProgress) => {
    const wish = { to: wantedMoment(options), target, allowOlder, ...changes };
    await using planned = await planClusterRestore(wish, { backups, signal, onProgress });
    return await applyClusterRestore(planned, place, { signal, onProgress });
  });
}

/** Returns the owner of the replaced directory, so that the new one gets the same owner. Only root can change owners. */
function ownerOf(dataDir: string): Owner | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const facts =
    statSync(join(dataDir, 'member'), { throwIfNoEntry: false }) ?? statSync(dataDir, { throwIfNoEntry: false });
  return facts === undefined || facts.uid === 0 ? undefined : { uid: facts.uid, gid: facts.gid };
}
