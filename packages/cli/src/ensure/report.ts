import type { DataDirFacts, DataDirState, RestoreAroundReport, Warning } from '@etcd-ops/core';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { formatCount, renderTable } from '@etcd-ops/messages';
import { type BackupOrigin, describeRestore } from '@etcd-ops/actions';
import { changeRows, describeObserved, originRows } from '../restore/report.ts';

/** Result of checking a data directory before its etcd starts. */
export interface Ensured {
  action: 'left' | 'restored' | 'new' | 'joins';
  dataDir: string;
  /** State of the directory before any change. */
  state: DataDirState;
  reason?: string;
  movedTo: string[];
  report?: RestoreAroundReport;
  /** Origin of the restored data. */
  origin?: BackupOrigin;
  warnings: (Warning | string)[];
}

const SAID = {
  left: 'intact; left unchanged',
  restored: 'restored from a backup',
  new: 'empty, and no backup: etcd begins a new cluster',
  joins: 'empty: etcd joins the running cluster and receives its data from there',
} as const;

export function emitEnsured(ensured: Ensured, output: 'table' | 'json'): void {
  const { action, dataDir, state, reason, movedTo, report, origin, warnings } = ensured;
  if (output === 'json') {
    emitJson({
      action,
      dataDir,
      found: describeState(state),
      ...(reason === undefined ? {} : { reason }),
      movedTo,
      ...(report === undefined ? {} : { restored: { ...describeRestore(report), origin } }),
      warnings,
    });
    return;
  }
  const rows = [
    ['data directory', dataDir],
    ['is', SAID[action]],
    ...(reason === undefined ? [] : [['because', reason]]),
    ...(state.kind === 'healthy' ? [['revision', startRevision(state.facts)]] : []),
    ...(report === undefined
      ? []
      : [
          ...originRows(origin),
          ['revision', `${formatCount(report.revision)} of timeline ${report.timeline}`],
          ['observed', describeObserved(report.latestObservedMs)],
          ...changeRows(report),
        ]),
    ...movedTo.map((path) => ['moved to', path]),
    ...ownWarnings(warnings).map((warning) => ['note', warning]),
  ];
  emitText(renderTable(['what', 'found'], rows));
}

/** Returns the revision at which etcd will start. */
function startRevision({ revision, startRevision: start }: DataDirFacts): string {
  return start === undefined ? `${formatCount(revision)} or later: the log holds more` : formatCount(start);
}

/** Converts ids to hex, as in all output. */
function describeState(state: DataDirState): unknown {
  if (state.kind === 'broken') return { ...state, clusterId: state.clusterId?.toString(16) };
  if (state.kind !== 'healthy') return state;
  const { startRevision: start, ...facts } = state.facts;
  return {
    kind: state.kind,
    ...facts,
    revision: start ?? facts.revision,
    databaseRevision: facts.revision,
    memberId: facts.memberId.toString(16),
    clusterId: facts.clusterId.toString(16),
    consistentIndex: Number(facts.consistentIndex),
  };
}
