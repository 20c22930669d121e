import type { PinRecord } from '@etcd-ops/core';
import { formatTime } from '@etcd-ops/messages';
import { fail, ok, type CheckFinding } from './check-finding.ts';

const ABOUT = { id: 'backup.deletion', what: { en: 'deletions', zh: '删除告警' } };

/** An alarm stands as long as its pin does: that is all that the store knows of it. */
export function judgeDeletions(pins: readonly PinRecord[], nowMs: number): CheckFinding[] {
  const standing = pins.filter(({ deletion, until = '' }) => deletion !== undefined && Date.parse(until) > nowMs);
  if (standing.length === 0) return [ok({ ...ABOUT, why: { en: 'no alarm has a pin', zh: '没有告警所建的固定点' } })];
  return standing.map(({ id, deletion, createdAt }) =>
    fail({
      ...ABOUT,
      why: {
        en: `the deletion ${deletion} of ${formatTime(createdAt)} raised an alarm`,
        zh: `${formatTime(createdAt)} 的删除 ${deletion} 触发了告警`,
      },
      remedy: {
        en: `\`etcd-ops deleted\` shows it, and \`etcd-ops undelete --deletion ${deletion}\` undoes it. \`etcd-ops unpin ${id}\` ends this finding.`,
        zh: `\`etcd-ops deleted\` 可查看，\`etcd-ops undelete --deletion ${deletion}\` 可撤销。\`etcd-ops unpin ${id}\` 可消除此项。`,
      },
      code: 'DELETION_ALARM',
    }),
  );
}
