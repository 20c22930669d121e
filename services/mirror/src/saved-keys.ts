// A resync rewrites the keys that differ from the source, but must keep those that differ because the user skipped their last change. The
// mirror has no list of these keys, so they are looked up in the source's history. A key that compacted history leaves in doubt is kept.
import { EtcdOpsError, keyBytes } from '@etcd-ops/core';
import {
  atTarget,
  type Checkpoint,
  type Difference,
  type KeyMapping,
  liesAhead,
  type ReadableState,
  type Skip,
  type SourceState,
  startsWith,
} from '@etcd-ops/etcd-client/mirror-records';

interface Resync {
  /** The state of the source that is being copied. */
  state: Pick<SourceState, 'timeline' | 'revision'>;
  readable: Pick<ReadableState, 'keyAt'>;
  /** The mirror's position before the resync. */
  checkpoint: Checkpoint;
  skips: readonly Skip[];
  mapping: KeyMapping;
}

/** Consecutive revisions that were skipped. With `prefix`, only their deletions below that prefix of the target were skipped. */
interface Span {
  from: number;
  to: number;
  prefix?: Buffer;
}

/** Yields the differences that a resync may write. */
export async function* withoutSavedKeys(
  pages: AsyncIterable<Difference[]>,
  resync: Resync,
): AsyncGenerator<Difference[], void, undefined> {
  const spans = [...skippedRevisions(resync), ...skippedDeletions(resync)];
  if (spans.length === 0) return yield* pages;
  for await (const page of pages) {
    const unsaved: Difference[] = [];
    for (const difference of page) {
      const isSaved = difference.kind === 'extra' ? isSkippedDeletion : isSkippedPut;
      if (!(await isSaved(difference.key, spans, resync))) unsaved.push(difference);
    }
    yield unsaved;
  }
}

async function isSkippedPut(key: Buffer, spans: readonly Span[], { state, readable, mapping }: Resync) {
  const lastPut = await readable.keyAt(mapping.toSource(key), state.revision);
  if (typeof lastPut !== 'number') {
    throw new EtcdOpsError('ETCD_COMPACTED', { message: `The source has compacted revision ${state.revision}` });
  }
  return spans.some(({ from, to, prefix }) => prefix === undefined && from <= lastPut && lastPut <= to);
}

async function isSkippedDeletion(key: Buffer, spans: readonly Span[], resync: Resync) {
  const { state, readable, checkpoint, mapping } = resync;
  const at = (revision: number) => readable.keyAt(mapping.toSource(key), Math.min(revision, state.revision));
  const position = checkpoint.source.timeline === state.timeline ? checkpoint.revision : state.revision;
  for (const { from, to, prefix } of spans) {
    if (prefix !== undefined && !startsWith(key, prefix)) continue;
    // A key that outlived both the skip and the mirror's position was deleted by a later change, which nobody has skipped.
    const after = await at(Math.max(to, position));
    if (typeof after === 'number' || after === 'never') continue;
    // A skip of deletions has no first revision.
    if (prefix !== undefined) return true;
    const before = await at(from - 1);
    if (before !== 'absent' && before !== 'never' && typeof (await at(to)) !== 'number') return true;
  }
  return false;
}

/** The skips of earlier timelines count too, because a restored source inherits their revisions. */
function skippedRevisions({ skips, state }: Resync): Span[] {
  const revisions = skips.flatMap((skip) =>
    'revision' in skip && (skip.timeline ?? 0) <= state.timeline && skip.revision <= state.revision
      ? skip.revision
      : [],
  );
  const spans: Span[] = [];
  for (const revision of revisions.toSorted((left, right) => left - right)) {
    const last = spans.at(-1);
    if (last !== undefined && revision <= last.to + 1) last.to = revision;
    else spans.push({ from: revision, to: revision });
  }
  return spans;
}

function skippedDeletions({ skips, state, checkpoint, mapping }: Resync): Span[] {
  return skips.flatMap((skip) => {
    if ('revision' in skip) return [];
    const prefix = atTarget(keyBytes(skip.deletionsBelow), mapping);
    const end = skip.upTo?.timeline === state.timeline ? skip.upTo.revision : state.revision;
    return prefix === undefined ? [] : { from: 0, to: liesAhead(skip, checkpoint) ? end : 0, prefix };
  });
}
