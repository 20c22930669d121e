import type { DeltaEntry, LeaseEntry, TimelineInventory } from '../inventory.ts';

type Span = Pick<DeltaEntry, 'first' | 'last'>;

/**
 * Returns whether a delta already contains the records of a lease object. The lease object was captured at `revision`. A merged delta
 * includes the lease objects within its range, but not those at its last revision.
 */
export function foldsIn({ first, last }: Span, { revision }: Pick<LeaseEntry, 'revision'>): boolean {
  return first <= revision && revision < last;
}

/**
 * Returns, in order, the lease objects that are needed to restore revision `to` from the full snapshot at `from`. Lease objects whose
 * records are already in the deltas are omitted.
 */
export function plannedLeases(
  { leases = [] }: Pick<TimelineInventory, 'leases'>,
  { from, to, deltas }: { from: number; to: number; deltas: readonly Span[] },
): LeaseEntry[] {
  const inChain = leases.filter(({ revision }) => from <= revision && revision <= to);
  if (inChain.length === 0) return inChain;
  // Both lists are in ascending order. The deltas of a plan may overlap, but each one ends after the previous one.
  let next = 0;
  return inChain.filter((entry) => {
    while (next < deltas.length && deltas[next]!.last <= entry.revision) next++;
    const delta = deltas[next];
    return delta === undefined || !foldsIn(delta, entry);
  });
}
