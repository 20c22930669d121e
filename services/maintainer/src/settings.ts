import { DEFRAG_GAIN_MIN } from '@etcd-ops/bus';
import { concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

/** Settings of this process; those of one cluster are in its spec. */
export const maintainerSettings = z.object({
  maintainerConcurrency: concurrencySetting(64).describe(
    'Clusters defragmented at the same time, each one member after the other; default: one, and up to 4 if each takes over 30 s.',
  ),
  maintainerWitnessConcurrency: concurrencySetting(1_024).describe(
    'Clusters asked for witnesses at the same time, which mostly wait for compactions; default: up to 80.',
  ),
  maintainerReclaimPercentMin: integerSetting({ min: 0, max: 100, default: DEFRAG_GAIN_MIN.percent }).describe(
    'A member is defragmented only if at least this share of its file would be freed.',
  ),
  maintainerLagEntriesMax: integerSetting({ min: 0, max: 1_000_000, default: 1_000 }).describe(
    'Raft entries that a healthy member may be behind the leader.',
  ),
  maintainerRecoveryTimeoutMs: integerSetting({ min: 1_000, max: 3_600_000, default: 60_000 }).describe(
    'How long the cluster may take to recover after each step.',
  ),
});

export type MaintainerSettings = z.output<typeof maintainerSettings>;
