import { EtcdOpsError } from '@etcd-ops/core';
import { finishStateMove, stateDirectory, takeFullHere } from '@etcd-ops/daemon';
import { createLogger } from '@etcd-ops/service-kit';
import { emitFull } from '../daemon/emit-full.ts';
import type { SnapshotOptions } from '../daemon/run-snapshot.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { clusterToChange } from './cluster-to-change.ts';

/**
 * `snapshot --once --like-daemon`: adds a full to existing backups from any host, as a repair does before it changes the cluster.
 * @throws EtcdOpsError NO_BACKUP without recorded settings, because the defaults would store the keys unencrypted; as `runOnce`.
 */
export async function runExtraFull(given: SnapshotOptions & EtcdOptions): Promise<void> {
  using cancel = cancelOnSignal();
  await using target = await clusterToChange(given);
  const { cluster, options, isConfigured } = target;
  if (!isConfigured) {
    throw new EtcdOpsError('NO_BACKUP', {
      message: { en: `No settings of ${cluster.name} are recorded there`, zh: `该处没有记录 ${cluster.name} 的设置` },
      remedy: {
        en: "Check --bucket and --cluster-name, or give the daemon's flags instead of --like-daemon.",
        zh: '请检查 --bucket 与 --cluster-name，或去掉 --like-daemon 并给出守护进程的参数。',
      },
    });
  }
  const { output = 'table' } = options;
  const stateDir = await finishStateMove(options.stateDir ?? stateDirectory(options), cluster.store);
  const progress = new ProgressLine(process.stderr, options.progress ?? 'auto');
  const logger = createLogger({ level: options.logLevel ?? 'silent', name: 'etcd-ops', stream: process.stderr });
  const full = await takeFullHere({
    cluster: await target.forBackup(),
    stateDir,
    nats: undefined,
    logger,
    progress,
    signal: cancel.signal,
  });
  emitFull(cluster, full, { output, progress });
}
