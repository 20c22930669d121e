import type { Revision } from '@etcd-ops/core';

/** The first patch releases that send all tombstones of the compact revision, even after a restart. */
const FIXED_PATCH: Record<string, number> = { '3.4': 36, '3.5': 18 };

/**
 * Returns true when a backlog batch of this version may lack the tombstones of its first revision, if a compaction is exactly at that
 * revision. The check for contiguous main revisions does not detect it, because the puts of that revision still arrive.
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
 * Proves that a batch which began at `first` was read above the compact revision: after the batch arrived, a linearizable read one revision
 * below it succeeds. The compact revision only increases, so it was below when the batch was read.
 */
export async function isBacklogWhole(
  member: { readAt(revision: Revision): Promise<'ok' | 'compacted'> },
  first: Revision,
): Promise<boolean> {
  return (await member.readAt(first - 1)) === 'ok';
}
