import { DEFRAG_GAIN_MIN } from '@etcd-ops/bus';
import { concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

/** The settings of the maintainer process. The settings for a single cluster are in that cluster's spec. */
export const maintainerSettings = z.object({
  maintainerConcurrency: concurrencySetting(64).describe(
    'How many clusters are defragmented at the same time. The members of a cluster are always defragmented one at a time. Default: 1, or up to 4 if each cluster takes more than 30 s.',
  ),
  maintainerWitnessConcurrency: concurrencySetting(1_024).describe(
    'How many clusters are asked for a hash of their data (HashKV) at the same time. The hashes are used to verify backups. These requests spend most of their time waiting for etcd to compact, so many can run at once. Default: up to 80.',
  ),
  maintainerReclaimPercentMin: integerSetting({ min: 0, max: 100, default: DEFRAG_GAIN_MIN.percent }).describe(
    'A member is defragmented only if at least this fraction of its database file would be freed.',
  ),
  maintainerLagEntriesMax: integerSetting({ min: 0, max: 1_000_000, default: 1_000 }).describe(
    'How many raft entries a member may lag behind the leader and still count as healthy.',
  ),
  maintainerRecoveryTimeoutMs: integerSetting({ min: 1_000, max: 3_600_000, default: 60_000 }).describe(
    'How long the cluster may take to become healthy again after each step of a defragmentation.',
  ),
});

export type MaintainerSettings = z.output<typeof maintainerSettings>;
