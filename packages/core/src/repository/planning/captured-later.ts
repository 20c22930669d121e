import { EtcdOpsError } from '../../base/errors.ts';
import { missingRevisionsText } from '../../base/revisions-text.ts';
import type { Inventory, TimelineInventory } from '../inventory.ts';
import { parseObjectKey } from '../keys/object-key.ts';
import { Warning } from '../../base/warnings.ts';

/** Describes backups that are newer than the newest restorable revision, based on the store's listing. */
export interface CapturedLater {
  /** The timeline and the revision at which the restorable backups end. */
  timeline: number;
  revision: number;
  /** The timeline of the newer backups. It is either `timeline`, or a later timeline that has no full snapshot. */
  laterTimeline: number;
  /** The highest revision in the names of the later objects. */
  capturedTo: number;
  /** The lowest revision in readable deltas after the gap; absent when there are none. */
  resumesAt?: number;
  /** Later objects that exist but cannot be used. */
  unusable: { key: string; reason: string }[];
}

export interface CapturedLaterOptions {
  /** Set this to check only the given timeline, and to ignore newer ones. It is set if the user requested the timeline by number. */
  only?: boolean;
  /** Ignores newer timelines that began after this time. By default, all of them are considered. */
  timeMs?: number;
}

/**
 * Looks for anything that was captured after `revision`, the last restorable revision of `timeline`. It finds deltas after a gap, damaged
 * or incomplete deltas and full snapshots, and newer timelines that have deltas but no full snapshot. Snapshots without a manifest are
 * ignored, because their upload never finished.
 */
export function capturedLater(
  inventory: Inventory,
  { timeline, revision }: { timeline: number; revision: number },
  { only = false, timeMs = Infinity }: CapturedLaterOptions = {},
): CapturedLater | undefined {
  const unusable = unusableIn(inventory);
  const newer = inventory.timelines.filter((one) => one.timeline > timeline && hadBegun(one, timeMs));
  const timelineNumbers = new Set([...newer.map((one) => one.timeline), ...unusable.map((one) => one.timeline)]);
  // Check the plan's own timeline first, and then the later ones, newest first.
  const candidates = [
    timeline,
    ...[...timelineNumbers].filter((one) => !only && one > timeline).toSorted((a, b) => b - a),
  ];
  for (const laterTimeline of candidates) {
    const found = inventory.timelines.find((one) => one.timeline === laterTimeline);
    if (found !== undefined && !hadBegun(found, timeMs)) continue;
    // In a later timeline, every revision counts.
    const afterRevision = laterTimeline === timeline ? revision : 0;
    const deltas = found?.deltas.filter(({ last }) => last > afterRevision) ?? [];
    const unusableLater = unusable.filter((one) => one.timeline === laterTimeline && one.to > afterRevision);
    if (deltas.length === 0 && unusableLater.length === 0) continue;
    const capturedTo = Math.max(
      deltas.reduce((highest, { last }) => Math.max(highest, last), 0),
      unusableLater.reduce((highest, { to }) => Math.max(highest, to), 0),
    );
    return {
      timeline,
      revision,
      laterTimeline,
      capturedTo,
      ...(deltas.length === 0 ? {} : { resumesAt: deltas[0]!.first }),
      unusable: unusableLater.map(({ key, reason }) => ({ key, reason })),
    };
  }
  return undefined;
}

/** Describes the gap and the unusable objects: `revisions 51 to 105 are missing, though later deltas reach revision 151`. */
export function describeLater(later: CapturedLater): string {
  const { timeline, revision, laterTimeline, capturedTo, resumesAt, unusable } = later;
  const [first] = unusable;
  const others = unusable.length > 1 ? `, and ${unusable.length - 1} more` : '';
  const unusableText = first === undefined ? '' : `: ${first.key} (${first.reason}${others})`;
  if (laterTimeline !== timeline) {
    return `timeline ${laterTimeline} has changes up to revision ${capturedTo}, but no usable full snapshot${unusableText}`;
  }
  if (resumesAt === undefined) return `backups up to revision ${capturedTo} exist, but cannot be used${unusableText}`;
  const [gapFirst, gapLast] = [revision + 1, resumesAt - 1];
  return `${missingRevisionsText(gapFirst, gapLast)}, though later deltas reach revision ${capturedTo}${unusableText}`;
}

/** Warns that a restore of the newest backup will omit later revisions, which were captured but cannot be restored. */
export function laterWarning(later: CapturedLater): Warning {
  const { timeline, revision, laterTimeline, capturedTo, resumesAt, unusable } = later;
  const gap = resumesAt === undefined ? {} : { gapFirst: revision + 1, gapLast: resumesAt - 1 };
  return new Warning('moreCaptured', {
    description: describeLater(later),
    capturedTo,
    unusable: unusable[0] === undefined ? '' : `${unusable[0].key} (${unusable[0].reason})`,
    ...(laterTimeline === timeline ? gap : { laterTimeline }),
  });
}

/** Returns the error for a request to restore the newest state when only an older state is restorable. */
export function newestNotRestorable(later: CapturedLater): EtcdOpsError {
  const { timeline, revision, laterTimeline, capturedTo, resumesAt, unusable } = later;
  return new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: `Revision ${revision} of timeline ${timeline} is the newest that can be restored, but later changes were captured: ${describeLater(later)}`,
    remedy: (say) =>
      `Recover the missing objects from a copy of the repository or from old object versions in the bucket. Or restore an older state: \`restore --revision ${revision} --timeline ${timeline}\`, or ${say.option('allow-older')} for the newest restorable revision.`,
    facts: {
      revision,
      timeline,
      capturedTo,
      laterTimeline: laterTimeline === timeline ? undefined : laterTimeline,
      gapFirst: laterTimeline === timeline ? revision + 1 : undefined,
      gapLast: laterTimeline !== timeline || resumesAt === undefined ? undefined : resumesAt - 1,
      key: unusable[0]?.key,
    },
  });
}

/** A timeline without a record counts as begun, because its start is unknown. */
function hadBegun({ record }: TimelineInventory, timeMs: number): boolean {
  return record === undefined || Date.parse(record.startedAt) <= timeMs;
}

interface Unusable {
  key: string;
  reason: string;
  timeline: number;
  /** The last revision in the object, according to the object's name. */
  to: number;
}

/** Returns the damaged backups, and the manifests whose full snapshot is missing. */
function unusableIn({ damaged, incomplete }: Inventory): Unusable[] {
  const withoutData = incomplete.filter(({ missing }) => missing === 'data');
  return [...damaged, ...withoutData.map(({ key }) => ({ key, reason: 'its full snapshot is missing' }))].flatMap(
    ({ key, reason }): Unusable[] => {
      const parsed = parseObjectKey(key);
      if (parsed?.kind === 'delta') return [{ key, reason, timeline: parsed.timeline, to: parsed.last }];
      if (parsed?.kind !== 'full' && parsed?.kind !== 'manifest') return [];
      return [{ key, reason, timeline: parsed.timeline, to: parsed.revision }];
    },
  );
}
