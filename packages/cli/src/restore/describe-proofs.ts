import { chains, groupDoubts, type Inventory, type ProofRecord, type Proofs } from '@etcd-ops/core';
import { formatCount, formatDuration, formatTime, ownText } from '@etcd-ops/texts';

/** Describes the test restores (proofs) of a repository: `restorable to ..., proven ..., restore takes ...`, and why one has failed. */
export function proofLines(inventory: Inventory, proofs: Proofs): string[] {
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (timeline === undefined) return [];
  const to = Math.max(...chains(timeline).map((chain) => chain.to));
  const { proven, restoreMs } = proofs;
  const parts = [
    ownText({ en: `Restorable to revision ${formatCount(to)}`, zh: `可恢复到 revision ${formatCount(to)}` }),
    proven === undefined
      ? ownText({ en: 'never proven', zh: '从未验证' })
      : ownText({
          en: `proven to ${formatCount(proven.provenTo)} at ${formatTime(proven.record.provedAt)}`,
          zh: `${formatTime(proven.record.provedAt)} 已验证到 ${formatCount(proven.provenTo)}`,
        }),
    ...(restoreMs === undefined
      ? []
      : [ownText({ en: `a restore takes ${formatDuration(restoreMs)}`, zh: `恢复用时 ${formatDuration(restoreMs)}` })]),
  ];
  const isOlder = proven !== undefined && proven.record.timeline !== timeline.timeline;
  return [
    `${parts.join(ownText({ en: ', ', zh: '，' }))}${isOlder ? ownText({ en: ` (proven: timeline ${proven.record.timeline})`, zh: `（已验证的是时间线 ${proven.record.timeline}）` }) : ''}`,
    ...failedOf(proofs).map(({ proof, full, problem, provedAt }) => {
      return ownText({
        en: `PROOF FAILED at ${formatTime(provedAt)}: ${proof} of ${full}: ${problem ?? ''}`,
        zh: `验证失败（${formatTime(provedAt)}，${proof}）：${full}：${problem ?? ''}`,
      });
    }),
    ...groupDoubts(inventory.doubts ?? []).map(({ key, reason }) =>
      ownText({ en: `In doubt: ${key}: ${reason}`, zh: `存疑：${key}：${reason}` }),
    ),
  ];
}

/** Returns the fields for `-o json`. */
export function describeProofs(proofs: Proofs): unknown {
  const { proven, restoreMs } = proofs;
  return {
    proven: proven === undefined ? undefined : describeRecord({ ...proven.record, provenTo: proven.provenTo }),
    restoreMs,
    chains: proofs.chains.map(({ record }) => describeRecord(record)),
    failed: failedOf(proofs).map(describeRecord),
  };
}

/** Returns the failed proofs. `chains` test a full snapshot with its deltas, and `edges` compare neighbouring backups. */
function failedOf({ chains: records, edges }: Proofs): ProofRecord[] {
  return [...records, ...edges].map(({ record }) => record).filter(({ verdict }) => verdict === 'failed');
}

function describeRecord(record: ProofRecord): unknown {
  const { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, problem } = record;
  const { comparisons = [] } = record;
  const equal = comparisons.filter(({ outcome }) => outcome === 'equal').length;
  return { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, equal, problem };
}
