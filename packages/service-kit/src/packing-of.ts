import type { ClusterSpec } from '@etcd-ops/bus';
import { readRecipients, type Packing } from '@etcd-ops/core';

/**
 * Returns the compression and encryption settings for a cluster's snapshots. A recipients file is read each time, so that a key rotation
 * needs no restart.
 * @throws EtcdOpsError CONFIG_INVALID when encryption is configured without a valid recipient, so that nothing is uploaded unencrypted.
 */
export async function packingOf({ snapshots, encryption }: ClusterSpec): Promise<Packing> {
  const { codec, compressionLevel } = snapshots;
  const recipients = encryption === undefined ? undefined : await readRecipients(encryption);
  return { codec, compressionLevel, recipients };
}
