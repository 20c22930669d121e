import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import {
  applyCollection,
  type Collection,
  type CollectionOptions,
  EtcdOpsError,
  issueTexts,
  joinTexts,
  orError,
  planCollection,
  removeObsoleteEvidence,
  retentionPolicyOf,
} from '@etcd-ops/core';
import { retentionSpec, type RetentionFlagOptions, retentionFlags } from '../options/retention-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { openChosenStore } from '../store/chosen-store.ts';
import { confirmApplied } from './confirm-retention.ts';
import { emitApplied, emitPlan, describeRemoval } from './report-gc.ts';
import { retentionZone } from './retention-zone.ts';
import type { GcOptions } from './gc-flags.ts';
import { flagOfField } from '../options/spec-fields.ts';

/** The minimum age at which an incomplete backup is deleted, as in the daemon. A newer one may still be uploading. */
export const ORPHAN_GRACE_MS = 86_400_000;

/**
 * Shows which backups the retention flags would delete from a repository, or deletes them.
 * @throws EtcdOpsError NO_BACKUP if the repository has no full snapshot; STORE_FAILED if the store refused a deletion, after all other
 * deletions are done; CANCELLED if the user declines.
 */
export async function runGc(options: GcOptions, action: 'plan' | 'apply'): Promise<void> {
  using cancel = cancelOnSignal();
  const retention = checkedRetention(options);
  const store = await openChosenStore(options);
  const timeZone = await retentionZone(store, options);
  const settings = { ...retention, timeZone };
  const collectionOptions: CollectionOptions = {
    store,
    cluster: options.clusterName,
    policy: retentionPolicyOf(settings),
    orphanGraceMs: ORPHAN_GRACE_MS,
    graceMs: retention.graceMs,
    acceptsLosses: options.acceptLosses,
    now: Date.now,
    signal: cancel.signal,
  };
  const collection = await planCollection(collectionOptions);
  requireBackup(collection, collectionOptions);
  if (action === 'plan') return emitPlan(collection, { settings, output: options.output });
  const { mark, remove } = collection.stage;
  if (mark.length + remove.length > 0) {
    await confirm({ what: describeRemoval(collection, retention), yes: options.yes });
  }
  const report = await applyCollection(collection, collectionOptions);
  // Ignore a failure to record that the new retention rules are confirmed, because a store without free space rejects that write. `status`
  // then continues to show the retention change as pending.
  if (mark.length + remove.length > 0) await orError(() => confirmApplied(store, retention, options));
  emitApplied(collection, report, { settings, output: options.output });
  const refusals = [...report.refused, ...report.recordsRefused];
  // Also delete the records that describe the deleted backups, as the daemon does. Some of these records list the names of deleted etcd
  // keys.
  await removeObsoleteEvidence(store, collection.inventory, { signal: cancel.signal }).catch((error: unknown) => {
    // A refused deletion is the more useful error, and is thrown below.
    if (refusals.length === 0) throw error;
  });
  const [firstRefusal] = refusals;
  if (firstRefusal !== undefined) {
    // `untried` counts the deletions that were skipped after several refusals. The first refusal is named, and so not counted.
    const moreCount = refusals.length + report.untried - 1;
    throw new EtcdOpsError('STORE_FAILED', {
      message: {
        en: `The store refused to delete ${firstRefusal.key}${moreCount === 0 ? '' : ` and ${moreCount} more`}: ${firstRefusal.problem}`,
        zh: `存储拒绝删除 ${firstRefusal.key}${moreCount === 0 ? '' : ` 及另外 ${moreCount} 个对象`}`,
      },
      remedy: {
        en: 'All other deletions succeeded. Grant the credentials permission to delete, or wait until the object lock expires. Later runs retry the deletion.',
        zh: '其余均已完成。请授予凭证删除权限，或等待锁定到期；之后的运行会再次尝试。',
      },
    });
  }
}

/** Validates the retention flags, and returns them as the `retention` of a cluster spec. */
export function checkedRetention(options: RetentionFlagOptions): ClusterSpec['retention'] {
  const parsed = clusterSpecSchema.shape.retention.safeParse(retentionSpec(options));
  if (parsed.success) return parsed.data;
  const issues = issueTexts(parsed.error.issues, (path) =>
    flagOfField(retentionFlags, ['retention', ...path].join('.')),
  );
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The retention policy is invalid: ${joinTexts(issues).en}`,
      zh: `保留策略无法使用：${joinTexts(issues).zh}`,
    },
  });
}

function requireBackup({ inventory }: Collection, { store, cluster }: CollectionOptions): void {
  if (inventory.timelines.some(({ fulls }) => fulls.length > 0)) return;
  throw new EtcdOpsError('NO_BACKUP', {
    message: `${store.description} contains no full snapshot of the cluster ${cluster}, so nothing is removed`,
  });
}
