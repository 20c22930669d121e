import type { ProofOutcome, ProofRecord, VerifyReport } from '@etcd-ops/core';
import { formatBytes, formatCount, formatDuration, renderTable, type Language } from '@etcd-ops/texts';
import { VERIFY_TEXTS, type VerifyTexts } from './verify-texts.ts';

export function reportDocument({ restorable, findings, ...report }: VerifyReport): unknown {
  return {
    ...report,
    findings: findings.map(({ kind, what, why, remedy }) => ({ kind, what, why, remedy })),
    restorable: restorable.map(({ timeline, from, to }) => ({ timeline, from, to })),
  };
}

export function renderReport(report: VerifyReport, language: Language): string {
  const texts = VERIFY_TEXTS[language];
  const { cluster, verdict, depth, bytesRead, durationMs, restorable, proofs, findings } = report;
  const ranges = restorable.map(({ timeline, from, to }) =>
    texts.ofTimeline(texts.range(formatCount(from), formatCount(to)), timeline),
  );
  // `outcome` describes the restored database: its size, and the result of starting etcd on it.
  const outcome = proofs.find((proof) => proof.outcome !== undefined)?.outcome;
  const failures = findings.filter(({ kind }) => kind === 'failed').length;
  // The only failure is that the restored database could not be used.
  const isOnlyUnusable = verdict === 'failed' && failures === 1 && outcome?.failure !== undefined;
  const rows = [
    [texts.rows.cluster, cluster],
    [texts.rows.verdict, texts.verdicts[isOnlyUnusable ? 'unusable' : verdict]],
    [texts.rows.objects, texts.objects(report)],
    ...(depth === 'quick' ? [] : [[texts.rows.read, texts.read(formatBytes(bytesRead), formatDuration(durationMs))]]),
    [texts.rows.restorable, ranges.length === 0 ? texts.nothing : ranges.join(texts.comma)],
    ...(outcome === undefined ? [] : restoredDatabaseRows(outcome, texts)),
  ];
  return [
    renderTable(texts.header, rows),
    ...(proofs.length === 0 ? [] : ['', texts.chains, renderProofs(proofs, texts)]),
    ...(findings.length === 0 ? [] : ['', ...findings.map(texts.finding)]),
  ].join('\n');
}

function restoredDatabaseRows(outcome: ProofOutcome, texts: VerifyTexts): string[][] {
  const { revision, databaseBytes, quotaBytes, isQuotaAssumed: isAssumed = false, recovery, failure } = outcome;
  const quota = quotaBytes === undefined ? undefined : formatBytes(quotaBytes);
  const database = { size: formatBytes(databaseBytes), revision: formatCount(revision), quota, isAssumed };
  const rows = [[texts.rows.database, texts.database(database)]];
  if (recovery === undefined) return rows;
  const [total, restore] = [formatDuration(recovery.recoveryMs), formatDuration(recovery.restoreMs)];
  rows.push([texts.rows.recovery, texts.recovery({ total, restore, version: recovery.etcdVersion })]);
  if (recovery.isChecked === true) rows.push([texts.rows.check, texts.passed]);
  if (failure?.step === 'check') rows.push([texts.rows.check, texts.failed]);
  return rows;
}

function renderProofs(proofs: readonly ProofRecord[], texts: VerifyTexts): string {
  const rows = proofs.map(({ verdict, full, from, to, provenTo = to, restoreMs, comparisons = [] }) => {
    const matchingComparisons = comparisons.filter(({ outcome }) => outcome === 'equal');
    return [
      { ok: texts.provenTo(formatCount(provenTo)), failed: texts.failed, open: texts.unproven }[verdict],
      texts.range(formatCount(from), formatCount(to)),
      matchingComparisons
        .map(({ with: other, revision }) => texts.equalTo(other, formatCount(revision)))
        .join(texts.comma),
      restoreMs === undefined ? '' : formatDuration(restoreMs),
      full,
    ];
  });
  return renderTable(texts.chainHeader, rows);
}
