import type { ClusterSpec } from '@etcd-ops/bus';
import { readRecipients, type Packing } from '@etcd-ops/core';

/**
 * Returns compression and encryption of a cluster's snapshots. A recipients file is read each time, so that a key rotation needs no
 * restart.
 * @throws EtcdOpsError CONFIG_INVALID when encryption is configured without a valid recipient: nothing is stored unencrypted then.
 */
export async function packingOf({ snapshots, encryption }: ClusterSpec): Promise<Packing> {
  const { codec, compressionLevel } = snapshots;
  const recipients = encryption === undefined ? undefined : await readRecipients(encryption);
  return { codec, compressionLevel, recipients };
}
