import type { ClusterSpec } from '@etcd-ops/bus';
import { readRecipients, type ObjectStore, type Packing } from '@etcd-ops/core';
import { findEncryption, type EncryptionOptions } from './repository-encryption.ts';

/**
 * Returns the compression and encryption for what is written to a cluster's repository in `store`. A recipients file and inherited keys are
 * read each time, so that a key rotation needs no restart.
 * @throws EtcdOpsError CONFIG_INVALID without a valid recipient, and as `findEncryption`. Nothing is then uploaded unencrypted.
 */
export async function packingOf(store: ObjectStore, spec: ClusterSpec, options?: EncryptionOptions): Promise<Packing> {
  const { codec, compressionLevel } = spec.snapshots;
  const encryption = await findEncryption(store, spec, options);
  return { codec, compressionLevel, recipients: encryption && (await readRecipients(encryption)) };
}
