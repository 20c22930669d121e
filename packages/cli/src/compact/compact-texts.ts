import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

interface CompactTexts {
  readonly header: readonly [string, string];
  readonly rows: Readonly<
    Record<'full' | 'revision' | 'base' | 'rows' | 'database' | 'stored' | 'time' | 'note', string>
  >;
  readonly revision: (facts: { revision: number; timeline: number; compactRevision: number }) => string;
  readonly base: (key: string, deltas: number) => string;
  readonly kept: (kept: number, dropped: number) => string;
  readonly database: (before: string, now: string) => string;
}

export const COMPACT_TEXTS: Readonly<Record<Language, CompactTexts>> = {
  en: {
    header: ['what', 'compacted'],
    rows: {
      full: 'full snapshot',
      revision: 'revision',
      base: 'built from',
      rows: 'key versions',
      database: 'database',
      stored: 'uploaded',
      time: 'time',
      note: 'note',
    },
    revision: ({ revision, timeline, compactRevision }) =>
      `${formatCount(revision)} of timeline ${timeline}, compacted at ${formatCount(compactRevision)}`,
    base: (key, deltas) => `${key} and ${formatNumberOf(deltas, 'delta')}`,
    kept: (kept, dropped) => `${formatCount(kept)} kept, ${formatCount(dropped)} older ones removed`,
    database: (before, now) => `${before} before, ${now} now`,
  },
  zh: {
    header: ['项目', '压缩结果'],
    rows: {
      full: '全量备份',
      revision: 'revision',
      base: '来源',
      rows: 'key 版本',
      database: '数据库',
      stored: '存储大小',
      time: '用时',
      note: '提示',
    },
    revision: ({ revision, timeline, compactRevision }) =>
      `时间线 ${timeline} 的 ${formatCount(revision)}，压缩至 ${formatCount(compactRevision)}`,
    base: (key, deltas) => `${key} 及 ${formatCount(deltas)} 个增量备份`,
    kept: (kept, dropped) => `保留 ${formatCount(kept)} 个，去除较早的 ${formatCount(dropped)} 个`,
    database: (before, now) => `之前 ${before}，现在 ${now}`,
  },
};
