import type { Checkpoint, Compared, Orders } from '@etcd-ops/actions';
import { emitJson, emitText } from '../output/emit.ts';
import { formatAgo, formatCount, formatReached, formatTime, renderTable, terminalLanguage } from '@etcd-ops/messages';
import type { ClientChanges } from './client-changes.ts';
import type { SourceHead } from './mirror-context.ts';
import { MIRROR_TEXTS } from './mirror-texts.ts';

type Output = 'table' | 'json';

/** Tells what a single run did. */
export function emitMirrored(
  checkpoint: Checkpoint,
  { hasChanged, endpoints, output }: { hasChanged: boolean; endpoints: readonly string[]; output: Output },
): void {
  const { source, revision, observedMs } = checkpoint;
  if (output === 'json') return emitJson({ changed: hasChanged, ...positionOf(checkpoint) });
  const reached = observedMs === undefined ? '' : `, ${formatReached(observedMs)}`;
  const { mirrored } = MIRROR_TEXTS[terminalLanguage()];
  emitText(mirrored(endpoints.join(', '), hasChanged, source.cluster, `${formatCount(revision)}${reached}`));
}

export interface ShownMirror {
  name: string;
  checkpoint: Checkpoint | undefined;
  orders: Orders;
  /** Undefined: unknown. */
  head: SourceHead | undefined;
  leases: number;
  /** The last scheduled comparison. */
  compared: Compared | undefined;
  /** Only after a promotion. */
  changes?: ClientChanges | undefined;
  nowMs: number;
}

export type MirrorPhase = 'new' | 'copying' | 'following' | 'paused' | 'stopped' | 'promoted';

export function emitMirror(mirror: ShownMirror, output: Output): void {
  const { name, checkpoint, orders, head, leases, compared, changes, nowMs } = mirror;
  const state = stateOf(mirror);
  // After a fork of the source, revisions of both timelines cannot be subtracted.
  const behind =
    checkpoint === undefined || head?.timeline !== checkpoint.source.timeline
      ? undefined
      : Math.max(0, head.revision - checkpoint.revision);
  const lagSeconds = lagOf(checkpoint, behind, nowMs);
  const skips = (orders.skips ?? []).map((skip) =>
    'revision' in skip ? skip : { deletionsBelow: skip.deletionsBelow, before: new Date(skip.beforeMs).toISOString() },
  );
  const promoteAt = orders.promotedMs === undefined ? orders.promoteAt : undefined;
  if (output === 'json') {
    return emitJson({
      name,
      state,
      ...(checkpoint === undefined ? {} : positionOf(checkpoint)),
      leases,
      skips,
      ...(head === undefined ? {} : { headRevision: head.revision }),
      ...(behind === undefined ? {} : { behindRevisions: behind }),
      ...(lagSeconds === undefined ? {} : { lagSeconds }),
      ...(checkpoint?.changedKey === undefined ? {} : { changedKey: checkpoint.changedKey }),
      ...(compared === undefined ? {} : { compared: comparedFields(compared) }),
      ...(promoteAt === undefined ? {} : { promoteAt }),
      ...(changes === undefined ? {} : { clients: changes }),
      ...(orders.promotedMs === undefined ? {} : { promotedAt: new Date(orders.promotedMs).toISOString() }),
    });
  }
  const texts = MIRROR_TEXTS[terminalLanguage()];
  const { word } = texts;
  const rows: [string, string][] = [['state', word(state)]];
  if (checkpoint !== undefined) {
    const { source, prefix, toPrefix, revision, observedMs } = checkpoint;
    const reached = observedMs === undefined ? '' : `, ${formatReached(observedMs)}`;
    rows.push(['source', texts.source(source.cluster, source.timeline)]);
    rows.push(['keys', `${prefix === '' ? word('all') : prefix}${prefix === toPrefix ? '' : ` -> ${toPrefix}`}`]);
    rows.push(['revision', `${formatCount(revision)}${reached}`]);
  }
  if (behind !== undefined) {
    const age = lagSeconds === undefined ? '' : `, ${formatCount(Math.round(lagSeconds))} s`;
    rows.push(['behind', `${texts.revisions(behind)}${age}`]);
  }
  if (promoteAt !== undefined) {
    rows.push(['ends at', promoteAt === 'latest' ? word('the newest revision') : `revision ${formatCount(promoteAt)}`]);
  }
  if (leases > 0) rows.push(['leases', formatCount(leases)]);
  for (const skip of skips) {
    rows.push(['skips', 'revision' in skip ? `revision ${skip.revision}` : texts.deletionsBelow(skip.deletionsBelow)]);
  }
  if (checkpoint?.changedKey !== undefined) rows.push(['written by another client', checkpoint.changedKey]);
  if (compared !== undefined) rows.push(...comparedRows(compared, nowMs));
  emitText(
    renderTable(
      [`${word('mirror')} ${name}`, ''],
      rows.map(([label, text]) => [word(label), text]),
    ),
  );
}

const SHOWN_MAX = 10;

function comparedRows({ atMs, keys, differences, named }: Compared, nowMs: number): [string, string][] {
  const at = new Date(atMs).toISOString();
  const language = terminalLanguage();
  const { word, outcome, more: andMore } = MIRROR_TEXTS[language];
  const more = differences - Math.min(named.length, SHOWN_MAX);
  return [
    ['compared', `${formatTime(at)} (${formatAgo(at, nowMs, language)}): ${outcome(keys, differences)}`],
    ...named.slice(0, SHOWN_MAX).map(({ key, difference }): [string, string] => [`  ${word(difference)}`, key]),
    ...(more > 0 && differences > 0 ? [['', andMore(more)] satisfies [string, string]] : []),
    ...(differences === 0
      ? []
      : [[`  ${word('do')}`, '`etcd-ops mirror compare --repair`'] satisfies [string, string]]),
  ];
}

function comparedFields({ atMs, revision, keys, differences, named }: Compared): object {
  return { at: new Date(atMs).toISOString(), revision, keys, differences, named };
}

function stateOf({ checkpoint, orders }: ShownMirror): MirrorPhase {
  if (orders.promotedMs !== undefined) return 'promoted';
  if (checkpoint === undefined) return 'new';
  if (checkpoint.changedKey !== undefined) return 'stopped';
  if (orders.paused === true) return 'paused';
  return checkpoint.copying === true ? 'copying' : 'following';
}

/** Age of the target's state; 0 when the source has nothing newer. */
function lagOf(checkpoint: Checkpoint | undefined, behind: number | undefined, nowMs: number): number | undefined {
  if (behind === 0) return 0;
  if (checkpoint?.observedMs === undefined) return undefined;
  return Math.max(0, nowMs - checkpoint.observedMs) / 1_000;
}

function positionOf({ source, prefix, toPrefix, revision, observedMs, part }: Checkpoint): object {
  return {
    cluster: source.cluster,
    clusterId: source.clusterId,
    timeline: source.timeline,
    prefix,
    toPrefix,
    revision,
    ...(observedMs === undefined ? {} : { observedAt: new Date(observedMs).toISOString() }),
    ...(part === undefined ? {} : { part }),
  };
}
