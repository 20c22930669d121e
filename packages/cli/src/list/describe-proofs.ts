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

/** Describes the test restores (proofs) of a repository: `restorable to ..., proven ..., restore takes ...`, and why one has failed. */
export function proofLines(inventory: Inventory, proofs: Proofs): string[] {
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (timeline === undefined) return [];
  const to = Math.max(...chains(timeline).map((chain) => chain.to));
  const { proven, restoreMs } = proofs;
  const unproven = hasUnreadableProof(proofs.listed)
    ? { en: 'proof unknown (its record cannot be read)', zh: '验证结果未知（其记录无法读取）' }
    : { en: 'never proven', zh: '从未验证' };
  const parts = [
    ownText({ en: `Restorable to revision ${formatCount(to)}`, zh: `可恢复到 revision ${formatCount(to)}` }),
    proven === undefined
      ? ownText(unproven)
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
    ...failedOf(proofs).map(({ proof, full, problem, provedAt, damaged }) => {
      if (damaged !== undefined) {
        return ownText({
          en: `DAMAGE found at ${formatTime(provedAt)}: ${problem ?? damaged.key}`,
          zh: `发现损坏（${formatTime(provedAt)}）：${problem ?? damaged.key}`,
        });
      }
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

/** Renders the newest proofs, oldest first like the fulls. Only a record that was read has the last two columns. */
export function proofTable(proofs: Proofs, shownMax: number, terminalWidth?: number): string[] {
  const listed = shownProofs(proofs.listed);
  if (listed.length === 0) return [];
  const rows = listed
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
    { en: 'made', zh: '验证时间' },
    { en: 'full', zh: '全量备份' },
    { en: 'kind', zh: '方式' },
    { en: 'result', zh: '结果' },
    { en: 'confirmed to', zh: '确认至' },
    { en: 'restore', zh: '恢复用时' },
  ];
  const title = tableTitle({ en: 'Proofs', zh: '验证记录' }, rows.length, listed.length);
  return [title, renderTable(headings.map(ownText), rows.toReversed(), terminalWidth), ''];
}

export function tableTitle({ en, zh }: LocalizedText, shown: number, all: number): string {
  if (shown === all) return ownText({ en, zh });
  return ownText({
    en: `${en} (the newest ${shown} of ${all}; --all shows each)`,
    zh: `${zh}（共 ${all} 个，显示最新的 ${shown} 个；--all 显示全部）`,
  });
}

/** Returns the fields for `-o json`. */
export function describeProofs(proofs: Proofs, { timelines }: Inventory): unknown {
  const proofsOf = proofsOfFulls(proofs.listed);
  const fullOf = new Map(
    timelines.flatMap(({ fulls }) => fulls).flatMap((full) => proofsOf(full).map(({ key }) => [key, full.key])),
  );
  const { proven, restoreMs } = proofs;
  return {
    proven: proven === undefined ? undefined : describeRecord({ ...proven.record, provenTo: proven.provenTo }),
    restoreMs,
    chains: proofs.chains.map(({ record }) => describeRecord(record)),
    failed: failedOf(proofs).map(describeRecord),
    all: (proofs.listed ?? []).map(({ key, proof, verdict, timeline, provedAtMs, record }) => ({
      key,
      proof,
      verdict,
      timeline,
      full: fullOf.get(key),
      provedAt: new Date(provedAtMs).toISOString(),
      ...(record && describeRecord(record)),
    })),
  };
}

/** Returns the failed proofs. `chains` test a full snapshot with its deltas, and `edges` compare neighbouring backups. */
function failedOf({ chains: records, edges }: Proofs): ProofRecord[] {
  return [...records, ...edges].map(({ record }) => record).filter(({ verdict }) => verdict === 'failed');
}

function describeRecord(record: ProofRecord): object {
  const { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, problem } = record;
  const { comparisons = [] } = record;
  const equal = comparisons.filter(({ outcome }) => outcome === 'equal').length;
  return { proof, verdict, timeline, full, from, to, provenTo, provedAt, restoreMs, equal, problem };
}
