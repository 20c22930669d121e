import { sendWarnings } from '@etcd-ops/core';
import { restoreCommandWords } from '@etcd-ops/texts';
import type { SnapshotSource, SnapshotWriter, StateId } from '../browse/sources/cluster-source.ts';
import { applyRestoreToFile } from './apply-restore.ts';
import { planClusterRestore, type PlannedRestore } from './plan-restore.ts';
import { forecastRestore } from './forecast-restore.ts';
import { withBumpFor } from './revision-bump.ts';

/** Writes the snapshot files that users download from the console. They are the files that `etcd-ops restore --to-file` would write. */
export const snapshotDownloads: SnapshotWriter = {
  async plan(state, safeBump, source) {
    const { name, flags, restoreMs } = source;
    await using planned = await planState(state, safeBump, source);
    const { plan, bumped, database } = await forecastRestore(withBumpFor(planned, 'file'));
    return {
      deltas: plan.deltas.length,
      bytesToFetch: plan.bytesToFetch,
      databaseBytes: plan.expectedDbBytes,
      quotaBytes: database?.quotaBytes,
      ...(restoreMs === undefined ? {} : { estimatedSeconds: Math.ceil(restoreMs / 1_000) }),
      ...(bumped === undefined ? {} : { continuesAt: bumped.revision }),
      ...sendWarnings(plan.warnings),
      command: restoreCommandWords(flags, { ...state, bump: safeBump, toFile: `${name}-${state.revision}.db` }),
      commandStart: restoreCommandWords(flags, { ...state, bump: safeBump }),
    };
  },

  async write(path, state, options) {
    await using planned = await planState(state, options.safeBump, options);
    const { file } = await applyRestoreToFile(planned, path, options);
    return { bytes: file.bytes };
  },
};

async function planState(
  { revision, timeline }: StateId,
  safeBump: boolean,
  { store, inventory, identities }: SnapshotSource,
): Promise<PlannedRestore> {
  const backups = { kind: 'repository', store, inventory, identities } as const;
  return await planClusterRestore({ to: { kind: 'revision', revision, timeline }, bump: safeBump }, { backups });
}
