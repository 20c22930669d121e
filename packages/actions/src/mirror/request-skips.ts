import { EtcdOpsError } from '@etcd-ops/core';
import { SKIPS_MAX, type Checkpoint, type MirrorTarget, type Skip } from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import { changeRequests } from './mirror-context.ts';

/**
 * Requests that a mirror skip certain source changes, such as an accidental deletion. A skip names either one revision, or a prefix whose
 * deletions are skipped. It works only if the mirror has not copied the change yet. Returns warnings for skips that may come too late.
 * @throws EtcdOpsError USAGE if the target already has a skipped revision; LIMIT_EXCEEDED.
 */
export async function requestSkips(target: MirrorTarget, added: readonly Skip[]): Promise<LocalizedText[]> {
  const checkpoint = target.checkpoint!;
  for (const skip of added) requireAhead(skip, checkpoint);
  await changeRequests(target, ({ skips = [], ...requests }) => ({
    ...requests,
    skips: withSkips(skips, added, checkpoint),
  }));
  // The mirror may have advanced since this request was validated. Validate the request again, against the revision that the mirror had
  // reached when the request was stored.
  const atRequest = (await target.checkpointAtRequest())!;
  for (const skip of added) requireAhead(skip, atRequest);
  return added.flatMap((skip) => noteOfLateness(skip, atRequest) ?? noteOfPart(skip, atRequest) ?? []);
}

/** Warns if a skip of deletions has no effect, because the mirror has already copied all revisions up to `upTo`. */
function noteOfLateness(skip: Skip, checkpoint: Checkpoint): LocalizedText | undefined {
  if ('revision' in skip || skip.upTo === undefined || isAhead(skip.upTo, checkpoint)) return undefined;
  return {
    en: 'nothing is left to skip, because the target cluster already has every change; to get deleted keys back, recreate them in the source cluster with `etcd-ops undelete`, and the mirror will copy the result',
    zh: '没有可跳过的变更：目标已包含截至目前的所有变更；请在源上用 `etcd-ops undelete` 撤销删除：镜像随后会跟上',
  };
}

/** Warns if the revision to skip is already partly written. A revision that is too large for one transaction is written in parts. */
function noteOfPart(skip: Skip, { revision, part, source }: Checkpoint): LocalizedText | undefined {
  const partialRevision = revision + 1;
  const skipsOtherRevision =
    'revision' in skip && (skip.revision !== partialRevision || (skip.timeline ?? source.timeline) !== source.timeline);
  if (part === undefined || skipsOtherRevision) return undefined;
  return {
    en: `the target cluster already had a part of revision ${partialRevision}, and only the rest can be skipped; undo the copied part in the source cluster (for deletions, with \`etcd-ops undelete\`), and the mirror will copy the result`,
    zh: `目标此前已写入 revision ${partialRevision} 的一部分，只能跳过其余部分；已写入的部分请在源上撤销（删除用 \`etcd-ops undelete\`）：镜像随后会跟上`,
  };
}

/**
 * Adds entries to the stored list of changes that the mirror must skip. An entry stays in the list after the mirror has skipped its change,
 * so that a comparison does not report that change as a difference. If the list exceeds `SKIPS_MAX`, the oldest of these finished entries
 * are dropped.
 */
function withSkips(skips: readonly Skip[], added: readonly Skip[], checkpoint: Checkpoint): Skip[] {
  // The map removes duplicates.
  const all = [...new Map([...skips, ...added].map((skip) => [JSON.stringify(skip), skip])).values()];
  const finished = all.filter((one) => 'revision' in one && !isAhead(one, checkpoint));
  const dropped = new Set(finished.slice(0, Math.max(0, all.length - SKIPS_MAX)));
  if (all.length - dropped.size <= SKIPS_MAX) return all.filter((one) => !dropped.has(one));
  throw new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `A mirror can have at most ${SKIPS_MAX} pending requests to skip changes`,
    facts: { ofMirror: 'skips-too-many', count: SKIPS_MAX },
    remedy: 'Skip deletions by their prefix, with --deletions-below.',
  });
}

/** Returns whether the mirror has not reached this revision yet. */
export function isAhead(skip: Extract<Skip, { revision: number }>, { revision, source }: Checkpoint): boolean {
  const { timeline = source.timeline } = skip;
  return timeline === source.timeline ? skip.revision > revision : timeline > source.timeline;
}

/** Throws if a revision can no longer be skipped, because the target already has it. */
export function requireAhead(skip: Skip, checkpoint: Checkpoint): void {
  if (!('revision' in skip) || isAhead(skip, checkpoint)) return;
  throw new EtcdOpsError('USAGE', {
    message: `Revision ${skip.revision} cannot be skipped: the target cluster is already at revision ${checkpoint.revision}`,
    facts: { ofMirror: 'skip-passed', revision: skip.revision, position: checkpoint.revision },
    remedy:
      'Undo the change in the source cluster (for deletions, with `etcd-ops undelete`), and the mirror will copy the result.',
  });
}
