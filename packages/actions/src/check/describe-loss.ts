import type { LostState } from '@etcd-ops/core';
import { formatCount, formatTime } from '@etcd-ops/texts';

/** Describes what was lost and since when, without a full stop. */
export function describeLoss({ what, before, now }: LostState): string {
  const since = `between ${formatTime(before.time)} and ${formatTime(now.time)}`;
  return what === 'keys'
    ? `most keys are gone: ${formatCount(now.keys ?? 0)} are left of ${formatCount(before.keys ?? 0)}, ${since}`
    : `the endpoints now belong to another cluster: ${now.clusterId}, before ${before.clusterId}, ${since}`;
}

export function remedyOfLoss({ what, before: { timeline, revision }, now, pin }: LostState): string {
  const expected = what === 'cluster' ? 'That is expected after `recover quorum` or a restore with a new token. ' : '';
  const restore = `The state before is restorable: --revision ${revision} --timeline ${timeline}.`;
  const unpinned =
    now.timeline === timeline
      ? 'The alarm ends when retention removes that state.'
      : 'The daemon pins that state with its next delta.';
  const end = pin === undefined ? unpinned : `If the change was intended, release it: \`etcd-ops unpin ${pin}\`.`;
  return `${expected}${restore} ${end}`;
}

export function describeLossZh({ what, before, now }: LostState): string {
  const since = `发生在 ${formatTime(before.time)} 与 ${formatTime(now.time)} 之间`;
  return what === 'keys'
    ? `大部分 key 已消失：${formatCount(before.keys ?? 0)} 个中仅剩 ${formatCount(now.keys ?? 0)} 个，${since}`
    : `endpoint 现属于另一个集群：${now.clusterId}，此前为 ${before.clusterId}，${since}`;
}

export function remedyOfLossZh({ what, before: { timeline, revision }, now, pin }: LostState): string {
  const expected = what === 'cluster' ? '若刚执行过 `recover quorum` 或使用新 token 的恢复，这属于正常现象。' : '';
  const unpinned =
    now.timeline === timeline ? '保留策略清理该状态后，告警结束。' : '守护进程写入下一个增量备份时会固定该状态。';
  const end = pin === undefined ? unpinned : `若属有意更改，请解除保留：\`etcd-ops unpin ${pin}\`。`;
  return `${expected}此前的状态可以恢复：--revision ${revision} --timeline ${timeline}。${end}`;
}
