import {
  formatBytes,
  formatCount,
  formatDuration,
  fullsAndDeltas,
  type LocalizedText,
  ownText,
  renderTable,
} from '@etcd-ops/texts';
import type { z } from 'zod';
import type { ForkResult } from './fork.ts';
import type { LoadTotals } from './load.ts';
import type { StoreFacts } from './read-back.ts';
import type { RestoreResult } from './restored.ts';
import type { demoSchema } from './demo-document.ts';

export interface DemoReport {
  etcdVersion: string;
  seed: number;
  load: LoadTotals;
  lag: { medianMs: number; maxMs: number; samples: number };
  store: StoreFacts;
  restores: RestoreResult[];
  fork: ForkResult;
  equal: boolean;
  totalMs: number;
}

/** Returns the report in the format of `-o json`. */
export function describeReport(report: DemoReport): z.infer<typeof demoSchema> {
  const { restores, fork } = report;
  return {
    ...report,
    restores: restores.map((result) => ({ ...result, title: result.title.en })),
    fork: { ...fork, title: fork.title.en },
  };
}

/** Returns the closing table of the demo. */
export function renderReport(report: DemoReport): string {
  const { load, lag, store, restores, fork } = report;
  const [events, revisions, values] = [formatCount(load.events), formatCount(load.revision), formatBytes(load.bytes)];
  const [median, worst] = [lag.medianMs.toFixed(1), lag.maxMs.toFixed(1)];
  const [stored, storedRows, size] = [
    fullsAndDeltas(store.fulls, store.deltas),
    formatCount(store.rows),
    formatBytes(store.bytes),
  ];
  const [overall, total] = [verdict(report.equal), formatDuration(report.totalMs)];
  const rows: (LocalizedText | string)[][] = [
    ['etcd', report.etcdVersion],
    [
      { en: 'events', zh: '事件' },
      {
        en: `${events} in ${revisions} revisions, ${values} of values`,
        zh: `${events} 个，分布于 ${revisions} 个 revision，值共 ${values}`,
      },
    ],
    [{ en: 'leases granted', zh: '创建的租约' }, formatCount(load.leases)],
    [
      { en: 'capture lag', zh: '捕获延迟' },
      {
        en: `median ${median} ms, worst ${worst} ms of ${lag.samples} samples`,
        zh: `中位数 ${median} ms，最大 ${worst} ms（${lag.samples} 次采样）`,
      },
    ],
    [
      { en: 'stored', zh: '已保存' },
      {
        en: `${stored.en} with ${storedRows} changes, ${size}`,
        zh: `${stored.zh}（${storedRows} 条变更），${size}`,
      },
    ],
    ...restores.map((result) => [result.title, describeRestore(result)]),
    [
      fork.title,
      {
        en: `${verdict(fork.equal)}: timelines ${fork.timelines.join(' and ')}, revision ${formatCount(fork.revision)}`,
        zh: `${verdict(fork.equal)}：时间线 ${fork.timelines.join(' 和 ')}，revision ${formatCount(fork.revision)}`,
      },
    ],
    [
      { en: 'overall', zh: '总计' },
      { en: `${overall}, in ${total}`, zh: `${overall}，用时 ${total}` },
    ],
  ];
  return renderTable(
    [
      { en: 'what', zh: '项目' },
      { en: 'result', zh: '结果' },
    ].map(ownText),
    rows.map((row) => row.map(ownText)),
  );
}

/** Returns the verdict. It is the same word in both languages, because scripts search for it. */
function verdict(equal: boolean): string {
  return equal ? 'EQUAL' : 'NOT EQUAL';
}

function describeRestore({ equal, revision, keys, leases, endedLeases, restoreMs }: RestoreResult): LocalizedText {
  const [at, count, took] = [formatCount(revision), formatCount(keys), formatDuration(restoreMs)];
  const ended =
    endedLeases === 0
      ? { en: '', zh: '' }
      : {
          en: ` (including ${endedLeases} expired leases, which were restored without keys and will expire again)`,
          zh: `（其中 ${endedLeases} 个已过期：没有 key，会再次过期）`,
        };
  return {
    en: `${verdict(equal)}: revision ${at}, ${count} keys, ${leases} leases${ended.en}, restored in ${took}`,
    zh: `${verdict(equal)}：revision ${at}，${count} 个 key，${leases} 个租约${ended.zh}，恢复用时 ${took}`,
  };
}
