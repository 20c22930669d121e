import {
  chains,
  groupDoubts,
  hasUnreadableProof,
  proofsOfFulls,
  shownProofs,
  type Inventory,
  type ProofRecord,
  type Proofs,
} from '@etcd-ops/core';
import {
  formatCount,
  formatDuration,
  formatTime,
  ownText,
  PROOF_WORDS,
  renderTable,
  type LocalizedText,
} from '@etcd-ops/texts';

/** Returns a line that says what can be restored and when the last test restore passed, and then a line for each failed verification. */
export function proofLines(inventory: Inventory, proofs: Proofs): string[] {
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (timeline === undefined) return [];
  const restorableTo = Math.max(...chains(timeline).map((chain) => chain.to));
  const { proven, restoreMs } = proofs;
  const notProvenText = hasUnreadableProof(proofs.listed)
    ? { en: 'test restore unknown (the record of its result cannot be read)', zh: '恢复测试结果未知（其记录无法读取）' }
    : { en: 'no successful test restore yet', zh: '尚无通过的恢复测试' };
  const parts = [
    ownText({
      en: `Restorable to revision ${formatCount(restorableTo)}`,
      zh: `可恢复到 revision ${formatCount(restorableTo)}`,
    }),
    proven === undefined
      ? ownText(notProvenText)
      : ownText({
          en: `test restore passed up to ${formatCount(proven.provenTo)} at ${formatTime(proven.record.provedAt)}`,
          zh: `${formatTime(proven.record.provedAt)} 恢复测试通过至 ${formatCount(proven.provenTo)}`,
        }),
    ...(restoreMs === undefined
      ? []
      : [ownText({ en: `a restore takes ${formatDuration(restoreMs)}`, zh: `恢复用时 ${formatDuration(restoreMs)}` })]),
  ];
  const isOfEarlierTimeline = proven !== undefined && proven.record.timeline !== timeline.timeline;
  const timelineNote = isOfEarlierTimeline
    ? ownText({
        en: ` (the test restore was of timeline ${proven.record.timeline}, an earlier history of the cluster)`,
        zh: `（恢复测试针对的是时间线 ${proven.record.timeline}）`,
      })
    : '';
  return [
    `${parts.join(ownText({ en: ', ', zh: '，' }))}${timelineNote}`,
    ...failedRecords(proofs).map(({ proof, full, problem, provedAt, damaged }) => {
      if (damaged !== undefined) {
        return ownText({
          en: `DAMAGE found at ${formatTime(provedAt)}: ${problem ?? damaged.key}`,
          zh: `发现损坏（${formatTime(provedAt)}）：${problem ?? damaged.key}`,
        });
      }
      return ownText({
        en: `VERIFICATION FAILED at ${formatTime(provedAt)}: ${PROOF_WORDS[proof].en} of ${full}: ${problem ?? ''}`,
        zh: `验证失败（${formatTime(provedAt)}，${PROOF_WORDS[proof].zh}）：${full}：${problem ?? ''}`,
      });
    }),
    ...groupDoubts(inventory.doubts ?? []).map(({ key, reason }) =>
      ownText({ en: `Failed verification: ${key}: ${reason}`, zh: `未通过验证：${key}：${reason}` }),
    ),
  ];
}

/**
 * Renders a table of the most recent verification results in chronological order. The two rightmost columns are empty for a result whose
 * record was not read from the store.
 */
export function proofTable(proofs: Proofs, shownMax: number, terminalWidth?: number): string[] {
  const listed = shownProofs(proofs.listed);
  if (listed.length === 0) return [];
  const rows = listed
    // The newest result comes first here, so the rows are reversed below.
    .slice(0, shownMax)
    .map(({ provedAtMs, timeline, revision, proof, verdict, record }) => [
      formatTime(new Date(provedAtMs).toISOString()),
      `${formatCount(revision)}@${timeline}`,
      ownText(PROOF_WORDS[proof]),
      ownText(PROOF_WORDS[verdict]),
      verdict === 'ok' && record?.provenTo !== undefined ? formatCount(record.provenTo) : '',
      record?.restoreMs === undefined ? '' : formatDuration(record.restoreMs),
    ]);
  const headings = [
    { en: 'time', zh: '验证时间' },
    { en: 'full snapshot', zh: '全量备份' },
    { en: 'kind', zh: '方式' },
    { en: 'result', zh: '结果' },
    { en: 'verified to', zh: '验证至' },
    { en: 'restore took', zh: '恢复用时' },
  ];
  const title = tableTitle({ en: 'Verification results', zh: '验证记录' }, rows.length, listed.length);
  return [title, renderTable(headings.map(ownText), rows.toReversed(), terminalWidth), ''];
}

export function tableTitle({ en, zh }: LocalizedText, shown: number, all: number): string {
  if (shown === all) return ownText({ en, zh });
  return ownText({
    en: `${en} (the newest ${shown} of ${all}; --all shows all)`,
    zh: `${zh}（共 ${all} 个，显示最新的 ${shown} 个；--all 显示全部）`,
  });
}

export function describeProofs(proofs: Proofs, { timelines }: Inventory): unknown {
  const proofsOf = proofsOfFulls(proofs.listed);
  const fullKeyByProofKey = new Map(
    timelines.flatMap(({ fulls }) => fulls).flatMap((full) => proofsOf(full).map(({ key }) => [key, full.key])),
  );
  const { proven, restoreMs } = proofs;
  return {
    proven: proven === undefined ? undefined : describeRecord({ ...proven.record, provenTo: proven.provenTo }),
    restoreMs,
    chains: proofs.chains.map(({ record }) => describeRecord(record)),
    failed: failedRecords(proofs).map(describeRecord),
    all: (proofs.listed ?? []).map(({ key, proof, verdict, timeline, provedAtMs, record }) => ({
      key,
      proof,
      verdict,
      timeline,
      full: fullKeyByProofKey.get(key),
      provedAt: new Date(provedAtMs).toISOString(),
      ...(record && describeRecord(record)),
    })),
  };
}

function failedRecords({ chains: chainProofs, edges }: Proofs): ProofRecord[] {
  return [...chainProofs, ...edges].map(({ record }) => record).filter(({ verdict }) => verdict === 'failed');
}

function describeRecord(record: ProofRecord): object {
  const { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, problem } = record;
  const { comparisons = [] } = record;
  const equal = comparisons.filter(({ outcome }) => outcome === 'equal').length;
  return { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, equal, problem };
}
