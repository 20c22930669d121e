import { readUsage, type UsageResult } from '@etcd-ops/actions/reads';
import { EtcdOpsError, keyText, type UsageReport, type UsageTotals } from '@etcd-ops/core';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { formatBytes, formatCount, formatNumberOf, ownText, renderTable } from '@etcd-ops/texts';
import { withDeletion } from './key-selection.ts';
import type { MomentWord } from '@etcd-ops/texts/parse';
import { readMomentWord } from '../store/read-moment-word.ts';
import { given, momentFields } from './remote-reads.ts';
import { settleWords } from './selection-words.ts';
import { requestOf } from './keys-request.ts';
import { keysAt, openReadContext } from './read-context.ts';
import type { UsageOptions } from './usage-flags.ts';

const BUSIEST = { en: 'Written most often:', zh: '写入最频繁的 key：' };
const NO_SLASH = { en: '(no slash)', zh: '（不含斜杠）' };
const HEADINGS = {
  size: { en: 'size', zh: '大小' },
  live: { en: 'live', zh: '存活' },
  keys: { en: 'keys', zh: 'key 数' },
  revisions: { en: 'revisions', zh: 'revision 数' },
  keysGrowth: { en: 'keys grew by', zh: 'key 增量' },
  liveGrowth: { en: 'live grew by', zh: '存活增量' },
  prefix: { en: 'prefix', zh: '前缀' },
};

type SinceWord = Extract<MomentWord, { kind: 'time' | 'revision' | 'snapshot' }>;

type Usage = Omit<UsageResult, 'explainMissing'>;

/** Prints how much space each prefix takes, and the most frequently written keys. */
export async function runUsage(typedOptions: UsageOptions, words: readonly string[]): Promise<void> {
  const since = typedOptions.since === undefined ? undefined : await parseSince(typedOptions.since, typedOptions);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(typedOptions, { opened, signal: cancel.signal });
  // An argument can be an etcd key or a Kubernetes kind. To tell which, the command looks at the keys that existed at the selected point in
  // time. If --before-delete has no value (''), it looks at the keys of the newest state instead.
  const lookupMoment = typedOptions.beforeDelete === '' ? { allowOlder: true } : momentFields(typedOptions);
  const settled = await settleWords(typedOptions, words, keysAt(lookupMoment, context));
  // A key argument is treated as a prefix, because the size of a single key is rarely of interest.
  const prefix = settled.options.prefix === undefined ? settled.keys[0] : undefined;
  const keys = settled.keys.slice(prefix === undefined ? 0 : 1);
  const options = prefix === undefined ? settled.options : { ...settled.options, prefix };
  // With `nothing: true`, the user may omit the key selection.
  const selection = requestOf({ options, keys }, { nothing: true });
  const { depth, limit, destination } = options;
  const measuredMoment = momentFields(withDeletion(options, selection));
  const usage = await readUsage(
    { ...selection, ...measuredMoment, ...given({ depth, limit, destination }), since },
    context,
  );
  await usage.explainMissing({ isEmpty: usage.report.total.revisions === 0 });
  if (options.output === 'json') emitJson(documentOf(usage));
  else {
    // An empty prefix selects all keys.
    const isPart = (options.prefix || (options.namespace ?? options.kind ?? options.objectName)) !== undefined;
    emitText(renderUsage(usage, { isPart }));
  }
}

function documentOf({ report, facts, since }: Usage): object {
  const { databaseBytes = 0, revision, timeline } = facts;
  const omitsBaseline = since === undefined;
  return {
    revision,
    timeline,
    databaseBytes,
    since,
    total: countsOf(report.total, omitsBaseline),
    prefixes: report.prefixes.map((group) => ({ prefix: keyText(group.prefix), ...countsOf(group, omitsBaseline) })),
    busiest: report.busiest.map(({ key, revisions, bytes }) => ({ key: keyText(key), revisions, bytes })),
  };
}

/**
 * Renders the report of `etcd-ops usage`.
 * @param isPart Only some keys were selected, so the rest of the database is not free space.
 */
