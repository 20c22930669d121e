import type { LoggedAlert } from '@etcd-ops/bus';

/**
 * How long a chat message is delayed, so that it can report several clusters with the same problem at once. The delay `oneCause` applies if
 * the problems share a cause, and equals Alertmanager's default `group_interval`. The delay `alike` applies if the problems merely have the
 * same text. It is shorter, because the problems may then be separate emergencies.
 */
const GROUP_INTERVAL_MS = { oneCause: 300_000, alike: 60_000 };

/**
 * Returns the alerts to send to a chat now, as one list for each chat message. The first alert of a group is sent at once. Later alerts of
 * the group are delayed and sent together, unless one of them is the group's first critical alert. A resolved alert is delayed while other
 * alerts of its group are still firing. Each delay is limited by `GROUP_INTERVAL_MS`.
 * @param unsent The alerts that the channel has not received.
 */
export function groupForChat(
  unsent: readonly LoggedAlert[],
  all: readonly LoggedAlert[],
  { channel, nowMs }: { channel: string; nowMs: number },
): LoggedAlert[][] {
  const firingByGroup = Map.groupBy(
    all.filter(({ endedAt }) => endedAt === undefined),
    groupKey,
  );
  // The firing and the resolved alerts of a group go into separate messages.
  const alertsByMessage = Map.groupBy(unsent, (alert) => `${groupKey(alert)}/${alert.endedAt === undefined}`);
  return [...alertsByMessage.values()].filter((alerts) => {
    const first = alerts[0]!;
    const intervalMs = GROUP_INTERVAL_MS[first.group?.isOneCause === true ? 'oneCause' : 'alike'];
    // An alert is recent if it began or, when it is resolved, ended within the interval.
    const isRecent = ({ beganAt, endedAt = beganAt }: LoggedAlert): boolean => nowMs - Date.parse(endedAt) < intervalMs;
    const firingInGroup = firingByGroup.get(groupKey(first)) ?? [];
    // Resolved alerts wait for the rest of their group, until the first of them has waited for the whole interval.
    if (first.endedAt !== undefined) return firingInGroup.length === 0 || !alerts.every(isRecent);
    const sent = firingInGroup.filter(({ sentTo }) => sentTo.includes(channel));
    // Firing alerts wait if the channel has recently received an alert of the group, unless they are its first critical ones.
    return !sent.some(isRecent) || (alerts.some(isCritical) && !sent.some(isCritical));
  });
}

/** Returns the key of an alert's group. An alert without a recorded group forms a group by itself. */
function groupKey({ group, key }: LoggedAlert): string {
  return group?.key ?? key;
}

function isCritical({ severity }: LoggedAlert): boolean {
  return severity === 'critical';
}
