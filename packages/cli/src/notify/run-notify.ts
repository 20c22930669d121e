import { EtcdOpsError, issueTexts, joinTexts } from '@etcd-ops/core';
import { readFleetFile } from '@etcd-ops/daemon';
import { ownText } from '@etcd-ops/texts';
import { eventsWanted, hasReceiver, sendTestNotification, type Notifications } from '@etcd-ops/alerting';
import { schedulerSettings } from '@etcd-ops/scheduler';
import { processEnvironment, systemClock } from '@etcd-ops/service-kit';
import { noReceiver, notificationsFromOptions } from '../daemon/notifications-from-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import type { NotifyCommandOptions } from './notify-flags.ts';

const VARIABLE = 'ETCD_OPS_SCHEDULER_NOTIFICATIONS';

/** Runs `etcd-ops notify test`: sends a test message to each configured receiver. */
export async function runNotify(options: NotifyCommandOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const settings = await settingsOf(options);
  if (settings === undefined) throw noReceiver();
  const channels = await sendTestNotification(settings, {
    clock: systemClock,
    signal: cancel.signal,
    text: options.text,
  });
  const events = hasReceiver(settings) ? eventsWanted(settings) : [];
  const refused = channels.filter(({ isDelivered }) => !isDelivered);
  if (options.output === 'json') emitJson({ channels, on: events });
  else if (refused.length < channels.length) {
    const delivered = channels.filter(({ isDelivered }) => isDelivered);
    const lines = [
      ...delivered.map(({ channel }) => ({
        en: `The ${channel} accepted the test message.`,
        zh: `${channel} 已接受测试消息。`,
      })),
    ];
    if (events.length > 0) {
      lines.push({ en: `Events that are sent: ${events.join(', ')}.`, zh: `会发送的事件：${events.join('、')}。` });
    }
    if (events.length > 0 && !events.includes('problem')) {
      lines.push({
        en: 'Add `problem` to the events that are sent. Otherwise, no notification is sent if etcd loses its quorum.',
        zh: '请把 `problem` 加入列表，否则失去法定人数时不会有通知。',
      });
    }
    emitText(lines.map((line) => ownText(line)).join('\n'));
  }
  if (refused.length === 0) return;
  throw new EtcdOpsError('NOTIFICATION_REFUSED', { message: refused.map(({ reason }) => reason).join('; ') });
}

/** Reads the receivers from a fleet's file, from the flags, or else from the scheduler's environment variable. */
async function settingsOf(options: NotifyCommandOptions): Promise<Notifications | undefined> {
  const fromFlags = await notificationsFromOptions(options);
  if (options.file !== undefined && fromFlags !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Receivers are specified both by --file and by --notify-... flags',
        zh: '--file 与 --notify-... 参数同时指定了接收方',
      },
    });
  }
  if (options.file !== undefined) return (await readFleetFile(options.file)).settings.notifications;
  if (fromFlags !== undefined) return fromFlags;
  const variableValue = processEnvironment()[VARIABLE] || undefined;
  const { data, error } = schedulerSettings.shape.schedulerNotifications.safeParse(variableValue);
  if (error === undefined) return data;
  const faults = joinTexts(issueTexts(error.issues, (path) => path.join(': ')));
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `${VARIABLE} is invalid: ${faults.en}`, zh: `${VARIABLE} 无效：${faults.zh}` },
  });
}
