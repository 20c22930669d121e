import { EtcdOpsError, unusableObjects, type Inventory, type RestorePlan } from '@etcd-ops/core';

/**
 * Refuses to build a compacted full snapshot from a backup file that has failed verification. The new snapshot would hold the same suspect
 * data, but would look intact, because the failure is recorded only for the original file.
 * @throws EtcdOpsError PROOF_FAILED, naming the first file that failed verification.
 */
export function refuseDoubts(
  { cluster, full, deltas }: Pick<RestorePlan, 'cluster' | 'full' | 'deltas'>,
  inventory: Pick<Inventory, 'doubts'>,
): void {
  const unusable = unusableObjects(inventory);
  const hit = [full, ...deltas].find(({ key }) => unusable.has(key));
  if (hit === undefined) return;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `The newest backup of ${cluster} needs ${hit.key}, which failed verification: ${unusable.get(hit.key)}. A full snapshot built from that file would hide the problem, so none was made`,
      zh: `${cluster} 的最新备份需要 ${hit.key}，而它未通过验证；由它生成的全量备份会掩盖问题`,
    },
    remedy: (say) => ({
      en: `Take a full snapshot of the running cluster (${say.command('snapshot', '--once', '--like-daemon')}); see docs/operations/proofs.md#a-proof-failed.`,
      zh: `请对运行中的集群做一次全量备份（${say.command('snapshot', '--once', '--like-daemon')}）；参见 docs/zh/operations/proofs.md。`,
    }),
  });
}
