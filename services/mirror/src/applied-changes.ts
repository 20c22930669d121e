import { keyBytes } from '@etcd-ops/core';
import { atTarget, type KeyMapping, type Skip, startsWith } from '@etcd-ops/etcd-client/mirror-records';
import type { SourceRevision } from './source-revision.ts';

/**
 * Returns the changes of one source revision, except those that the user told the mirror to skip. A skip request names either one whole
 * revision, or the deletions under a prefix up to a time (`beforeMs`) or up to a revision (`upTo`). A change without a value is a deletion.
 */
export function withoutSkipped(
  revision: SourceRevision,
  { skips, mapping }: { skips: readonly Skip[]; mapping: KeyMapping },
): SourceRevision {
  let { changes } = revision;
  for (const skip of skips) {
    if ('revision' in skip) {
      if (skip.revision === revision.revision) changes = [];
      continue;
    }
    // The revision is beyond both limits of this skip request.
    if (revision.observedMs > skip.beforeMs && revision.revision > (skip.upTo?.revision ?? 0)) continue;
    // The prefix is given in the source's keys. `atTarget` maps it, and returns undefined if it lies outside the mirrored range.
    const prefix = atTarget(keyBytes(skip.deletionsBelow), mapping);
    if (prefix !== undefined) {
      changes = changes.filter(({ key, value }) => value !== undefined || !startsWith(key, prefix));
    }
  }
  return changes === revision.changes ? revision : { ...revision, changes };
}

/**
 * Keeps only the final change of each key in a revision. One source transaction can both delete and put the same key, because etcd's check
 * for duplicate keys (`checkIntervals`) overlooks range deletions that extend to the end of the key space. The mirror sends each deletion
 * as a single key, so the target would detect the duplicate and reject the transaction.
 */
export function withLastChanges(revision: SourceRevision): SourceRevision {
  const { changes } = revision;
  if (changes.length < 2) return revision;
  const lastByKey = new Map(changes.map((change) => [change.key.toString('latin1'), change]));
  if (lastByKey.size === changes.length) return revision;
  // `sub` is a change's position within its revision.
  return { ...revision, changes: [...lastByKey.values()].toSorted((left, right) => left.sub - right.sub) };
}
