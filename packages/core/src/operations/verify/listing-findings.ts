import { gaps } from '../../repository/planning/promised.ts';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { describeGap } from '../../repository/planning/not-restorable.ts';
import { groupDoubts } from '../../repository/proofs/proof-doubts.ts';
import type { Finding } from './verify-report.ts';

/** Returns the problems that `verify` can find from the listing and the manifests alone. `timeline` limits them to one timeline. */
export function listingFindings(inventory: Inventory, timeline?: number): Finding[] {
  const isMeant = (found: { timeline: number }): boolean => timeline === undefined || found.timeline === timeline;
  // Retention leaves the record of an earlier timeline behind, and removes its deltas after its fulls.
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? 0;
  const recorded = new Set(inventory.promise?.record?.timelines.map((one) => one.timeline));
  const hasExpired = (found: TimelineInventory): boolean =>
    found.timeline < newest && (found.deltas.length === 0 || recorded.has(found.timeline));
  return [
    ...inventory.damaged.map(({ key, reason, isUnavailable }): Finding => {
      const remedy = 'Restores avoid it; what can still be restored is shown. Keep it until you know the cause.';
      return { id: 'unusable', kind: isUnavailable ? 'note' : 'damaged', what: key, why: reason, remedy };
    }),
    ...inventory.incomplete.map(({ key, missing }): Finding => {
      if (missing === 'data') {
        const remedy = 'Look for what deleted it: nothing of etcd-ops removes data before its manifest.';
        return { id: 'full-gone', kind: 'damaged', what: key, why: 'its full is gone', remedy };
      }
      const why = 'it has no manifest: an upload that is running, or was interrupted';
      return {
        id: 'no-manifest',
        kind: 'note',
        what: key,
        why,
        remedy: 'The garbage collector removes it when it is old enough.',
      };
    }),
    ...groupDoubts(inventory.doubts ?? []).map(({ key, reason }): Finding => {
      const remedy = 'Restores avoid it where they can. See "A proof failed" in docs/operations/proofs.md.';
      return { id: 'in-doubt', kind: 'failed', what: key, why: reason, remedy };
    }),
    ...gaps(inventory)
      .filter(isMeant)
      .map((gap): Finding => {
        const remedy =
          'It was deleted or never captured. Bring it back from a copy, or see "Lost backups" in docs/operations/retention.md.';
        return { id: 'gap', kind: 'partial', what: `timeline ${gap.timeline}`, why: describeGap(gap), remedy };
      }),
    ...inventory.timelines
      .filter((found) => isMeant(found) && found.fulls.length === 0 && !hasExpired(found))
      .map((found): Finding => {
        const remedy = 'For a managed cluster, a full snapshot of it follows by itself; otherwise take one.';
        return {
          id: 'no-full',
          kind: 'partial',
          what: `timeline ${found.timeline}`,
          why: 'it has no full yet',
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
            why: `they are not etcd-ops': ${inventory.foreign.slice(0, 3).join(', ')}`,
            remedy: 'They are left alone.',
          },
        ]),
  ];
}
