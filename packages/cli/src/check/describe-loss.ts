import type { LostState } from '@etcd-ops/core';
import { formatCount, formatTime } from '@etcd-ops/messages';

/** Describes what was lost and since when, without a full stop. */
export function describeLoss({ what, before, now }: LostState): string {
  const since = `between ${formatTime(before.time)} and ${formatTime(now.time)}`;
  return what === 'keys'
    ? `most keys are gone: ${formatCount(now.keys ?? 0)} are left of ${formatCount(before.keys ?? 0)}, ${since}`
    : `the endpoints now belong to another cluster: ${now.clusterId}, before ${before.clusterId}, ${since}`;
}

export function remedyOfLoss({ before: { timeline, revision }, pin }: LostState): string {
  const restore = `The state before is restorable: --revision ${revision} --timeline ${timeline}.`;
  const end =
    pin === undefined
      ? 'The alarm ends when retention removes that state.'
      : `If the change was intended, release it: \`etcd-ops unpin ${pin}\`.`;
  return `${restore} ${end}`;
}