export function renderUsage({ report, facts, since }: Usage, { isPart = false } = {}): string {
  const { databaseBytes = 0, revision } = facts;
  const { total, busiest } = report;
  const [database, at] = [formatBytes(databaseBytes), formatCount(revision)];
  const [live, older] = [formatBytes(total.liveBytes), formatBytes(total.bytes - total.liveBytes)];
  const free = formatBytes(Math.max(0, databaseBytes - total.bytes));
  const keys = formatNumberOf(total.keys, 'key');
  return [
    ownText(
      isPart
        ? {
            en: `At revision ${at}, the selected keys use ${formatBytes(total.bytes)} of the ${database} database: ${live} in ${keys}, and ${older} in older revisions (a compaction removes those).`,
            zh: `revision ${at} 的数据库共 ${database}，所选的 key 占 ${formatBytes(total.bytes)}：${formatCount(total.keys)} 个 key 占 ${live}，旧 revision 占 ${older}（压缩可清除）。`,
          }
        : {
            en: `The database has ${database} at revision ${at}: ${live} in ${keys}, ${older} in older revisions, which a compaction removes, and ${free} in free or partly filled pages, which a defragmentation releases.`,
            zh: `revision ${at} 的数据库共 ${database}：${formatCount(total.keys)} 个 key 占 ${live}，旧 revision 占 ${older}（压缩可清除），空闲或半满的页占 ${free}（碎片整理可回收）。`,
          },
    ),
    '',
    renderGroups(report, since !== undefined),
    ...(busiest.length === 0 ? [] : ['', ownText(BUSIEST), renderBusiest(busiest)]),
  ].join('\n');
}

function renderBusiest(busiest: UsageReport['busiest']): string {
  return renderTable(
    [HEADINGS.revisions, HEADINGS.size, 'key'].map(ownText),
    busiest.map(({ key, revisions, bytes }) => [formatCount(revisions), formatBytes(bytes), keyText(key)]),
  );
}

/** Returns the JSON fields of a group. `keysBefore` and `liveBytesBefore` are the baseline at --since, and are meaningless without it. */
function countsOf(
  { keys, liveBytes, revisions, bytes, keysBefore, liveBytesBefore }: UsageTotals,
  omitsBaseline: boolean,
): object {
  return { keys, liveBytes, revisions, bytes, ...(omitsBaseline ? {} : { keysBefore, liveBytesBefore }) };
}

function renderGroups({ prefixes: groups, prefixCount }: UsageReport, withGrowth: boolean): string {
  const hiddenCount = formatCount(prefixCount - groups.length);
  const growth = withGrowth ? [HEADINGS.keysGrowth, HEADINGS.liveGrowth] : [];
  const table = renderTable(
    [HEADINGS.size, HEADINGS.live, HEADINGS.keys, HEADINGS.revisions, ...growth, HEADINGS.prefix].map(ownText),
    groups.map((group) => [
      formatBytes(group.bytes),
      formatBytes(group.liveBytes),
      formatCount(group.keys),
      formatCount(group.revisions),
      ...(withGrowth
        ? [
            formatChange(group.keys - group.keysBefore, formatCount),
            formatChange(group.liveBytes - group.liveBytesBefore, formatBytes),
          ]
        : []),
      group.prefix.length === 0 ? ownText(NO_SLASH) : keyText(group.prefix),
    ]),
  );
  if (prefixCount === groups.length) return table;
  return ownText({
    en: `${table}\n... and ${hiddenCount} smaller ones; --limit 0 shows all`,
    zh: `${table}\n……另有 ${hiddenCount} 个更小的前缀；--limit 0 显示全部`,
  });
}

function formatChange(change: number, format: (size: number) => string): string {
  return change === 0 ? '' : `${change > 0 ? '+' : '-'}${format(Math.abs(change))}`;
}

/** Parses --since, the time or revision from which growth is measured. */
async function parseSince(since: string, options: UsageOptions): Promise<SinceWord> {
  const word = await readMomentWord(since, options);
  if (word.kind !== 'latest' && word.kind !== 'live') return word;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `--since ${since} is not earlier than the point in time that is measured`,
      zh: `--since ${since} 不是更早的时间点`,
    },
    remedy: {
      en: 'Specify a time (2026-11-20T06:00:00Z) or a revision (184467).',
      zh: '请指定时间（2026-11-20T06:00:00Z）或 revision（184467）。',
    },
  });
}
