import {
  describeDuration,
  parseObjectKey,
  retentionPolicyOf,
  policyNameOf,
  type Collection,
  type CollectionReport,
  type PolicySettings,
  type RestorableRange,
  type RetentionDecision,
} from '@etcd-ops/core';
import { emitJson, emitText } from '../output/emit.ts';
import {
  inEachLanguage,
  ownText,
  revisionRange,
  type LocalizedText,
  formatBytes,
  formatCount,
  formatReached,
  formatTime,
  renderTable,
} from '@etcd-ops/texts';
import { describePolicy, describeSettings } from '@etcd-ops/texts/retention';
import { totalBytes } from '../store/object-facts.ts';
import type { ChosenRetention } from './choose-retention.ts';
import { countOfKind, describeReason } from './gc-texts.ts';

interface GcContext {
  settings: PolicySettings & { graceMs: number };
  origin?: Pick<ChosenRetention, 'source' | 'isPending'>;
  output: 'table' | 'json';
  /** What --before adds to the report. */
  before?: { heading: string; lines: string[]; document: object };
}

/** The labels of the stages of a deletion. Garbage collection first marks a backup, and deletes it after a grace period. */
const STAGES: Readonly<Record<StagedDecision['stage'], LocalizedText>> = {
  mark: { en: 'not marked', zh: '未标记' },
  remove: { en: 'due', zh: '已到期' },
  waiting: { en: 'marked', zh: '已标记' },
  held: { en: 'being read', zh: '正在被读取' },
  refused: { en: 'refused', zh: '被拒绝' },
};
const WHAT = { en: 'what', zh: '对象' };
const SIZE = { en: 'size', zh: '大小' };
const WHY = { en: 'why', zh: '原因' };
const RANGE_HEADINGS = [
  { en: 'timeline', zh: '时间线' },
  { en: 'from revision', zh: '起始 revision' },
  { en: 'to revision', zh: '结束 revision' },
  { en: 'from time', zh: '起始时间' },
  { en: 'to time', zh: '结束时间' },
];

/** Maximum number of rows in a table; -o json lists all. */
const SHOWN_MAX = 40;

const POLICY_SOURCES: Readonly<Record<ChosenRetention['source'], LocalizedText | undefined>> = {
  given: undefined,
  recorded: { en: 'Using the retention policy that is recorded in the repository.', zh: '使用仓库中记录的保留策略。' },
  both: {
    en: 'Keeping what either the settings of this machine or the policy that is recorded in the repository would keep.',
    zh: '本机设置或仓库中记录的策略，只要其中之一要求保留，就会保留。',
  },
};
const CHANGE_PENDING = {
  en: 'A shorter policy is waiting for `etcd-ops gc confirm`, and is not applied.',
  zh: '更短的策略正在等待 `etcd-ops gc confirm`，本次不会应用。',
};

/** Describes the policy, and says where it comes from unless the user gave it. */
export function describeChosenPolicy({ settings, origin }: GcContext): string {
  const notes = [origin && POLICY_SOURCES[origin.source], origin?.isPending === true ? CHANGE_PENDING : undefined];
  return [...notes.filter((note) => note !== undefined).map(ownText), describePolicy(settings)].join('\n');
}

/** Prints the result of `gc plan`: what retention would remove and keep, and which revisions stay restorable. */
export function emitPlan(collection: Collection, { settings, origin, output, before }: GcContext): void {
  const { inventory, plan, losses } = collection;
  if (output === 'json') {
    const { deltaRetention, windowMs, timeZone } = retentionPolicyOf(settings);
    emitJson({
      cluster: inventory.cluster,
      before: before?.document,
      policySource: origin?.source,
      policy: {
        name: policyNameOf(settings),
        ...describeSettings(settings),
        deltaRetention,
        pointInTimeWindowMs: windowMs,
        timeZone,
        graceMs: settings.graceMs,
      },
      keep: plan.keep.map((decision) => decisionDocument(decision)),
      remove: stagesOf(collection).map(({ decision, ...stage }) => ({ ...decisionDocument(decision), ...stage })),
      kept: totalOf(plan.keep),
      removed: totalOf(plan.remove),
      unrestorable: losses.lost.map(rangeDocument),
      restorable: losses.left.map(rangeDocument),
    });
    return;
  }
  emitText(
    [
      before?.heading ?? describeChosenPolicy({ settings, output, ...(origin && { origin }) }),
      '',
      ...section(ownText({ en: 'To be removed', zh: '将删除' }), removedTable(collection)),
      ...section(ownText({ en: 'To be kept', zh: '将保留' }), keptTable(plan.keep)),
      ...section(ownText({ en: 'Becomes unrestorable', zh: '将不再可恢复' }), rangeTable(losses.lost)),
      ...section(ownText({ en: 'Stays restorable', zh: '仍可恢复' }), rangeTable(losses.left)),
      ownText({
        en: `${countObjects(plan.remove).en} to remove; ${countObjects(plan.keep).en} to keep.`,
        zh: `删除：${countObjects(plan.remove).zh}；保留：${countObjects(plan.keep).zh}。`,
      }),
      ...(before?.lines ?? []),
    ].join('\n'),
  );
}

