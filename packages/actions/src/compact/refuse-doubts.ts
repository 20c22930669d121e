import { EtcdOpsError, type Inventory, type RestorePlan } from '@etcd-ops/core';

/**
 * Refuses to build a compacted full snapshot from a backup object that has failed verification. `doubts` lists such objects by key. The new
 * snapshot would hold the same suspect data under a new key, and so would look sound.
 * @throws EtcdOpsError PROOF_FAILED naming the first object in doubt.
 */
export function refuseDoubts(
  { cluster, full, deltas }: Pick<RestorePlan, 'cluster' | 'full' | 'deltas'>,
  { doubts = [] }: Pick<Inventory, 'doubts'>,
): void {
  const used = new Set([full.key, ...deltas.map(({ key }) => key)]);
  const hit = doubts.find(({ key }) => used.has(key));
  if (hit === undefined) return;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `The newest backup of ${cluster} needs ${hit.key}, which is in doubt: ${hit.reason}. A full snapshot made from it would hide the problem`,
      zh: `${cluster} 的最新备份需要 ${hit.key}，而它已存疑；由它生成的全量备份会掩盖问题`,
    },
    remedy: {
      en: 'Take a full of the running cluster (`etcd-ops snapshot --once --like-daemon`); see "A proof failed" in docs/operations/retention.md.',
      zh: '请对运行中的集群做一次全量备份（`etcd-ops snapshot --once --like-daemon`）；参见 docs/zh/operations/retention.md。',
    },
  });
}
