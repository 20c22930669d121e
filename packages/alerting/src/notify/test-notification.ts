import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import type { Notification } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import { createChannels } from './deliver.ts';
import { DeliveryError } from './delivery-error.ts';
import { callHeartbeat } from './heartbeat.ts';
import type { Notifications } from './notification-settings.ts';
import { TEXT_LENGTH_MAX } from './wording.ts';

export interface TestedChannel {
  channel: string;
  isDelivered: boolean;
  reason?: string;
}

/**
 * Sends a test message to each channel and calls the heartbeat, once.
 * @throws EtcdOpsError CONFIG_INVALID for an unreadable file.
 */
export async function sendTestNotification(
  settings: Notifications,
  { clock, signal, text: customText }: { clock: Clock; signal: AbortSignal; text?: string | undefined },
): Promise<TestedChannel[]> {
  const id = randomBytes(16).toString('hex');
  const defaultText = {
    en: `This is a test notification from ${hostname()}. No action is needed.`,
    zh: `这是一条测试通知，来自 ${hostname()}。无需任何操作。`,
  }[settings.language ?? 'en'];
  const text = customText?.slice(0, TEXT_LENGTH_MAX) || defaultText;
  const at = new Date(clock.now()).toISOString();
  const notification: Notification = { version: 1, id, happenings: [{ id: `test/${id}`, what: 'test', at, text }] };
  const tested: TestedChannel[] = [];
  const channels = createChannels(settings, clock);
  const { heartbeat, timeoutMs } = settings;
  if (heartbeat !== undefined) {
    const send = async (): Promise<void> => {
      if ((await callHeartbeat(heartbeat, timeoutMs, signal)).isPage) {
        throw new DeliveryError('The heartbeat URL returned a web page instead of an acknowledgement', false);
      }
    };
    channels.push({ name: 'heartbeat', send });
  }
  for (const { name: channel, send } of channels) {
    try {
      await send(notification, signal);
      tested.push({ channel, isDelivered: true });
    } catch (error) {
      if (!(error instanceof DeliveryError)) throw error;
      tested.push({ channel, isDelivered: false, reason: describeError(error) });
    }
  }
  return tested;
}
