import { access, constants } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { describeError, EtcdOpsError } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { HEARTBEAT_CHANNEL } from './heartbeat.ts';
import type { Notifications } from './notification-settings.ts';
import { readAddress, readWebhook } from './webhook.ts';

/** Returns the channels whose files or program this process cannot use, with the reasons. It sends nothing. */
export async function checkReceivers({
  webhook,
  command,
  heartbeat,
}: Partial<Notifications>): Promise<{ channel: string; reason: string }[]> {
  const checks = {
    webhook: () => webhook && readWebhook(webhook),
    command: () => command && requireProgram(command[0]!),
    [HEARTBEAT_CHANNEL]: () => heartbeat && readAddress(heartbeat),
  };
  const unusable: { channel: string; reason: string }[] = [];
  for (const [channel, check] of Object.entries(checks)) {
    await check()?.catch((error: unknown) => unusable.push({ channel, reason: describeError(error) }));
  }
  return unusable;
}

/**
 * Checks that this process can use every notification channel.
 * @throws EtcdOpsError CONFIG_INVALID if it cannot. The error is marked as specific to this machine.
 */
export async function requireReceivers(settings: Partial<Notifications>): Promise<void> {
  const [unusable] = await checkReceivers(settings);
  if (unusable === undefined) return;
  const { channel, reason } = unusable;
  const message = { en: reason, zh: `通知渠道 ${channel} 无法使用（${reason}）` };
  throw new EtcdOpsError('CONFIG_INVALID', { message, facts: { localFile: channel } });
}

async function requireProgram(program: string): Promise<void> {
  const { PATH = '/usr/bin:/bin' } = processEnvironment();
  const paths = program.includes('/') ? [program] : PATH.split(delimiter).map((folder) => join(folder, program));
  await Promise.any(paths.map((path) => access(path, constants.X_OK))).catch(() => {
    throw new Error(`The program ${program} is missing or not executable`);
  });
}