export function emitApplied(
  collection: Collection,
  report: CollectionReport,
  { settings, origin, output, before }: GcContext,
): void {
  const { inventory, stage, losses } = collection;
  const problems = [...report.refused, ...report.recordsRefused].map(({ key, problem }) => ({ key, problem }));
  if (output === 'json') {
    emitJson({
      cluster: inventory.cluster,
      before: before?.document,
      policySource: origin?.source,
      marked: { ...totalOf(report.marked), keys: report.marked.flatMap(({ keys }) => keys) },
      removed: { ...totalOf(report.removed), keys: report.removed.flatMap(({ keys }) => keys) },
      waiting: totalOf(stage.waiting.map(({ decision }) => decision)),
      held: totalOf(stage.held.map(({ decision }) => decision)),
      refused: problems,
      untried: report.untried,
      pinnedMeanwhile: report.pinnedMeanwhile,
      swept: report.swept,
      graceMs: settings.graceMs,
      unrestorable: losses.lost.map(rangeDocument),
      restorable: losses.left.map(rangeDocument),
    });
    return;
  }
  const graceNote =
    settings.graceMs === 0
      ? ''
      : ownText({
          en: `, to be removed by the first garbage collection after a grace period of ${describeDuration(settings.graceMs)}`,
          zh: `，将由 ${describeDuration(settings.graceMs)} 之后的清理删除`,
        });
  const waiting = stage.waiting.map(({ decision }) => decision);
  const lines = [
    report.removed.length === 0
      ? undefined
      : ownText({
          en: `Removed: ${countObjects(report.removed).en}.`,
          zh: `已删除：${countObjects(report.removed).zh}。`,
        }),
    report.marked.length === 0 || settings.graceMs === 0
      ? undefined
      : ownText({
          en: `Marked: ${countObjects(report.marked).en}${graceNote}.`,
          zh: `已标记：${countObjects(report.marked).zh}${graceNote}。`,
        }),
    waiting.length === 0
      ? undefined
      : ownText({
          en: `Marked earlier, and still in the grace period: ${countObjects(waiting).en}.`,
          zh: `此前已标记，尚未到期：${countObjects(waiting).zh}。`,
        }),
    ...stage.held.map(({ decision, hold }) =>
      ownText({
        en: `Not removed, because it is being read (${hold.purpose}, ${hold.holder}): ${decision.keys.at(-1)!}.`,
        zh: `未删除，因为正在被读取（${hold.purpose}，${hold.holder}）：${decision.keys.at(-1)!}。`,
      }),
    ),
    ...stage.refused.map(({ decision, retryMs }) =>
      ownText({
        en: `The store refused to delete ${decision.keys.at(-1)!} earlier. The next attempt is after ${formatTime(new Date(retryMs).toISOString())}.`,
        zh: `存储此前拒绝删除：${decision.keys.at(-1)!}；${formatTime(iso(retryMs))} 起重试。`,
      }),
    ),
    ...problems.map(({ key, problem }) =>
      ownText({ en: `Refused by the store: ${key}: ${problem}`, zh: `存储拒绝删除 ${key}：${problem}` }),
    ),
    report.pinnedMeanwhile
      ? ownText({
          en: 'The removal stopped, because a backup was pinned (protected from deletion) while this command ran. Run the command again.',
          zh: '删除已中止，因为本命令运行期间有备份被固定（不可删除）。请重新运行该命令。',
        })
      : undefined,
    report.swept === 0
      ? undefined
      : ownText({
          en: `Removed ${formatCount(report.swept)} files or uploads that interrupted writes had left behind.`,
          zh: `已删除中断的写入留下的 ${formatCount(report.swept)} 个文件或上传。`,
        }),
  ].filter((line) => line !== undefined);
  if (lines.length === 0) lines.push(ownText({ en: 'Nothing to remove.', zh: '没有需要删除的内容。' }));
  emitText((before === undefined ? lines : [before.heading, ...lines, ...before.lines]).join('\n'));
}

