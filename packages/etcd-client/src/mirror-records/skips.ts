import { keyBytes } from '@etcd-ops/core';
import type { Skip, StoredRequests } from './checkpoint.ts';
import { startsWith, type KeyMapping } from './key-mapping.ts';

/**
 * Returns the skips that apply to a timeline. A skip is an operator's instruction to a mirror to omit one revision, or the deletions under
 * a prefix. Each skip names its timeline, because revision numbers repeat after a restore. The exception is a skip that an older version of
 * etcd-ops stored.
 */
export function skipsOn(timeline: number, { skips = [] }: StoredRequests): Skip[] {
  return skips.flatMap((skip): Skip[] => {
    if ('revision' in skip) return (skip.timeline ?? timeline) === timeline ? [skip] : [];
    // On another timeline, `upTo` has no meaning, so a skip of deletions is limited only by its time.
    const { upTo, ...withoutUpTo } = skip;
    return [upTo?.timeline === timeline ? skip : withoutUpTo];
  });
}

/**
 * Returns whether an instruction to skip deletions has no end revision (`upTo`) yet. That happens if the command that requested the skip
 * could not read the source's newest revision.
 */
export function lacksHead(skip: Skip): boolean {
  return !('revision' in skip) && skip.upTo === undefined;
}

/** Returns whether an instruction to skip changes can still affect revisions that the mirror has not yet written. */
export function liesAhead(
  skip: Skip,
  { revision, observedMs = 0 }: { revision: number; observedMs?: number | undefined },
): boolean {
  if ('revision' in skip) return skip.revision > revision;
  // A skip of deletions lasts until the mirror has passed both its time and its end revision.
  return skip.beforeMs > observedMs || (skip.upTo?.revision ?? 0) > revision;
}

/** Returns whether the mirror may have skipped changes up to `revision`. If so, the target may differ from the source on purpose. */
export function mayHaveSkipped(skips: readonly Skip[], revision: number): boolean {
  return skips.some((skip) => !('revision' in skip) || skip.revision <= revision);
}

/** Returns whether a key may still exist at the target only because the mirror skipped its deletion, at or before `revision`. */
export function mayHaveKept(
  key: Buffer,
  revision: number,
  { skips, mapping }: { skips: readonly Skip[]; mapping: KeyMapping },
): boolean {
  return skips.some((skip) => {
    if ('revision' in skip) return skip.revision <= revision;
    const prefix = atTarget(keyBytes(skip.deletionsBelow), mapping);
    return prefix !== undefined && startsWith(key, prefix);
  });
}

/** Translates a prefix of the source to the target. Returns undefined when no key below it is mirrored. */
export function atTarget(prefix: Buffer, { prefix: from, toPrefix }: KeyMapping): Buffer | undefined {
  if (startsWith(prefix, from)) return Buffer.concat([toPrefix, prefix.subarray(from.length)]);
  // A prefix that is shorter than the mirrored one covers all mirrored keys.
  return startsWith(from, prefix) ? toPrefix : undefined;
}
