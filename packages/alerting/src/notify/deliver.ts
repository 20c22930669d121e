import type { Notification } from '@etcd-ops/bus';
import { responseTimeout, spawnChild } from '@etcd-ops/core';
import { processEnvironment, type Clock, type Logger } from '@etcd-ops/service-kit';
import { DeliveryError, reasonOf } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';
import { Webhook } from './webhook.ts';

export type Channel = (notification: Notification, signal: AbortSignal) => Promise<void>;

/** Creates the configured notification channels. A channel throws DeliveryError, or EtcdOpsError CONFIG_INVALID for an unreadable file. */
export function createChannels(
  settings: Notifications,
  clock: Clock,
  logger?: Logger,
): { name: string; send: Channel }[] {
  const { webhook, command, timeoutMs } = settings;
  const channels: { name: string; send: Channel }[] = [];
  if (webhook !== undefined) {
    const hook = new Webhook(webhook, settings, clock, logger);
    channels.push({ name: 'webhook', send: async (notification, signal) => await hook.send(notification, signal) });
  }
  if (command !== undefined) {
    channels.push({
      name: 'command',
      send: async (notification, signal) => await runCommand(command, notification, timeoutMs, signal),
    });
  }
  return channels;
}

async function runCommand(
  [program, ...args]: string[],
  notification: Notification,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const { PATH, HOME, LANG } = processEnvironment();
  const ended = Promise.withResolvers<void>();
  const child = spawnChild(program!, args, {
    stdio: ['pipe', 'ignore', 'ignore'],
    // The command gets only these environment variables, because the others may contain credentials of stores.
    env: { PATH, HOME, LANG },
    signal: AbortSignal.any([signal, responseTimeout(timeoutMs)]),
    killSignal: 'SIGKILL',
  });
  child.on('error', (error) => {
    const isMissing = 'code' in error && error.code === 'ENOENT';
    ended.reject(new DeliveryError(`The notification command failed: ${reasonOf(error)}`, !isMissing));
  });
  child.on('close', (code, signalName) => {
    if (code === 0) ended.resolve();
    else ended.reject(new DeliveryError(`The notification command exited with ${code ?? signalName}`, true));
  });
  // It is not an error if the program does not read its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(`${JSON.stringify(notification)}\n`);
  await ended.promise;
}
