import { keyBytes } from '@etcd-ops/core';
import { atTarget, type KeyMapping, type Skip, startsWith } from '@etcd-ops/actions';
import type { SourceRevision } from './source-revision.ts';

/** Returns a revision without the changes that an operator wants to skip. */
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
    if (revision.observedMs > skip.beforeMs && revision.revision > (skip.upTo?.revision ?? 0)) continue;
    const prefix = atTarget(keyBytes(skip.deletionsBelow), mapping);
    if (prefix !== undefined) {
      changes = changes.filter(({ key, value }) => value !== undefined || !startsWith(key, prefix));
    }
  }
  return changes === revision.changes ? revision : { ...revision, changes };
}
