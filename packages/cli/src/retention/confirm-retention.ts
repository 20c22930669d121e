import type { ClusterSpec } from '@etcd-ops/bus';
import { readClusterRecord, standingRetentions, type ObjectStore } from '@etcd-ops/core';
import {
  endPendingRetentions,
  isSameRetention,
  parseRecordedSpec,
  retentionInForce,
  storesOf,
} from '@etcd-ops/service-kit';
import { inEachLanguage, ownText } from '@etcd-ops/texts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { summarizePolicy } from '@etcd-ops/texts/retention';
import type { GcOptions } from './gc-flags.ts';

const NONE_WAITS = { en: 'No retention change is waiting for confirmation.', zh: '没有等待确认的更短保留策略。' };
const WARNING_ENDED = {
  en: 'Confirmed. The retention change was already in effect, and the warning about it is cleared.',
  zh: '已确认。该改动已经生效，其警告已结束。',
};
const CONFIRMED = {
  en: 'Confirmed. The next garbage collection deletes the backups that the new policy does not keep.',
  zh: '已确认。下一次垃圾回收将删除新策略不保留的备份。',
};

/**
 * Runs `etcd-ops gc confirm`. It reads the retention rules from the cluster's record, because this machine may have other rules or none.
 */
export async function runGcConfirm(options: GcOptions): Promise<void> {
  const { clusterName: cluster, destination: onlyDestination } = options;
  const store = await openGivenStore(storeSpec(options));
  // Without --destination, the changes of all stores are confirmed. The primary store has no `destination`.
  const waiting = (await readPendingChanges(store, cluster)).filter(
    ({ destination }) => destination === (onlyDestination ?? destination),
  );
  const descriptions = waiting.map(({ destination, inForce, retention }) => {
    const [location, before, after] = [
      destination ?? store.description,
      summarizePolicy(inForce),
      summarizePolicy(retention),
    ];
    return {
      en: `${location} has kept ${before.en}.\nFrom now on it keeps only ${after.en}.`,
      zh: `${location} 此前保留：${before.zh}。\n今后只保留：${after.zh}。`,
    };
  });
  if (waiting.length > 0) {
    const what = inEachLanguage((language) => descriptions.map((change) => change[language]).join('\n'));
    await confirm({ what, yes: options.yes });
  }
  const confirmed = waiting.map(({ pending }) => pending);
  // Clearing a warning deletes nothing, so it needs no confirmation prompt.
  const allWarningsAtMs = onlyDestination === undefined ? Date.now() : undefined;
  const hadWarning = await endPendingRetentions(store, cluster, confirmed, { allWarningsAtMs });
  if (options.output === 'json') {
    return emitJson({ cluster, confirmed: waiting.map(({ destination, retention }) => ({ destination, retention })) });
  }
  const nothingWaitingText = hadWarning ? WARNING_ENDED : NONE_WAITS;
  // With --yes, no prompt has shown the changes, so they are printed now.
  emitText(
    [...(options.yes ? descriptions : []), waiting.length > 0 ? CONFIRMED : nothingWaitingText].map(ownText).join('\n'),
  );
}

/**
 * Confirms a pending change of the retention rules if `gc apply` has just applied the new rules. Without the confirmation, the daemon would
 * still follow the old rules, and would unmark the backups that `gc apply` has marked for deletion.
 */
export async function confirmApplied(
  store: ObjectStore,
  applied: ClusterSpec['retention'],
  options: GcOptions,
): Promise<void> {
  const { clusterName: cluster, destination } = options;
  const waiting = (await readPendingChanges(store, cluster)).find((one) => one.destination === destination);
  if (waiting === undefined || !isSameRetention(waiting.retention, applied)) return;
  await endPendingRetentions(await openGivenStore(storeSpec(options)), cluster, [waiting.pending]);
}

/** Returns each store that has a pending retention change, with its new rules (`retention`) and those that still apply (`inForce`). */
async function readPendingChanges(store: ObjectStore, cluster: string) {
  const record = await readClusterRecord(store, cluster);
  const spec = parseRecordedSpec(record?.spec);
  if (record === undefined || spec === undefined) return [];
  return storesOf(spec).flatMap((storeRules) => {
    const pending = standingRetentions(record).find(({ destination }) => destination === storeRules.destination);
    return pending === undefined ? [] : { ...storeRules, pending, inForce: retentionInForce(record, storeRules) };
  });
}
