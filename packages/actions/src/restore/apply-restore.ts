import { join } from 'node:path';
import {
  distinctWarnings,
  warningsAtStage,
  outlastOutages,
  writeSnapshot,
  type RestoreAroundReport,
  type WrittenSnapshot,
} from '@etcd-ops/core';
import { kubernetesWarnings } from './applications/kubernetes-warnings.ts';
import { planTerm, TERM_FALLS } from './applications/raft-term.ts';
import { withWarnings, type PlannedRestore } from './plan-restore.ts';
import type { RestoreContext } from './restore-request.ts';
import { giveMembersTo, missingParents, type Owner } from './owner.ts';
import { runEngine, type RunOptions } from './run-engine.ts';

/** The data directories to write, and the options that depend on their location. All directories are restored from the same backups. */
export type RestoreDestination = Pick<
  RunOptions,
  'dataDirs' | 'initialCluster' | 'token' | 'membership' | 'raftTerm' | 'receipt' | 'lastKeys' | 'sha256' | 'isDurable'
> & {
  /** The owner of the directories, and of the parents that are created for them. */
  owner?: Owner | undefined;
};
type ApplyContext = Pick<RestoreContext, 'signal' | 'onProgress'>;

/** The placeholder member that is written into a snapshot file. Restoring the file always replaces the membership. */
const FILE_MEMBER = { name: 'default', peerUrls: ['http://localhost:2380'] };

/**
 * Writes the data directories of a planned restore. The directories are created completely or not at all. The report includes the warnings
 * of the plan. If the store is unreachable, the restore waits for it, and reports the wait as a progress phase.
 * @throws EtcdOpsError as `restorePlanned`.
 */
export async function applyClusterRestore(
  planned: PlannedRestore,
  { receipt, owner, ...destination }: RestoreDestination,
  { signal, onProgress }: ApplyContext = {},
): Promise<RestoreAroundReport> {
  const { safeBump: _, ...changes } = planned.changes;
  const { target, skipHashCheck = false, maxFetchers, passwordHashes } = planned.wanted;
  const { raftTerm, warnings: ofTerm } = planTerm(planned, destination);
  const withPlanWarnings = <Report extends Pick<RestoreAroundReport, 'warnings'>>(report: Report): Report => ({
    ...report,
    warnings: warningsAtStage(distinctWarnings(planned.plan.warnings, report.warnings, ofTerm), 'restored'),
  });
  const parents = missingParents(destination.dataDirs.flatMap(({ dataDir, walDir = dataDir }) => [dataDir, walDir]));
  const report = await outlastOutages({ signal, onProgress }, () =>
    runEngine(planned, {
      ...changes,
      ...destination,
      raftTerm,
      target,
      skipHashCheck,
      passwordHashes,
      ...(maxFetchers === undefined ? {} : { fetchersMax: maxFetchers }),
      receipt: receipt && { id: receipt.id, resultOf: (built) => receipt.resultOf(withPlanWarnings(built)) },
      signal,
      onProgress: (phase, done, total) => onProgress?.(phase, done, total),
    }),
  );
  const database = join(destination.dataDirs[0]!.dataDir, 'member', 'snap', 'db');
  await giveMembersTo(owner, report.members, parents);
  const ofKubernetes = await kubernetesWarnings(planned, { database, signal });
  return withPlanWarnings({ ...report, warnings: [...report.warnings, ...ofKubernetes] });
}

/** Writes a planned restore as a file like that of `etcdctl snapshot save`. */
export async function applyRestoreToFile(
  planned: PlannedRestore,
  path: string,
  context: ApplyContext = {},
): Promise<{ file: WrittenSnapshot; report: RestoreAroundReport }> {
  const { name } = FILE_MEMBER;
  return await writeSnapshot(path, {
    signal: context.signal,
    onProgress: (done) => context.onProgress?.('hash', done, 0),
    restore: async (dataDir) =>
      await applyClusterRestore(
        withWarnings(planned, [TERM_FALLS]),
        { dataDirs: [{ member: name, dataDir }], initialCluster: [FILE_MEMBER], token: name },
        context,
      ),
  });
}
