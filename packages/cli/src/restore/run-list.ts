import {
  describeFulls,
  gaps,
  markedKeys,
  noBackup,
  readProofs,
  restorableRanges,
  seenMsOf,
  supersededFulls,
  type ForeignRepository,
  type FullEntry,
  type FullManifest,
  type Gap,
  type Inventory,
  type Proofs,
  type PinRecord,
  type TimelineInventory,
} from '@etcd-ops/core';
import { describeOther, findForeign, LAYOUT_NAMES, otherLayoutLine } from '../layouts/other-layout.ts';
import { readLayout } from '../layouts/read-layout.ts';
import type { LayoutOptions } from '../options/layout-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { formatBytes, formatCount, formatNumberOf, formatReached, formatTime, renderTable } from '@etcd-ops/messages';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { describeProofs, proofLines } from './describe-proofs.ts';
import { formerNameLines } from '@etcd-ops/actions';
import { ownWarnings } from '../output/own-warnings.ts';

const SHOWN_MAX = 20;
const NO_PROOFS: Proofs = { chains: [], edges: [], provenChains: [], damaged: [] };

/** Prints what is stored and what can be restored. @throws EtcdOpsError NO_BACKUP for a repository without a full, OBJECT_DAMAGED or MANIFEST_DAMAGED when all of its fulls are damaged. */
export async function runList(
  options: ChosenStoreOptions & LayoutOptions & { output: 'table' | 'json' },
): Promise<void> {
  const { store, inventory, foreign } = await readLayout(options);
  const layout = foreign?.layout ?? 'native';
  const proofs = foreign === undefined ? await readProofs(store, options.clusterName) : NO_PROOFS;
  const beside = foreign === undefined ? await findForeign(store, options.clusterName, undefined) : undefined;
  const other = beside === undefined ? undefined : describeOther(options, beside);
  if (options.output === 'json') emitJson({ layout, ...describe(inventory, proofs), otherLayout: other });
  else if (foreign !== undefined) emitText([...foreignLines(foreign), renderInventory(inventory)].join('\n'));
  // Empty tables would only distract from the message below.
  else if (holdsAnything(inventory)) {
    const behind = other === undefined ? [] : ['', otherLayoutLine(other)];
    emitText([renderInventory(inventory), ...proofLines(inventory, proofs), ...behind].join('\n'));
  }
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) {
    throw noBackup(inventory);
  }
}

function holdsAnything({ timelines, incomplete, damaged, foreign }: Inventory): boolean {
  return timelines.length + incomplete.length + damaged.length + foreign.length > 0;
}

/** The names guarantee only one revision of each full, although it may hold more history. */
function foreignLines({ layout }: ForeignRepository): string[] {
  return [`Written by ${LAYOUT_NAMES[layout]}; listed by object names only. Fulls may hold older revisions, too.`, ''];
}

function describe(inventory: Inventory, proofs: Proofs): Record<string, unknown> {
  return {
    cluster: inventory.cluster,
    formerCluster: inventory.formerCluster,
    restorable: restorableRanges(inventory).map(({ fromTimeMs, toTimeMs, ...range }) => ({
      ...range,
      fromTime: iso(fromTimeMs),
      toTime: iso(toTimeMs),
    })),
    gaps: gaps(inventory),
    proofs: describeProofs(proofs),
    doubts: inventory.doubts ?? [],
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
    pins: pinsOf(inventory).map(describePin),
    markedForRemoval: inventory.retention?.marks.flatMap(markedKeys) ?? [],
  };
}

