import { findEtcds, rehearseRecovery, WAYS_TO_ETCD } from '@etcd-ops/actions/verify';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, type ObjectStore, type Rehearsal } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import type { ProgressLine } from '../output/progress-line.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { VerifyOptions } from './verify-flags.ts';

export type BootOptions = IdentityOptions & Pick<VerifyOptions, 'clusterName' | 'etcdBinary' | 'then'>;

/**
 * Prepares `verify --boot`, which starts an etcd on the restored data. This runs before any backup is read. The output of `--then` goes to
 * standard error, which leaves standard output to the report.
 * @throws EtcdOpsError BINARY_MISSING
 */
export async function openRehearsal(
  options: BootOptions,
  store: ObjectStore,
  line: ProgressLine,
  opened: DisposableStack,
): Promise<Rehearsal> {
  const stored = await readStoredSpec(store, options.clusterName);
  const etcds = await findEtcds(options.etcdBinary, { endpoints: stored?.spec?.endpoints ?? [], opened });
  if (etcds.length === 0) {
    throw new EtcdOpsError('BINARY_MISSING', {
      message: {
        en: '--boot needs to start etcd, but found no etcd binary in PATH or in a container',
        zh: '--boot 需要启动 etcd，但在 PATH 和容器中都没有找到',
      },
      remedy: WAYS_TO_ETCD,
    });
  }
  const onOutput = (chunk: Buffer): void => {
    line.clear();
    process.stderr.write(chunk);
  };
  return rehearseRecovery({
    etcds,
    isRequired: true,
    // Treat the restored data as secret whenever the user provides a private key. The cluster's record in the store may say that the data
    // is unprotected, but that record could be forged.
    isOpen:
      (options.identityFile ?? options.identityCommand) === undefined &&
      stored?.spec !== undefined &&
      isUnprotected(stored.spec),
    check: options.then === undefined ? undefined : { command: options.then, onOutput },
  });
}

/** Returns whether the cluster uses no TLS, password or backup encryption. Only then may the temporary etcd serve the data unprotected. */
function isUnprotected({ endpoints, tls, auth, maintenanceAuth, encryption }: ClusterSpec): boolean {
  const hasSecrets = [tls, auth, maintenanceAuth, encryption].some((setting) => setting !== undefined);
  return !hasSecrets && !endpoints.some((endpoint) => endpoint.startsWith('https:'));
}
