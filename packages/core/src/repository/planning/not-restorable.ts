import { EtcdOpsError } from '../../base/errors.ts';
import type { Surface } from '../../base/remedy/remedy.ts';
import { revisionsText } from '../../base/revisions-text.ts';
import { holesOf, raisesOf, rangesOf, type Gap, type RestorableRange } from './coverage.ts';
import type { Inventory, TimelineInventory } from '../inventory.ts';
import { parseObjectKey } from '../keys/object-key.ts';

/** The maximum number of restorable revision ranges that an error message lists. A repository may have hundreds. */
const RANGES_NAMED_MAX = 5;

/**
 * Returns the error for a repository without a usable full snapshot. Either there is no snapshot (NO_BACKUP), or all are damaged
 * (OBJECT_DAMAGED, MANIFEST_DAMAGED). The codes differ so that monitoring can distinguish the two cases.
 */
export function noBackup(inventory: Inventory, timeline?: number): EtcdOpsError {
  const { cluster, incomplete, damaged } = inventory;
  const where = timeline === undefined ? '' : `, timeline ${timeline},`;
  const extras = [
    incomplete.length === 0 ? undefined : `${incomplete.length} incomplete`,
    damaged.length === 0 ? undefined : `${damaged.length} damaged (${damaged[0]!.key}: ${damaged[0]!.reason})`,
  ].filter((text) => text !== undefined);
  const found = extras.length === 0 ? '' : `; found: ${extras.join(', ')}`;
  const facts = {
    cluster,
    timeline,
    incomplete: incomplete.length,
    damaged: damaged.length,
    key: damaged[0]?.key ?? incomplete[0]?.key,
  };
  const message = `Cluster ${cluster}${where} has no complete full snapshot${found}`;
  const code = codeOfDamage(damaged, timeline);
  if (code === undefined && incomplete.length === 0) {
    return new EtcdOpsError('NO_BACKUP', {
      message,
      facts,
      ...(timeline === undefined
        ? {}
        : {
            remedy: (say) => ({
              en: `${say.command('list')} shows the timelines.`,
              zh: `${say.command('list')} 会列出各时间线。`,
            }),
          }),
    });
  }
  return new EtcdOpsError(code ?? 'NO_BACKUP', {
    message,
    facts,
    remedy: (say) => ({
      en: `If the cluster is still running, take a new full snapshot with ${say.command('snapshot', '--once', '--like-daemon')}. Otherwise recover an undamaged copy of these files; ${say.command('list')} shows all of them.`,
      zh: `如果集群仍在运行，请执行 ${say.command('snapshot', '--once', '--like-daemon')} 重新做一次全量备份；否则请找回这些文件的完好副本，${say.command('list')} 会列出它们。`,
    }),
  });
}

/** Returns the error code for the newest damaged full snapshot. */
function codeOfDamage(
  damaged: Inventory['damaged'],
  timeline: number | undefined,
): 'OBJECT_DAMAGED' | 'MANIFEST_DAMAGED' | undefined {
  const kinds = damaged.flatMap(({ key }) => {
    const parsed = parseObjectKey(key);
    if (parsed?.kind !== 'full' && parsed?.kind !== 'manifest') return [];
    const full = parsed.kind === 'full' ? parsed : parseObjectKey(parsed.fullKey);
    const isInTimeline = timeline === undefined || (full?.kind === 'full' && full.timeline === timeline);
    return isInTimeline ? [parsed.kind] : [];
  });
  const newest = kinds.at(-1);
  if (newest === undefined) return undefined;
  return newest === 'full' ? 'OBJECT_DAMAGED' : 'MANIFEST_DAMAGED';
}

/**
 * Returns the error for a revision that cannot be restored. The error names the nearest restorable revisions, and the gap that contains the
 * revision, if any. `all` also includes the timelines that were not searched.
 */
