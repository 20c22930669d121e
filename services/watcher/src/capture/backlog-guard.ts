import type { Revision } from '@etcd-ops/core';

/**
 * Maps each minor version of etcd to the first patch release that fixes the loss of delete events. From that release on, a watch delivers
 * all delete events of the compact revision, even after a restart.
 */
const FIXED_PATCH: Record<string, number> = { '3.4': 36, '3.5': 18 };

/**
 * Returns whether this etcd version can lose delete events when a watch reads past revisions. The bug occurs if a batch of past revisions
 * begins exactly at the compact revision. The loss leaves no visible gap in the revisions, because the put events of that revision still
 * arrive.
 */
export function backlogNeedsGuard(version: string): boolean {
  const match = /^(?<line>\d+\.\d+)\.(?<patch>\d+)/.exec(version);
  if (match?.groups === undefined) return true;
  const { line: minorVersion = '', patch = '' } = match.groups;
  const fixed = FIXED_PATCH[minorVersion];
  if (fixed !== undefined) return Number(patch) < fixed;
  return Number(minorVersion.split('.')[0]) < 3 || (minorVersion.startsWith('3.') && Number(minorVersion.slice(2)) < 4);
}

/**
 * Checks that a batch of past revisions cannot have lost delete events. Some etcd versions lose them if the batch begins exactly at the
 * compact revision. `first` is the first revision of the batch. If the revision before `first` is still readable, the compact revision was
 * below `first` when etcd sent the batch, so nothing was lost.
 */
export async function isBacklogWhole(
  member: { readAt(revision: Revision): Promise<'ok' | 'compacted'> },
  first: Revision,
): Promise<boolean> {
  return (await member.readAt(first - 1)) === 'ok';
}
