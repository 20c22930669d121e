import type { LoggedAlert } from '@etcd-ops/bus';

/**
 * How long a chat message is delayed to collect more clusters of an alert group. `oneCause` is Alertmanager's default `group_interval`.
 * Problems that only have the same text (`alike`) may be separate emergencies, so their delay is shorter.
 */
const GROUP_INTERVAL_MS = { oneCause: 300_000, alike: 60_000 };

/**
 * Returns the alerts that are due in a chat, with one list for each message. The first alert of a group is sent at once. Later
 * ones are batched unless they raise the severity, and resolved ones wait for the rest of their group.
 * @param unsent The alerts that the channel has not received.
 */
export function groupForChat(
  unsent: readonly LoggedAlert[],
  all: readonly LoggedAlert[],
  { channel, nowMs }: { channel: string; nowMs: number },
): LoggedAlert[][] {
  const firing = Map.groupBy(
    all.filter(({ endedAt }) => endedAt === undefined),
    groupKey,
  );
  const messages = Map.groupBy(unsent, (alert) => `${groupKey(alert)}/${alert.endedAt === undefined}`);
  return [...messages.values()].filter((alerts) => {
    const first = alerts[0]!;
    const intervalMs = GROUP_INTERVAL_MS[first.group?.isOneCause === true ? 'oneCause' : 'alike'];
    const isRecent = ({ beganAt, endedAt = beganAt }: LoggedAlert): boolean => nowMs - Date.parse(endedAt) < intervalMs;
    const others = firing.get(groupKey(first)) ?? [];
    if (first.endedAt !== undefined) return others.length === 0 || !alerts.every(isRecent);
    const sent = others.filter(({ sentTo }) => sentTo.includes(channel));
    return !sent.some(isRecent) || (alerts.some(isCritical) && !sent.some(isCritical));
  });
}

/** The alerts of schedulers up to 0.5 have no group. */
function groupKey({ group, key }: LoggedAlert): string {
  return group?.key ?? key;
}

function isCritical({ severity }: LoggedAlert): boolean {
  return severity === 'critical';
}
