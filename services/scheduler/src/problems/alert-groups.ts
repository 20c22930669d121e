import type { Notice } from '@etcd-ops/bus';

/**
 * How long a chat waits for further clusters of a group. The first is the default `group_interval` of Alertmanager. Problems that only read
 * alike may be separate emergencies, so they wait less.
 */
const GROUP_INTERVAL_MS = { oneCause: 300_000, alike: 60_000 };

/**
 * Returns the notices that are due in a chat, with one list for each message. The first alert of a group is never held back. Clusters that
 * join it are collected, unless they make it more severe, and ends wait for the rest of their group.
 * @param unsent The notices that the channel lacks.
 */
export function groupForChat(
  unsent: readonly Notice[],
  all: readonly Notice[],
  { channel, nowMs }: { channel: string; nowMs: number },
): Notice[][] {
  const firing = Map.groupBy(
    all.filter(({ endedAt }) => endedAt === undefined),
    groupKey,
  );
  const messages = Map.groupBy(unsent, (notice) => `${groupKey(notice)}/${notice.endedAt === undefined}`);
  return [...messages.values()].filter((notices) => {
    const first = notices[0]!;
    const intervalMs = GROUP_INTERVAL_MS[first.group?.isOneCause === true ? 'oneCause' : 'alike'];
    const isRecent = ({ beganAt, endedAt = beganAt }: Notice): boolean => nowMs - Date.parse(endedAt) < intervalMs;
    const others = firing.get(groupKey(first)) ?? [];
    if (first.endedAt !== undefined) return others.length === 0 || !notices.every(isRecent);
    const sent = others.filter(({ sentTo }) => sentTo.includes(channel));
    return !sent.some(isRecent) || (notices.some(isCritical) && !sent.some(isCritical));
  });
}

/** The notices of schedulers up to 0.5 have no group. */
function groupKey({ group, key }: Notice): string {
  return group?.key ?? key;
}

function isCritical({ severity }: Notice): boolean {
  return severity === 'critical';
}
