import { readAccessWithRecord } from '@etcd-ops/health/members';
import type { MemberRecoveryContext, QuorumContext } from '@etcd-ops/actions/recover';
import type { ClusterSpec } from '@etcd-ops/bus';
import { findStateDir } from '@etcd-ops/daemon';
import { workingFor } from '@etcd-ops/core';
import { clusterToChange } from '../first-backup/cluster-to-change.ts';
import { showEvent } from '../members/member-events.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { RecoverOptions } from './recover-flags.ts';

export interface Recovery {
  /** With --nats, the repository options come from the fleet. */
  options: RecoverOptions;
  cluster: ClusterSpec;
  context: MemberRecoveryContext & QuorumContext;
}

/**
 * The shared setup of `recover space`, `member` and `quorum`. It resolves the cluster's configuration, and calls `repair` with a context
 * that can connect to etcd, take a safety backup and open the existing backups.
 */
export async function runRecovery(given: RecoverOptions, repair: (recovery: Recovery) => Promise<void>): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using target = await clusterToChange(given);
  const { cluster, options } = target;
  const stateDir = options.stateDir ?? findStateDir(options);
  const context: Recovery['context'] = {
    access: await readAccessWithRecord(cluster, (location) => openGivenStore(location, options)),
    clusterName: options.clusterName,
    stateDir,
    tempDir: options.tempDir,
    isStoreAsOf: options.storeAsOf !== undefined,
    signal,
    onProgress: (event) => showEvent(event, options),
    async takeFull(wanted) {
      const { runBackup } = await import('../first-backup/run-backup.ts');
      const source = await target.forBackup({ isEmergency: true });
      return await workingFor('repair', () => runBackup(source, wanted, { ...options, stateDir }, signal));
    },
    async openBackups() {
      const { openBackups } = await import('../restore/restore-source.ts');
      return await openBackups({ ...options, layout: 'auto' }, signal);
    },
  };
  await repair({ options, cluster, context });
}
