import { formerNameLines } from '@etcd-ops/actions/restore';
import { protectionDocument } from '@etcd-ops/actions/versions';
import {
  describeFulls,
  forkOriginOf,
  gaps,
  isLivePin,
  markedKeys,
  mayHaveForeign,
  noBackup,
  proofsOfFulls,
  raisesOf,
  readClusterRecord,
  readProofs,
  readProtection,
  restorableRanges,
  seenMsOf,
  supersededFulls,
  verdictOfFull,
  type ForeignRepository,
  type FullEntry,
  type FullManifest,
  type Gap,
  type Inventory,
  type LocalizedText,
  type ObjectStore,
  type PinRecord,
  type Proofs,
  type TimelineInventory,
} from '@etcd-ops/core';
import {
  formatBytes,
  formatCount,
  formatNumberOf,
  formatReached,
  formatTime,
  fullsAndDeltas,
  ownText,
  PROOF_WORDS,
  renderTable,
  revisionRange,
} from '@etcd-ops/texts';
import { describeOther, findForeign, LAYOUT_NAMES, otherLayoutLine } from '../layouts/other-layout.ts';
import { readLayout } from '../layouts/read-layout.ts';
import type { LayoutOptions } from '../options/layout-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { TERMINAL } from '../output/reach-flags.ts';
import { summarizePolicy, type ShownRetention } from '@etcd-ops/texts/retention';
import { chosenStoreSpec, type ChosenStoreOptions } from '../store/chosen-store.ts';
import { iso, totalBytes } from '../store/object-facts.ts';
import { describeProofs, proofLines, proofTable, tableTitle } from './describe-proofs.ts';
import { protectionLines } from '../retention/render-protection.ts';
import { ownWarnings } from '../output/own-warnings.ts';

const FULLS_SHOWN_MAX = 20;
const PROOFS_SHOWN_MAX = 5;
const NO_PROOFS: Proofs = { chains: [], edges: [], provenChains: [], damaged: [] };

/** Runs `etcd-ops list`: prints the stored backups and the restorable revisions. `foreign` is set if another tool wrote the backups. */
export async function runList(
  options: ChosenStoreOptions & LayoutOptions & { all?: boolean; output: 'table' | 'json' },
): Promise<void> {
  const { store, inventory, foreign } = await readLayout(options);
  const { all = false } = options;
  const layout = foreign?.layout ?? 'native';
  // Only a native repository has proofs and a `protection` (Object Lock). `foreignBackups` are another tool's backups next to it.
  const [proofs, foreignBackups, protection] =
    foreign === undefined
      ? await Promise.all([
          readProofs(store, options.clusterName, { readsAll: all, readsOpenEdges: true }),
          mayHaveForeign(inventory) ? findForeign(store, options.clusterName, undefined) : undefined,
          readProtection(store, inventory, { nowMs: Date.now() }),
        ])
      : [NO_PROOFS];
  const otherLayout = foreignBackups === undefined ? undefined : describeOther(options, foreignBackups);
  const audit = all && foreign === undefined ? await readAudit(store, options) : undefined;
  if (options.output === 'json') {
    const locks =
      protection === undefined || protection.kind === 'unlocked' ? undefined : protectionDocument(protection);
    emitJson({ layout, ...audit, ...inventoryDocument(inventory, proofs), protection: locks, otherLayout });
  } else if (foreign !== undefined) {
    emitText([...foreignLines(foreign), renderInventory(inventory, { all })].join('\n'));
  }
  // Print the tables only if they have content. Empty tables would distract from the error message that follows.
  else if (hasAnything(inventory)) {
    const otherToolLines = otherLayout === undefined ? [] : ['', ownText(otherLayoutLine(otherLayout))];
    emitText(
      [
        ...(audit === undefined ? [] : [ownText(describeAudit(audit))]),
        renderInventory(inventory, { all, proofs }),
        ...proofLines(inventory, proofs),
        ...protectionLines(protection!),
        ...otherToolLines,
      ].join('\n'),
    );
  }
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) {
    throw noBackup(inventory);
  }
}

/** The additional information that --all prints for an auditor. */
interface Audit {
  store: string;
  retention: ShownRetention | undefined;
}

async function readAudit(store: ObjectStore, options: ChosenStoreOptions): Promise<Audit> {
  const { findRetention } = await import('@etcd-ops/actions/retention');
  const record = await readClusterRecord(store, options.clusterName).catch(() => undefined);
  return { store: store.description, retention: findRetention(record, { location: await chosenStoreSpec(options) }) };
}