export function describeRemoval({ stage, losses }: Collection, { graceMs }: { graceMs: number }): LocalizedText {
  const { mark, remove } = stage;
  // Without a grace period, the backups that would be marked are removed at once.
  const removedNow = graceMs === 0 ? [...remove, ...mark] : remove;
  const markedNow = graceMs === 0 ? [] : mark;
  // Only the three newest ranges are named.
  const shownLosses = losses.lost.slice(-3).map(({ timeline, from, to }) => {
    const span = revisionRange(from, to);
    return { en: `${span.en} of timeline ${timeline}`, zh: `时间线 ${timeline} 的 ${span.zh}` };
  });
  const sentences = [
    removedNow.length === 0
      ? undefined
      : {
          en: `${countObjects(removedNow).en} will be removed.`,
          zh: `将删除 ${countObjects(removedNow).zh}。`,
        },
    markedNow.length === 0
      ? undefined
      : {
          en: `${countObjects(markedNow).en} will be marked for removal. Garbage collection removes marked backups after a grace period of ${describeDuration(graceMs)}.`,
          zh: `将把 ${countObjects(markedNow).zh}标记为待删除。宽限期（${describeDuration(graceMs)}）过后，垃圾回收会删除已标记的备份。`,
        },
    shownLosses.length === 0
      ? {
          en: 'Every revision that can be restored now stays restorable.',
          zh: '现在可恢复的 revision 都仍可恢复。',
        }
      : {
          en: `These revisions will no longer be restorable: ${losses.lost.length > 3 ? `${losses.lost.length - 3} older ranges, ` : ''}${shownLosses.map(({ en }) => en).join(', ')}.`,
          zh: `此后以下 revision 将无法恢复：${losses.lost.length > 3 ? `${losses.lost.length - 3} 个更早的范围、` : ''}${shownLosses.map(({ zh }) => zh).join('、')}。`,
        },
  ].filter((sentence) => sentence !== undefined);
  return inEachLanguage((language) => sentences.map((sentence) => sentence[language]).join(' '));
}

interface StagedDecision {
  decision: RetentionDecision;
  stage: 'mark' | 'waiting' | 'held' | 'refused' | 'remove';
  /** The earliest time at which garbage collection may delete the backup. */
  due?: string;
  heldBy?: string;
}

/** Returns the decisions in the order of removal. */
function stagesOf({ plan, stage }: Collection): StagedDecision[] {
  const staged = new Map<RetentionDecision, Omit<StagedDecision, 'decision'>>([
    ...stage.mark.map((decision) => [decision, { stage: 'mark' as const }] as const),
    ...stage.remove.map((decision) => [decision, { stage: 'remove' as const }] as const),
    ...stage.waiting.map(({ decision, dueMs }) => [decision, { stage: 'waiting' as const, due: iso(dueMs) }] as const),
    ...stage.refused.map(
      ({ decision, retryMs }) => [decision, { stage: 'refused' as const, due: iso(retryMs) }] as const,
    ),
    ...stage.held.map(
      ({ decision, hold }) => [decision, { stage: 'held' as const, heldBy: `${hold.purpose} ${hold.holder}` }] as const,
    ),
  ]);
  return plan.remove.map((decision) => ({ decision, ...staged.get(decision)! }));
}

function removedTable(collection: Collection): string[] {
  const staged = stagesOf(collection);
  const rows = staged
    .slice(0, SHOWN_MAX)
    .map(({ decision, stage, due, heldBy }) => [
      decisionLabel(decision),
      formatBytes(decision.bytes),
      ownText(STAGES[stage]),
      `${ownText(describeReason(decision))}${due === undefined ? '' : ownText({ en: `; can be deleted from ${formatTime(due)}`, zh: `；${formatTime(due)} 起可删除` })}${heldBy === undefined ? '' : `; ${heldBy}`}`,
    ]);
  if (rows.length === 0) return [];
  return [
    renderTable([WHAT, SIZE, { en: 'state', zh: '状态' }, WHY].map(ownText), rows),
    ...(staged.length > rows.length
      ? [
          ownText({
            en: `and ${formatCount(staged.length - rows.length)} more; -o json lists them all`,
            zh: `另有 ${formatCount(staged.length - rows.length)} 个；-o json 会全部列出`,
          }),
        ]
      : []),
  ];
}

/** Renders the kept backups: one row for each full snapshot, and the other objects grouped by reason. */
function keptTable(kept: readonly RetentionDecision[]): string[] {
  const fulls = kept.filter(({ kind }) => kind === 'full');
  const others = Map.groupBy(
    kept.filter(({ kind }) => kind !== 'full'),
    (decision) => `${decision.kind}\n${ownText(describeReason(decision))}`,
  );
  const shown = fulls.slice(-SHOWN_MAX);
  const rows = [
    ...shown.map((decision) => [
      decisionLabel(decision),
      formatBytes(decision.bytes),
      ownText(describeReason(decision)),
    ]),
    ...[...others.values()].map((group) => [
      ownText(countOfKind(group.length, group[0]!.kind)),
      formatBytes(totalBytes(group)),
      ownText(describeReason(group[0]!)),
    ]),
  ];
  if (rows.length === 0) return [];
  const older = fulls.length - shown.length;
  return [
    renderTable([WHAT, SIZE, WHY].map(ownText), rows),
    ...(older > 0
      ? [
          ownText({
            en: `and ${formatCount(older)} older full snapshots; -o json lists them all`,
            zh: `另有 ${formatCount(older)} 个更早的全量备份；-o json 会全部列出`,
          }),
        ]
      : []),
  ];
}

