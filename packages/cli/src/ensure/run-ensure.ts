import { applyEnsure, planEnsure, type EnsureContext } from '@etcd-ops/actions/ensure';
import { EtcdOpsError, Warning } from '@etcd-ops/core';
import type { IdleFlags } from '../options/command-uses.ts';
import { noteIdleFlags } from '../options/idle-flags.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { withProgress } from '../output/progress-line.ts';
import { openStoredBackups, withLocalBacklog } from '../restore/restore-source.ts';
import { wantedChangesOf } from '../restore/state-changes.ts';
import { emitEnsured } from './report.ts';
import type { EnsureOptions } from './ensure-flags.ts';

/** The flags that apply only to a restore, such as --time. If no restore is needed, a notice says that they had no effect. */
const RESTORE_FLAGS: IdleFlags = {
  sections: ['point', 'change'],
  options: ['owner'],
  because: {
    en: 'this directory needs no restore. To replace intact data with an earlier state, use `etcd-ops restore --replace`',
    zh: '该目录无需恢复。要用较早的状态替换完好的数据，请使用 `etcd-ops restore --replace`',
  },
};

/**
 * Prepares a data directory before etcd starts. An intact directory is left unchanged, a missing or broken directory is restored, and a
 * directory of another cluster is refused.
 */
export async function runEnsure(options: EnsureOptions): Promise<void> {
  const changes = wantedChangesOf(options);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const { identityFile: _, identityCommand: __, ...withoutKeys } = options;
  const context: EnsureContext = {
    clusterName: options.clusterName,
    openBackups: () => openStoredBackups(withoutKeys, signal),
    withLocalBacklog: (backups, { to, isShared }) =>
      withLocalBacklog(backups, options, { to, uploads: isShared && !options.check, signal }),
    identities: () => identitiesOf(options),
    tempDir: options.tempDir,
    signal,
  };
  await using plan = await planEnsure({ ...options, changes }, context);
  if (plan.action === 'restored') {
    const { dataDir, moveAside } = plan;
    const facts = [plan.reason, ...(plan.salvaged?.notes ?? [])];
    const [en, zh] = [facts.map((one) => one.en).join('; '), facts.map((one) => one.zh).join('；')];
    if (options.check) {
      throw new EtcdOpsError('DATA_DIR_BROKEN', {
        message: { en: `${dataDir} would be restored: ${en}`, zh: `将会恢复 ${dataDir}：${zh}` },
      });
    }
    const what = {
      en: `${dataDir}: ${en}. The directory will be moved aside and restored from the backups.`,
      zh: `${dataDir}：${zh}。将把它移开并恢复。`,
    };
    if (moveAside && !options.yes) sayWarnings(plan.warnings.filter((warning) => warning instanceof Warning));
    if (moveAside) await confirm({ what, yes: options.yes });
  } else {
    noteIdleFlags(options, RESTORE_FLAGS);
  }
  const ensured = await withProgress(options.progress, (onProgress) => applyEnsure(plan, { ...context, onProgress }));
  emitEnsured(ensured, options.output);
}