function describeAudit({ store, retention }: Audit): LocalizedText {
  const { en, zh } = retention === undefined ? { en: 'unknown', zh: '未知' } : summarizePolicy(retention);
  return { en: `Store: ${store}\nRetention: ${en}\n`, zh: `存储：${store}\n保留策略：${zh}\n` };
}

function hasAnything({ timelines, incomplete, damaged, foreign }: Inventory): boolean {
  return timelines.length + incomplete.length + damaged.length + foreign.length > 0;
}

/**
 * Returns the note that is printed above a list of another tool's backups. That list is built from object names, which give only one
 * revision for each full snapshot.
 */
function foreignLines({ layout }: ForeignRepository): string[] {
  return [
    ownText({
      en: `Written by ${LAYOUT_NAMES[layout].en}; listed by object names only, without reading the files. The full snapshots may also contain revisions older than those listed.`,
      zh: `由 ${LAYOUT_NAMES[layout].zh} 写入；仅按对象名称列出。全量备份中可能还有更早的 revision。`,
    }),
    '',
  ];
}

function inventoryDocument(inventory: Inventory, proofs: Proofs): Record<string, unknown> {
  return {
    cluster: inventory.cluster,
    formerCluster: inventory.formerCluster,
    restorable: restorableRanges(inventory).map(({ fromTimeMs, toTimeMs, ...range }) => ({
      ...range,
      fromTime: iso(fromTimeMs),
      toTime: iso(toTimeMs),
    })),
    gaps: gaps(inventory),
    proofs: describeProofs(proofs, inventory),
    doubts: (inventory.doubts ?? []).map(({ key, reason }) => ({ key, reason })),
    timelines: inventory.timelines.map(({ timeline, record, fulls, deltas }) => ({
      timeline,
      cause: record?.cause,
      startedAtRevision: record?.startedAtRevision,
      fulls: describeFulls({ fulls, deltas }),
      deltas: deltas.map(({ key, first, last, lastObservedMs, bytes }) => ({
        key,
        first,
        last,
        lastObserved: iso(lastObservedMs),
        bytes,
      })),
    })),
    foreign: inventory.foreign,
    incomplete: inventory.incomplete.map(({ key, missing }) => ({ key, missing })),
    damaged: inventory.damaged,
    pins: unexpiredPins(inventory).map(describePin),
    markedForRemoval: inventory.retention?.marks.flatMap(markedKeys) ?? [],
  };
}

