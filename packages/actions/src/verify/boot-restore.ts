import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { EtcdOpsError, targetOfVersion, SCRATCH_MEMBER } from '@etcd-ops/core';
import type { Binary } from '@etcd-ops/local-servers';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import type { OnRestoreProgress } from '../restore/restore-request.ts';
import { runEngine } from '../restore/run-engine.ts';
import { nearestEtcd } from './installed-etcd.ts';
import { awaitRead } from './rehearse-recovery.ts';
import { reserveAddress, spawnScratchEtcd, type ScratchAddress } from './scratch-etcd.ts';

export interface BootOptions {
  /** The installed etcd binaries; there is at least one. The binary whose version is closest to the backup's etcd version is started. */
  etcds: readonly Binary[];
  /** A private directory for the data. The caller removes it. */
  directory: string;
  /** The TLS certificate of the temporary etcd. Its clients must present the same certificate. */
  tls: NonNullable<ScratchAddress['access']['tls']>;
  signal: AbortSignal;
  onProgress: OnRestoreProgress;
}

export interface BootedRestore extends AsyncDisposable {
  /** The port on 127.0.0.1 at which the etcd serves. */
  port: number;
  version: string;
}

/**
 * Restores the planned backups, and starts a temporary etcd for users to inspect. The restored leases do not expire, so no keys are deleted
 * and etcd stays at the restored revision.
 * @throws EtcdOpsError BINARY_MISSING if the temporary etcd does not serve requests; the errors of a restore.
 */
export async function bootRestore(planned: PlannedRestore, options: BootOptions): Promise<BootedRestore> {
  const { etcds, directory, tls, signal, onProgress } = options;
  const { path, version } = nearestEtcd(etcds, planned.plan.full.manifest.etcdVersion);
  const address = await reserveAddress(directory, { isOpen: false, tls });
  const dataDir = join(directory, 'restored');
  await runEngine(planned, {
    dataDirs: [{ member: SCRATCH_MEMBER, dataDir }],
    initialCluster: [{ name: SCRATCH_MEMBER, peerUrls: [address.peerUrl] }],
    token: `etcd-ops-${randomUUID()}`,
    target: targetOfVersion(version),
    leases: 'drop',
    quotaBackendBytes: Infinity,
    skipHashCheck: planned.wanted.skipHashCheck ?? false,
    isDurable: false,
    signal,
    onProgress,
  });
  onProgress('boot', 0, 0);
  const etcd = await spawnScratchEtcd(path, address, { dataDir, quotaBytes: -1 });
  try {
    const problem = await awaitRead(etcd, address.access, { revision: planned.plan.revision, signal });
    if (problem === undefined) {
      const port = Number(new URL(address.access.endpoints[0]!).port);
      return { port, version, [Symbol.asyncDispose]: () => etcd.kill() };
    }
    throw new EtcdOpsError('BINARY_MISSING', {
      message: { en: `etcd ${version} ${problem}`, zh: `etcd ${version} 无法提供该时间点的数据：${problem}` },
      remedy: {
        en: "Use --etcd-binary to select an etcd of the cluster's version.",
        zh: '请用 --etcd-binary 指定与集群版本相同的 etcd。',
      },
      facts: { path },
    });
  } catch (error) {
    await etcd.kill();
    throw error;
  }
}
