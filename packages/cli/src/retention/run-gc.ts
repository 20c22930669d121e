import {
  applyCollection,
  type Collection,
  type CollectionOptions,
  EtcdOpsError,
  orError,
  planCollection,
  removeObsoleteEvidence,
  retentionPolicyOf,
} from '@etcd-ops/core';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitText } from '../output/emit.ts';
import { chosenStoreSpec } from '../store/chosen-store.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { checkedRetention, chooseRetention } from './choose-retention.ts';
import { confirmApplied } from './confirm-retention.ts';
import { describeChosenPolicy, emitApplied, emitPlan, describeRemoval } from './report-gc.ts';
import { retentionZone } from './retention-zone.ts';
import type { GcOptions } from './gc-flags.ts';

/** The minimum age at which an incomplete backup is deleted, as in the daemon. A newer one may still be uploading. */
export const ORPHAN_GRACE_MS = 86_400_000;

/**
 * Shows which backups the retention policy would delete from a repository, or deletes them.
 * @throws EtcdOpsError NO_BACKUP if the repository has no full snapshot; CONFIG_INVALID if it has no policy and none is given; STORE_FAILED if the store refused a deletion, after all other
 * deletions are done; CANCELLED if the user declines.
 */
export async function runGc(options: GcOptions, action: 'plan' | 'apply'): Promise<void> {
  using cancel = cancelOnSignal();
  const location = await chosenStoreSpec(options);
  const store = await openGivenStore(location, options);
  const chosen = await chooseRetention({ store, location }, options);
  // Without a policy, the plan only shows whether there are any backups, which decides the error.
  const retention = chosen?.retention ?? checkedRetention({ garbageCollectionPolicy: 'KeepAlways' });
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
  if (chosen === undefined) throw unknownPolicy(collectionOptions);
  const context = { settings, origin: chosen, output: options.output };
  if (action === 'plan') return emitPlan(collection, context);
  // The policy is shown before the prompt, so that the user knows what is being confirmed.
  if (options.output !== 'json' && chosen.source !== 'given') emitText(describeChosenPolicy(context));
  const { mark, remove } = collection.stage;
  if (mark.length + remove.length > 0) {
    await confirm({ what: describeRemoval(collection, retention), yes: options.yes });
  }
  const report = await applyCollection(collection, collectionOptions);
  // Ignore a failure to record that the new retention rules are confirmed, because a store without free space rejects that write. `status`
  // then continues to show the retention change as pending.
  if (mark.length + remove.length > 0 && chosen.source === 'given') {
    await orError(() => confirmApplied(store, retention, options));
  }
  emitApplied(collection, report, context);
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

function unknownPolicy({ store, cluster }: CollectionOptions): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${store.description} has no readable record of its own retention policy for ${cluster}, so nothing is deleted`,
      zh: `${store.description} 中没有 ${cluster} 在该存储的保留策略的可读记录，因此不会删除任何内容`,
    },
    remedy: {
      en: 'Pass the retention rules, such as --keep-daily 30, or --garbage-collection-policy KeepAlways to keep all backups.',
      zh: '请给出保留规则，如 --keep-daily 30；若要保留全部备份，请给出 --garbage-collection-policy KeepAlways。',
    },
  });
}

function requireBackup({ inventory }: Collection, { store, cluster }: CollectionOptions): void {
  if (inventory.timelines.some(({ fulls }) => fulls.length > 0)) return;
  throw new EtcdOpsError('NO_BACKUP', {
    message: `${store.description} contains no full snapshot of the cluster ${cluster}, so nothing is removed`,
  });
}
