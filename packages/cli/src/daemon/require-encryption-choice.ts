import { inheritsEncryption, type ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, orError, responseTimeout } from '@etcd-ops/core';
import { findEncryption } from '@etcd-ops/service-kit';
import { openGivenStore } from '../store/open-given-store.ts';

const TIMEOUT_MS = 10_000;

/**
 * Applies --encrypt and --require-encryption-choice at startup, so that the daemon fails visibly. If the store cannot be read now, the
 * daemon starts, and the uploader applies the same rules before each upload.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export async function requireEncryptionChoice(cluster: ClusterSpec): Promise<void> {
  if (!inheritsEncryption(cluster) || (cluster.encrypt ?? cluster.requireEncryptionChoice) !== true) return;
  const failure = await orError(async () => {
    await using store = await openGivenStore(cluster.store);
    await findEncryption(store, cluster, { signal: responseTimeout(TIMEOUT_MS) });
  });
  if (isEtcdOpsError(failure, 'CONFIG_INVALID')) throw failure;
}
