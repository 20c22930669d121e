import { resolve } from 'node:path';
import { issueText } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import { notificationsSchema, readAddress, readWebhook, type Notifications } from '@etcd-ops/alerting';
import type { NotifyOptions } from '../options/alarm-options.ts';

const FLAGS_OF_FIELDS: Readonly<Record<string, string>> = {
  'webhook.url': '--notify-url',
  'heartbeat.url': '--heartbeat-url',
  command: '--notify-command',
  on: '--notify-on',
  intervalMs: '--notify-interval',
  timeoutMs: '--notify-timeout',
  attemptsMax: '--notify-attempts',
};

/**
 * Builds the notification settings from the flags, or returns undefined if none is given. It reads the files that the flags refer to
 * immediately, so that a mistake is reported at startup and not at the first alert.
 */
export async function notificationsFromOptions(options: NotifyOptions): Promise<Notifications | undefined> {
  const absolutePath = (given: string | undefined): string | undefined => given && resolve(given);
  const webhook = definedFields({
    url: options.notifyUrl,
    urlFile: absolutePath(options.notifyUrlFile),
    headersFile: absolutePath(options.notifyHeadersFile),
    secretFile: absolutePath(options.notifySecretFile),
    format: options.notifyFormat,
  });
  const heartbeat = definedFields({ url: options.heartbeatUrl, urlFile: absolutePath(options.heartbeatUrlFile) });
  const input = definedFields({
    heartbeat,
    webhook,
    command: options.notifyCommand,
    on: options.notifyOn,
    language: options.notifyLanguage,
    intervalMs: options.notifyInterval,
    timeoutMs: options.notifyTimeout,
    attemptsMax: options.notifyAttempts,
  });
  if (input === undefined) return undefined;
  const hasAddress = (options.notifyUrl ?? options.notifyUrlFile) !== undefined;
  // Webhook flags need a URL. The other flags need at least one receiver: a webhook, a command or a heartbeat.
  if (!hasAddress && (webhook !== undefined || (options.notifyCommand ?? heartbeat) === undefined)) throw noReceiver();
  const { data, error } = notificationsSchema.safeParse(input);
  if (data === undefined) {
    throw new UsageError(
      error.issues.map((issue) => {
        const { en, zh } = issueText(issue);
        const name = issue.path.filter((part) => typeof part === 'string').join('.');
        const flag = FLAGS_OF_FIELDS[name] ?? name;
        return { message: { en: `${flag}: ${en}`, zh: `${flag} 无效：${zh}` } };
      }),
    );
  }
  await (data.webhook && readWebhook(data.webhook));
  await (data.heartbeat && readAddress(data.heartbeat));
  return data;
}

export function noReceiver(): UsageError {
  return new UsageError([
    {
      message: { en: 'No receiver is configured for the notifications', zh: '通知没有接收方' },
      remedy: {
        en: 'Specify a receiver with --notify-url-file, --notify-url or --notify-command.',
        zh: '请用 --notify-url-file、--notify-url 或 --notify-command 指定。',
      },
    },
  ]);
}

/** Drops the fields whose value is undefined. Returns undefined if none is left. */
function definedFields(fields: Record<string, unknown>): Record<string, unknown> | undefined {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