function rangeTable(ranges: readonly RestorableRange[]): string[] {
  if (ranges.length === 0) return [];
  const shown = ranges.slice(-SHOWN_MAX);
  const rows = shown.map(({ timeline, from, to, fromTimeMs, toTimeMs }) => [
    String(timeline),
    formatCount(from),
    formatCount(to),
    fromTimeMs === undefined ? '' : formatReached(fromTimeMs),
    toTimeMs === undefined ? '' : formatReached(toTimeMs),
  ]);
  return [
    renderTable(RANGE_HEADINGS.map(ownText), rows),
    ...(ranges.length > shown.length
      ? [
          ownText({
            en: `and ${formatCount(ranges.length - shown.length)} older ranges`,
            zh: `另有 ${formatCount(ranges.length - shown.length)} 个更早的范围`,
          }),
        ]
      : []),
  ];
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines, ''];
}

/** Returns a label such as `full snapshot of 2026-11-20 06:00:00Z, revision 184,467, timeline 1`. */
function decisionLabel({ keys, kind }: RetentionDecision): string {
  const parsed = parseObjectKey(keys.at(-1)!);
  if (kind === 'full' && parsed?.kind === 'full') {
    return ownText({
      en: `full snapshot of ${formatTime(iso(parsed.createdAtMs))}, revision ${formatCount(parsed.revision)}, timeline ${parsed.timeline}`,
      zh: `全量备份 ${formatTime(iso(parsed.createdAtMs))}，revision ${formatCount(parsed.revision)}，时间线 ${parsed.timeline}`,
    });
  }
  if (parsed?.kind === 'delta') {
    const span = revisionRange(parsed.first, parsed.last);
    return ownText({
      en: `delta of ${parsed.first === parsed.last ? 'revision' : 'revisions'} ${span.en}, timeline ${parsed.timeline}`,
      zh: `增量备份 revision ${span.zh}，时间线 ${parsed.timeline}`,
    });
  }
  if (parsed?.kind === 'leases') {
    return ownText({
      en: `leases at revision ${formatCount(parsed.revision)}, timeline ${parsed.timeline}`,
      zh: `revision ${formatCount(parsed.revision)} 的租约，时间线 ${parsed.timeline}`,
    });
  }
  return keys.at(-1)!;
}

function decisionDocument({ keys, kind, bytes, code, reason }: RetentionDecision): Record<string, unknown> {
  const parsed = parseObjectKey(keys.at(-1)!);
  const position =
    parsed?.kind === 'full'
      ? { timeline: parsed.timeline, revision: parsed.revision, createdAt: iso(parsed.createdAtMs) }
      : parsed?.kind === 'delta'
        ? { timeline: parsed.timeline, first: parsed.first, last: parsed.last }
        : parsed?.kind === 'leases'
          ? { timeline: parsed.timeline, revision: parsed.revision }
          : {};
  return { kind, keys, ...position, bytes, code, reason };
}

function rangeDocument({ fromTimeMs, toTimeMs, ...range }: RestorableRange): Record<string, unknown> {
  return {
    ...range,
    ...(fromTimeMs === undefined ? {} : { fromTime: iso(fromTimeMs) }),
    ...(toTimeMs === undefined ? {} : { toTime: iso(toTimeMs) }),
  };
}

/** Counts backups (`things`) and their objects. A backup may have several objects, such as a full snapshot and its manifest. */
function totalOf(decisions: readonly RetentionDecision[]): { things: number; objects: number; bytes: number } {
  const objects = decisions.reduce((count, { keys }) => count + keys.length, 0);
  return { things: decisions.length, objects, bytes: totalBytes(decisions) };
}

/** Returns a text such as `3 full snapshots and 12 deltas (1.2 GB)`. */
export function countObjects(decisions: readonly RetentionDecision[]): LocalizedText {
  const kinds = Map.groupBy(decisions, ({ kind }) => kind);
  const counts = [...kinds].map(([kind, group]) => countOfKind(group.length, kind));
  if (counts.length === 0) return { en: 'nothing', zh: '无' };
  return {
    en: `${new Intl.ListFormat('en-GB').format(counts.map(({ en }) => en))} (${formatBytes(totalBytes(decisions))})`,
    zh: `${counts.map(({ zh }) => zh).join('、')}（${formatBytes(totalBytes(decisions))}）`,
  };
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
