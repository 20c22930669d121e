import { gaps } from '../../repository/planning/promised.ts';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { describeGap } from '../../repository/planning/not-restorable.ts';
import { groupDoubts } from '../../repository/proofs/proof-doubts.ts';
import type { Finding } from './verify-report.ts';

/** Returns the problems that the listing and the manifests alone show. If `timeline` is given, only that timeline is checked. */
export function listingFindings(inventory: Inventory, timeline?: number): Finding[] {
  const isSelected = (candidate: { timeline: number }): boolean =>
    timeline === undefined || candidate.timeline === timeline;
  // Find the newest timeline that has a full snapshot. It is normal for an earlier timeline to have no full snapshot left. Garbage
  // collection deletes a timeline's full snapshots before its deltas, and never deletes the record that describes the timeline.
  const newestWithFull = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? 0;
  const promisedTimelines = new Set(inventory.promise?.record?.timelines.map((one) => one.timeline));
  // An old timeline without a full snapshot has expired if it has no deltas either, or if garbage collection has recorded it.
  const hasExpired = (candidate: TimelineInventory): boolean =>
    candidate.timeline < newestWithFull && (candidate.deltas.length === 0 || promisedTimelines.has(candidate.timeline));
  return [
    ...inventory.damaged.map(({ key, reason, isUnavailable }): Finding => {
      const remedy =
        'Restores skip this object. The report shows what can still be restored. Do not delete the object until you know what damaged it.';
      return { id: 'unusable', kind: isUnavailable ? 'note' : 'damaged', what: key, why: reason, remedy };
    }),
    ...inventory.incomplete.map(({ key, missing }): Finding => {
      if (missing === 'data') {
        const remedy =
          'Find out what deleted the snapshot. etcd-ops did not, because it always deletes the manifest (metadata file) before the snapshot.';
        return {
          id: 'full-gone',
          kind: 'damaged',
          what: key,
          why: 'the full snapshot of this manifest is missing',
          remedy,
        };
      }
      const why = 'it has no manifest (metadata file), so its upload is still running or was interrupted';
      return {
        id: 'no-manifest',
        kind: 'note',
        what: key,
        why,
        remedy: 'If the upload does not finish, garbage collection deletes the incomplete snapshot later.',
      };
    }),
    ...groupDoubts(inventory.doubts ?? []).map(({ key, reason }): Finding => {
      const remedy = 'Restores use other backups where possible. See docs/operations/proofs.md#a-proof-failed.';
      return { id: 'in-doubt', kind: 'failed', what: key, why: reason, remedy };
    }),
    ...gaps(inventory)
      .filter(isSelected)
      .map((gap): Finding => {
        const remedy =
          'These revisions were deleted or never captured. Copy the backups back from another store, or see docs/operations/retention.md#lost-backups.';
        return { id: 'gap', kind: 'partial', what: `timeline ${gap.timeline}`, why: describeGap(gap), remedy };
      }),
    ...inventory.timelines
      .filter((candidate) => isSelected(candidate) && candidate.fulls.length === 0 && !hasExpired(candidate))
      .map((candidate): Finding => {
        const remedy =
          'If a daemon backs up this cluster, it takes a full snapshot automatically. Otherwise, take a full snapshot yourself.';
        return {
          id: 'no-full',
          kind: 'partial',
          what: `timeline ${candidate.timeline}`,
          why: 'it has no full snapshot yet',
          remedy,
        };
      }),
    ...(inventory.foreign.length === 0
      ? []
      : [
          {
            id: 'foreign' as const,
            kind: 'note' as const,
            what: `${inventory.foreign.length} other files`,
            why: `they were not written by etcd-ops: ${inventory.foreign.slice(0, 3).join(', ')}`,
            remedy: 'etcd-ops ignores these files.',
          },
        ]),
  ];
}