export function revisionNotRestorable(
  timelines: readonly TimelineInventory[],
  revision: number,
  all = timelines,
): EtcdOpsError {
  const ranges = timelines.flatMap(rangesOf);
  const gap = timelines
    .flatMap((timeline) => holesOf(timeline, rangesOf(timeline)))
    .find((found) => isInGap(found, revision));
  const below = nearest(
    ranges.filter((range) => range.to < revision),
    (range) => revision - range.to,
  );
  const above = nearest(
    ranges.filter((range) => range.from > revision),
    (range) => range.from - revision,
  );
  const neighbours = [
    below === undefined ? undefined : `${below.to}${inTimeline(below.timeline, timelines)} before it`,
    above === undefined ? undefined : `${above.from}${inTimeline(above.timeline, timelines)} after it`,
  ].filter((text) => text !== undefined);
  // A timeline that was not searched may have the revision.
  const otherTimeline = all.flatMap(rangesOf).findLast(({ from, to }) => from <= revision && revision <= to)?.timeline;
  // The revision may be among those that a revision bump skipped.
  const bump = timelines
    .flatMap((timeline) => raisesOf(timeline))
    .find(({ origin, after }) => revision > Math.max(after, origin.revision) && revision < origin.startsAt);
  const neverExisted = bump && ` It never existed: a restore bumped the revision to ${bump.origin.startsAt}.`;
  const why = neverExisted ?? (gap === undefined ? '' : ` It lies in a gap: ${describeGap(gap)}.`);
  const message = `Revision ${revision} cannot be restored.${why} Nearest restorable revisions: ${neighbours.join(', ')}`;
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message,
    remedy: (say) => `Restorable: ${describeRanges(ranges)}.${adviseTimeline(revision, otherTimeline, all, say)}`,
    facts: {
      revision,
      heldBy: otherTimeline,
      timelines: all.length,
      below: below?.to,
      above: above?.from,
      ranges: shortRanges(ranges),
      ...(gap === undefined
        ? {}
        : { gapFirst: gap.after + 1, gapLast: gap.before === undefined ? undefined : gap.before - 1 }),
    },
  });
}

function adviseTimeline(
  revision: number,
  otherTimeline: number | undefined,
  all: readonly TimelineInventory[],
  say: Surface,
): string {
  if (otherTimeline !== undefined) {
    return ` Timeline ${otherTimeline} contains revision ${revision}: use ${say.option('timeline', otherTimeline)}.`;
  }
  return all.length > 1 ? ` Use ${say.option('timeline')} to select another timeline.` : '';
}

/** `time` is the requested time. `beginsAt` is set if it is before the first backup. */
export function timeNotRestorable(
  message: string,
  timelines: readonly TimelineInventory[],
  time?: string,
  beginsAt?: string,
): EtcdOpsError {
  return new EtcdOpsError('TIME_NOT_RESTORABLE', {
    message,
    remedy: `Restorable: ${describeRanges(timelines.flatMap(rangesOf))}.`,
    facts: { time, beginsAt, ranges: shortRanges(timelines.flatMap(rangesOf)) },
  });
}

/** Formats ranges as `1-120, 200-340`, which needs no translation. */
function shortRanges(ranges: readonly RestorableRange[]): string {
  return ranges
    .slice(-RANGES_NAMED_MAX)
    .map(({ from, to }) => `${from}-${to}`)
    .join(', ');
}

/** Describes a gap as far as it is known: `revisions 101 to 199 of timeline 1 are not in any backup chain`. */
export function describeGap(gap: Gap): string {
  const first = gap.after + 1;
  const captured =
    gap.capturedTo === undefined ? '' : `, though deltas contain some changes up to revision ${gap.capturedTo}`;
  if (gap.before === undefined) return `there is no unbroken backup chain from revision ${first} on${captured}`;
  const last = gap.before - 1;
  return `${revisionsText(first, last)} of timeline ${gap.timeline} ${first === last ? 'is' : 'are'} not in any backup chain${captured}`;
}

export function describeRanges(ranges: readonly RestorableRange[]): string {
  const named = ranges.slice(-RANGES_NAMED_MAX).map((range) => {
    const times =
      range.fromTimeMs === undefined || range.toTimeMs === undefined
        ? ''
        : `, ${new Date(range.fromTimeMs).toISOString()} to ${new Date(range.toTimeMs).toISOString()}`;
    return `${revisionsText(range.from, range.to)} (timeline ${range.timeline}${times})`;
  });
  const more = ranges.length > RANGES_NAMED_MAX ? `${ranges.length - RANGES_NAMED_MAX} older ranges, ` : '';
  return `${more}${named.join(', ')}`;
}

function isInGap(gap: Gap, revision: number): boolean {
  return revision > gap.after && revision < (gap.before ?? Infinity);
}

function nearest(
  ranges: readonly RestorableRange[],
  distance: (range: RestorableRange) => number,
): RestorableRange | undefined {
  return ranges.reduce<RestorableRange | undefined>(
    (best, range) => (best === undefined || distance(range) < distance(best) ? range : best),
    undefined,
  );
}

/** Names the timeline only if there are several. */
function inTimeline(timeline: number, all: readonly TimelineInventory[]): string {
  return all.length > 1 ? ` (timeline ${timeline})` : '';
}