export function renderInventory(inventory: Inventory, terminalWidth?: number): string {
  const ranges = restorableRanges(inventory).map(({ timeline, from, to, fromTimeMs, toTimeMs }) => [
    String(timeline),
    formatCount(from),
    formatCount(to),
    shownTime(fromTimeMs),
    shownTime(toTimeMs),
  ]);
  const fulls = inventory.timelines.flatMap((timeline) =>
    withNotes(timeline.fulls).map(({ full, isSuperseded }) => {
      const { revision, bytes, manifest, key } = full;
      const followers = deltasBehind(timeline, full);
      return [
        String(timeline.timeline),
        formatCount(revision),
        shownTime(seenMsOf(full) ?? full.createdAtMs),
        formatBytes(bytes),
        followers.count === 0 ? '' : `${formatCount(followers.count)}, ${formatBytes(followers.bytes)}`,
        [...notesOf(manifest, isSuperseded), ...hostsOf(full)].join(', '),
        key,
      ];
    }),
  );
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  const deltaBytes = deltas.reduce((sum, { bytes }) => sum + bytes, 0);
  const fullBytes = inventory.timelines
    .flatMap((timeline) => timeline.fulls)
    .reduce((sum, { bytes }) => sum + bytes, 0);
  const shown = fulls.slice(-SHOWN_MAX);
  return [
    ...ownWarnings(formerNameLines(inventory)).flatMap((said) => [said, '']),
    'Restorable',
    renderTable(['timeline', 'from revision', 'to revision', 'from time', 'to time'], ranges, terminalWidth),
    '',
    fulls.length > shown.length ? `Fulls (the newest ${shown.length} of ${fulls.length})` : 'Fulls',
    renderTable(['timeline', 'revision', 'taken', 'size', 'deltas behind it', 'note', 'key'], shown, terminalWidth),
    '',
    `${formatNumberOf(fulls.length, 'full')} and ${formatNumberOf(deltas.length, 'delta')}, ${formatBytes(fullBytes + deltaBytes)}`,
    ...inventory.timelines.flatMap(forkLine),
    ...gaps(inventory).map(gapLine),
    ...pinsOf(inventory).map(pinLine),
    ...markedLines(inventory),
    ...inventory.incomplete.map(({ key, missing }) => `Incomplete: ${key} has no ${missing}`),
    ...inventory.damaged.map(({ key, reason }) => `Damaged: ${key}: ${reason}`),
    ...(inventory.foreign.length === 0
      ? []
      : [`Files not written by etcd-ops, left alone: ${inventory.foreign.length}`]),
  ].join('\n');
}

function gapLine({ timeline, after, before }: Gap): string {
  const end = before === undefined ? 'onwards' : `to ${formatCount(before - 1)}`;
  return `Gap: timeline ${timeline}, revisions ${formatCount(after + 1)} ${end} cannot be restored`;
}

function describePin({ id, timeline, revision, full, time, reason, createdAt, until }: PinRecord): unknown {
  return { id, timeline, revision, full, time, reason, createdAt, until };
}

/** Pins that have not expired. */
function pinsOf({ retention }: Inventory): PinRecord[] {
  const nowMs = Date.now();
  const pins = (retention?.pins ?? []).map(({ record }) => record);
  return pins.filter(({ until }) => until === undefined || Date.parse(until) > nowMs);
}

function pinLine({ id, timeline, revision, reason, until }: PinRecord): string {
  const end = until === undefined ? '' : ` until ${formatTime(until)}`;
  return `Pinned${end}: revision ${formatCount(revision)} of timeline ${timeline}: ${reason} (${id})`;
}

function markedLines({ retention }: Inventory): string[] {
  const count = retention?.marks.flatMap(markedKeys).length ?? 0;
  return count === 0
    ? []
    : [`Marked for removal: ${formatNumberOf(count, 'object')}; \`etcd-ops gc plan\` shows the reasons`];
}

/** Reports a cluster that did not continue from the captured state, so that users notice it at once. */
function forkLine({ timeline, record }: TimelineInventory): string[] {
  if (record === undefined || record.cause === 'first') return [];
  return [
    `Timeline ${timeline}: begun at revision ${formatCount(record.startedAtRevision)}, because the cluster did not continue from what was captured (${record.cause})`,
  ];
}

function withNotes(fulls: readonly FullEntry[]): { full: FullEntry; isSuperseded: boolean }[] {
  const superseded = supersededFulls(fulls);
  return fulls.map((full) => ({ full, isSuperseded: superseded.has(full) }));
}

/** Hosts whose files are beside the full. */
function hostsOf({ hostFiles = [] }: FullEntry): string[] {
  return hostFiles.length === 0 ? [] : [`files of ${hostFiles.map(({ host }) => host).join(' and ')}`];
}

function notesOf({ cause, stale }: FullManifest, isSuperseded: boolean): string[] {
  const made: Record<string, string> = { compact: 'compacted', import: 'imported' };
  return [made[cause], stale === true ? 'stale' : undefined, isSuperseded ? 'superseded' : undefined].filter(
    (note) => note !== undefined,
  );
}

/** Returns the deltas that follow this full and no later one. */
function deltasBehind({ fulls, deltas }: TimelineInventory, full: FullEntry): { count: number; bytes: number } {
  const next = fulls.find(({ revision }) => revision > full.revision)?.revision ?? Infinity;
  const isLast = fulls.findLast(({ revision }) => revision === full.revision) === full;
  const own = isLast ? deltas.filter(({ last }) => last > full.revision && last <= next) : [];
  return { count: own.length, bytes: own.reduce((sum, { bytes }) => sum + bytes, 0) };
}

function shownTime(timeMs: number | undefined): string {
  return timeMs === undefined || timeMs === 0 ? '' : formatReached(timeMs);
}

function iso(timeMs: number | undefined): string | undefined {
  return timeMs === undefined || timeMs === 0 ? undefined : new Date(timeMs).toISOString();
}
