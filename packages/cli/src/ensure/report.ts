import { ensureResult, type Ensured } from '@etcd-ops/actions/ensure';
import { Warning, type DataDirFacts } from '@etcd-ops/core';
import { formatCount, ownText, type LocalizedText } from '@etcd-ops/texts';
import { emitFacts, emitJson, type FactRow } from '../output/emit.ts';
import { noteRows } from '../output/own-warnings.ts';
import { changeRows, describeObserved, freshnessRows, originRows } from '../restore/report.ts';

const ACTION_TEXTS: Readonly<Record<Ensured['action'], LocalizedText>> = {
  left: { en: 'intact; left unchanged', zh: '完好，未做改动' },
  restored: { en: 'restored from a backup', zh: '已从备份恢复' },
  new: { en: 'empty, and there is no backup: etcd will start a new cluster', zh: '为空且没有备份：etcd 将创建新集群' },
  joins: {
    en: 'empty: etcd will join the running cluster and receive the data from the other members',
    zh: '为空：etcd 将加入运行中的集群，并从那里获得数据',
  },
};

const REBUILT = { en: 'rebuilt from the data that was still intact', zh: '已用其中仍完好的数据重建' };

/** Prints the result of `etcd-ops ensure`: the state of the data directory, and what was done to it. */
export function emitEnsured(ensured: Ensured, output: 'table' | 'json'): void {
  if (output === 'json') return emitJson(ensureResult(ensured));
  const { action, dataDir, state, movedTo, warnings } = ensured;
  emitFacts({ en: 'found', zh: '结果' }, [
    [{ en: 'data directory', zh: '数据目录' }, dataDir],
    [{ en: 'state', zh: '状态' }, isRebuilt(ensured) ? REBUILT : ACTION_TEXTS[action]],
    ...(ensured.action === 'restored' ? [[{ en: 'reason', zh: '原因' }, ensured.reason]] : []),
    ...(state.kind === 'healthy' ? [['revision', startRevision(state.facts)]] : []),
    ...restoredRows(ensured),
    ...movedTo.map((path) => [{ en: 'moved to', zh: '已移至' }, path]),
    ...noteRows(warnings.map((warning) => (warning instanceof Warning ? warning : ownText(warning)))),
  ]);
}

/** Returns whether the data was salvaged from the damaged directory itself, instead of restored from a backup. */
function isRebuilt(ensured: Ensured): boolean {
  return ensured.action === 'restored' && ensured.salvaged?.state !== undefined;
}

function restoredRows(ensured: Ensured): FactRow[] {
  const { report } = ensured;
  if (ensured.action !== 'restored' || report === undefined) return [];
  const [revision, { timeline }] = [formatCount(report.revision), report];
  if (isRebuilt(ensured)) return [['revision', revision], ...changeRows(report)];
  return [
    ...originRows(ensured.origin),
    ['revision', { en: `${revision} of timeline ${timeline}`, zh: `时间线 ${timeline} 的 ${revision}` }],
    [{ en: 'as of', zh: '对应时间' }, describeObserved(report.latestObservedMs)],
    ...freshnessRows(ensured),
    ...changeRows(report),
  ];
}

/** Returns the revision at which etcd will start. If that is unknown, the database's revision is a lower bound. */
function startRevision({ revision, startRevision: start }: DataDirFacts): string | LocalizedText {
  const lowerBound = formatCount(revision);
  return start === undefined
    ? {
        en: `${lowerBound} or later: the write-ahead log has newer entries`,
        zh: `${lowerBound} 或更新：WAL 中还有更新的条目`,
      }
    : formatCount(start);
}
