import { join } from 'node:path';
import {
  distinctWarnings,
  warningsAtStage,
  outlastOutages,
  writeSnapshot,
  type RestoreAroundReport,
  type SafeBump,
  type WrittenSnapshot,
} from '@etcd-ops/core';
import { kubernetesWarnings } from './applications/kubernetes-warnings.ts';
import { planTerm, TERM_FALLS } from './applications/raft-term.ts';
import type { PlannedRestore } from './plan-restore.ts';
import type { RestoreContext } from './restore-request.ts';
import { giveMembersTo, missingParents, type Owner } from './owner.ts';
import { restoredToken } from './restored-token.ts';
import { withBumpFor } from './revision-bump.ts';
import { runEngine, type RunOptions } from './run-engine.ts';

/** The data directories to write, and the options that depend on their location. All directories are restored from the same backups. */
export type RestoreDestination = Pick<
  RunOptions,
  'dataDirs' | 'initialCluster' | 'token' | 'membership' | 'raftTerm' | 'receipt' | 'lastKeys' | 'sha256' | 'isDurable'
> & {
  /** The owner of the directories, and of the parents that are created for them. */
  owner?: Owner | undefined;
  /** Set if the directory only serves to write a snapshot file. */
  isForFile?: boolean | undefined;
};

/** The engine's report, and the calculation of the revision bump. */
export type AppliedRestore = RestoreAroundReport & { safeBump?: SafeBump | undefined };

type ApplyContext = Pick<RestoreContext, 'signal' | 'onProgress'>;

/** The placeholder member that is written into a snapshot file. Restoring the file always replaces the membership. */
const FILE_MEMBER = { name: 'default', peerUrls: ['http://localhost:2380'] };

/**
 * Writes the data directories of a planned restore. The directories are created completely or not at all. The report includes the warnings
 * of the plan. If the store is unreachable, the restore waits for it, and reports the wait as a progress phase.
 *
 * Several members get a token that is derived from the given one, unless the caller fixes their IDs with `membership`.
 * @throws EtcdOpsError as `restorePlanned`.
 */
export async function applyClusterRestore(
  given: PlannedRestore,
  { receipt, owner, isForFile = false, ...destination }: RestoreDestination,
  { signal, onProgress }: ApplyContext = {},
): Promise<AppliedRestore> {
  // The bump is computed again, because the old cluster may have accepted writes while the plan waited for a confirmation.
  const planned = withBumpFor(given, isForFile ? 'file' : destination);
  const { safeBump: _, ...changes } = planned.changes;
  const { target, skipHashCheck = false, maxFetchers, passwordHashes } = planned.wanted;
  const { initialCluster, lastKeys } = destination;
  const token =
    initialCluster.length > 1
      ? restoredToken(destination.token, planned, { isMirrorTarget: lastKeys !== undefined })
      : destination.token;
  const ofTerm = isForFile ? [TERM_FALLS] : [];
  const withPlanWarnings = <Report extends Pick<RestoreAroundReport, 'warnings'>>(report: Report): Report => ({
    ...report,
    ...(planned.safeBump && { safeBump: planned.safeBump }),
    warnings: warningsAtStage(distinctWarnings(planned.plan.warnings, report.warnings, ofTerm), 'restored'),
  });
  const parents = missingParents(destination.dataDirs.flatMap(({ dataDir, walDir = dataDir }) => [dataDir, walDir]));
  const report = await outlastOutages({ signal, onProgress }, () =>
    runEngine(planned, {
      ...changes,
      ...destination,
      token,
      raftTerm: planTerm(destination),
      bumpRevision: planned.bumped?.by,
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
): Promise<{ file: WrittenSnapshot; report: AppliedRestore }> {
  const { name } = FILE_MEMBER;
  return await writeSnapshot(path, {
    signal: context.signal,
    onProgress: (done) => context.onProgress?.('hash', done, 0),
    restore: async (dataDir) =>
      await applyClusterRestore(
        planned,
        { dataDirs: [{ member: name, dataDir }], initialCluster: [FILE_MEMBER], token: name, isForFile: true },
        context,
      ),
  });
}