export function renderInventory(
  inventory: Inventory,
  { all = false, proofs = NO_PROOFS, terminalWidth }: { all?: boolean; proofs?: Proofs; terminalWidth?: number },
): string {
  const proofsOf = proofsOfFulls(proofs.listed);
  const pins = unexpiredPins(inventory);
  const rangeRows = restorableRanges(inventory).map(({ timeline, from, to, fromTimeMs, toTimeMs }) => [
    String(timeline),
    formatCount(from),
    formatCount(to),
    shownTime(fromTimeMs),
    shownTime(toTimeMs),
  ]);
  const fullRows = inventory.timelines.flatMap((timeline) =>
    markSuperseded(timeline.fulls).map(({ full, isSuperseded }) => {
      const { revision, bytes, manifest, key } = full;
      const followers = deltasAfter(timeline, full);
      return [
        String(timeline.timeline),
        formatCount(revision),
        shownTime(seenMsOf(full) ?? full.createdAtMs),
        formatBytes(bytes),
        followers.count === 0 ? '' : `${formatCount(followers.count)}, ${formatBytes(followers.bytes)}`,
        ownText(PROOF_WORDS[verdictOfFull(proofsOf(full))]),
        [
          ...pins.flatMap((pin) =>
            pin.timeline === full.timeline && pin.revision === revision ? (pin.name ?? []) : [],
          ),
          ...notesOf(manifest, isSuperseded),
          ...hostFilesNote(full),
        ].join(', '),
        key,
      ];
    }),
  );
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  const deltaBytes = totalBytes(deltas);
  const fullBytes = totalBytes(inventory.timelines.flatMap((timeline) => timeline.fulls));
  const [stored, size] = [fullsAndDeltas(fullRows.length, deltas.length), formatBytes(fullBytes + deltaBytes)];
  const shown = all ? fullRows : fullRows.slice(-FULLS_SHOWN_MAX);
  return [
    ...ownWarnings(formerNameLines(inventory)).flatMap((warning) => [warning, '']),
    ownText({ en: 'Restorable', zh: '可恢复的范围' }),
    renderTable(
      [
        { en: 'timeline', zh: '时间线' },
        { en: 'from revision', zh: '起始 revision' },
        { en: 'to revision', zh: '结束 revision' },
        { en: 'from time', zh: '起始时间' },
        { en: 'to time', zh: '结束时间' },
      ].map(ownText),
      rangeRows,
      terminalWidth,
    ),
    '',
    tableTitle({ en: 'Full snapshots', zh: '全量备份' }, shown.length, fullRows.length),
    renderTable(
      [
        { en: 'timeline', zh: '时间线' },
        'revision',
        { en: 'taken', zh: '备份时间' },
        { en: 'size', zh: '大小' },
        { en: 'deltas after it', zh: '其后的增量备份' },
        { en: 'verification', zh: '验证' },
        { en: 'note', zh: '备注' },
        { en: 'key', zh: '对象' },
      ].map(ownText),
      shown,
      terminalWidth,
    ),
    '',
    ...proofTable(proofs, all ? Infinity : PROOFS_SHOWN_MAX, terminalWidth),
    ownText({ en: `${stored.en}, ${size}`, zh: `共 ${stored.zh}，${size}` }),
    ...inventory.timelines.flatMap((timeline) => [...forkLine(timeline), ...raisesOf(timeline).map(raiseLine)]),
    ...gaps(inventory).map(gapLine),
    ...pins.map(pinLine),
    ...markedLines(inventory),
    ...inventory.incomplete.map(({ key, missing }) =>
      ownText({
        en: `Incomplete: ${key} has no ${missing}`,
        zh: `不完整：${key} 缺少${missing === 'data' ? '数据' : '清单'}`,
      }),
    ),
    ...inventory.damaged.map(({ key, reason, isUnavailable }) =>
      isUnavailable
        ? ownText({ en: `Unreadable: ${key}: ${reason}`, zh: `无法读取：${key}：${reason}` })
        : ownText({ en: `Damaged: ${key}: ${reason}`, zh: `已损坏：${key}：${reason}` }),
    ),
    ...(inventory.foreign.length === 0
      ? []
      : [
          ownText({
            en: `Files not written by etcd-ops, ignored: ${inventory.foreign.length}`,
            zh: `并非 etcd-ops 写入、不会改动的文件：${inventory.foreign.length} 个`,
          }),
        ]),
  ].join('\n');
}

/** Describes the missing revisions strictly between `after` and `before`. Without `before`, the gap has no end. */
function gapLine({ timeline, after, before }: Gap): string {
  const first = formatCount(after + 1);
  const span =
    before === undefined ? { en: `${first} onwards`, zh: `${first} 起` } : revisionRange(after + 1, before - 1);
  const isOneRevision = before === after + 2;
  return ownText({
    en: `Gap: timeline ${timeline}, ${isOneRevision ? 'revision' : 'revisions'} ${span.en} cannot be restored`,
    zh: `缺口：时间线 ${timeline} 的 revision ${span.zh}${before === undefined ? '' : ' '}无法恢复`,
  });
}

function describePin({ id, name, timeline, revision, full, time, reason, createdAt, until }: PinRecord): unknown {
  return { id, name, timeline, revision, full, time, reason, createdAt, until };
}

function unexpiredPins({ retention }: Inventory): PinRecord[] {
  const nowMs = Date.now();
  const pins = (retention?.pins ?? []).map(({ record }) => record);
  return pins.filter((pin) => isLivePin(pin, nowMs));
}

function pinLine({ id, name, timeline, revision, reason, until }: PinRecord): string {
  const end = until === undefined ? '' : ` until ${formatTime(until)}`;
  return ownText({
    en: `Pinned${name === undefined ? '' : ` as ${name}`}${end}: revision ${formatCount(revision)} of timeline ${timeline}${reason === name ? '' : `: ${reason}`} (${id})`,
    zh: `已固定${until === undefined ? '' : `至 ${formatTime(until)}`}：时间线 ${timeline} 的 revision ${formatCount(revision)}：${reason}（${(name ?? reason) === reason ? '' : `名称 ${name}，`}${id}）`,
  });
}

