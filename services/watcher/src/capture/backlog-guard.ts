import type { Revision } from '@etcd-ops/core';

/** The first patch releases that send all tombstones of the compact revision, even after a restart. */
const FIXED_PATCH: Record<string, number> = { '3.4': 36, '3.5': 18 };

/**
 * Returns whether this etcd version can lose delete events when a watch reads past revisions (a backlog). That happens if a batch begins
 * exactly at the compact revision. No revision appears to be missing, because the puts of that revision still arrive.
 */
export function backlogNeedsGuard(version: string): boolean {
  const match = /^(?<line>\d+\.\d+)\.(?<patch>\d+)/.exec(version);
  if (match?.groups === undefined) return true;
  const { line = '', patch = '' } = match.groups;
  const fixed = FIXED_PATCH[line];
  if (fixed !== undefined) return Number(patch) < fixed;
  return Number(line.split('.')[0]) < 3 || (line.startsWith('3.') && Number(line.slice(2)) < 4);
}

/**
 * Checks that a received batch, which began at `first`, cannot have lost delete events. If the revision before it is still readable, the
 * compact revision was below `first` when etcd sent the batch.
 */
export async function isBacklogWhole(
  member: { readAt(revision: Revision): Promise<'ok' | 'compacted'> },
  first: Revision,
): Promise<boolean> {
  return (await member.readAt(first - 1)) === 'ok';
}