function markedLines({ retention }: Inventory): string[] {
  const count = retention?.marks.flatMap(markedKeys).length ?? 0;
  return count === 0
    ? []
    : [
        ownText({
          en: `Marked for removal: ${formatNumberOf(count, 'object')}; ${TERMINAL.command('gc', 'plan')} shows the reasons`,
          zh: `已标记为待删除：${formatCount(count)} 个对象；原因见 ${TERMINAL.command('gc', 'plan')}`,
        }),
      ];
}

/** Returns a line that explains why a timeline began: the cluster was restored, or etcd's history diverged from the captured changes. */
function forkLine(found: TimelineInventory): string[] {
  const { timeline, record } = found;
  const origin = forkOriginOf(found);
  if (origin !== undefined) {
    const [source, start] = [formatCount(origin.revision), formatCount(origin.startsAt)];
    return [
      ownText({
        en: `Timeline ${timeline}: started at revision ${start} by a restore of revision ${source}${origin.isLowerBound ? ' or later' : ''} of timeline ${origin.timeline}`,
        zh: `时间线 ${timeline}：始于 revision ${start}，恢复自时间线 ${origin.timeline} 的 revision ${source}${origin.isLowerBound ? ' 或更晚' : ''}`,
      }),
    ];
  }
  if (record === undefined || record.cause === 'first') return [];
  return [
    ownText({
      en: `Timeline ${timeline}: started at revision ${formatCount(record.startedAtRevision)}, because the cluster's history diverged from the backups (${record.cause})`,
      zh: `时间线 ${timeline}：始于 revision ${formatCount(record.startedAtRevision)}，因为集群没有接续已备份的历史（${record.cause}）`,
    }),
  ];
}

/** Describes a restore that bumped the revision without starting a new timeline. */
function raiseLine({ origin: { timeline, startsAt, source }, after }: ReturnType<typeof raisesOf>[number]): string {
  const [from, to] = [formatCount(after), formatCount(startsAt)];
  const restored = source && {
    en: ` of revision ${formatCount(source.revision)}${source.isLowerBound ? ' or later' : ''} of timeline ${source.timeline}`,
    zh: `（来自时间线 ${source.timeline} 的 revision ${formatCount(source.revision)}${source.isLowerBound ? ' 或更晚' : ''}）`,
  };
  return ownText({
    en: `Timeline ${timeline}: after revision ${from}, a restore${restored?.en ?? ''} bumped the revision to ${to}`,
    zh: `时间线 ${timeline}：revision ${from} 之后，一次恢复${restored?.zh ?? ''}将 revision 提升到了 ${to}`,
  });
}

function markSuperseded(fulls: readonly FullEntry[]): { full: FullEntry; isSuperseded: boolean }[] {
  const superseded = supersededFulls(fulls);
  return fulls.map((full) => ({ full, isSuperseded: superseded.has(full) }));
}

function hostFilesNote({ hostFiles = [] }: FullEntry): string[] {
  const hosts = [...new Set(hostFiles.map(({ host }) => host))];
  return hosts.length === 0
    ? []
    : [
        ownText({
          en: `files of ${hosts.join(' and ')}`,
          zh: `含 ${hosts.join('、')} 的文件`,
        }),
      ];
}

function notesOf({ cause, stale }: FullManifest, isSuperseded: boolean): string[] {
  const causeLabels: Record<string, string> = {
    compact: ownText({ en: 'compacted', zh: '由压缩生成' }),
    import: ownText({ en: 'imported', zh: '导入' }),
  };
  return [
    causeLabels[cause],
    stale === true ? ownText({ en: 'stale', zh: '可能过时' }) : undefined,
    isSuperseded ? ownText({ en: 'superseded', zh: '已被取代' }) : undefined,
  ].filter((note) => note !== undefined);
}

/** Returns the number and size of the deltas between this full snapshot and the next. */
function deltasAfter({ fulls, deltas }: TimelineInventory, full: FullEntry): { count: number; bytes: number } {
  const next = fulls.find(({ revision }) => revision > full.revision)?.revision ?? Infinity;
  // If several full snapshots have the same revision, the deltas count only for the last of them.
  const isLastAtRevision = fulls.findLast(({ revision }) => revision === full.revision) === full;
  const own = isLastAtRevision ? deltas.filter(({ last }) => last > full.revision && last <= next) : [];
  return { count: own.length, bytes: totalBytes(own) };
}

function shownTime(timeMs: number | undefined): string {
  return timeMs === undefined || timeMs === 0 ? '' : formatReached(timeMs);
}
