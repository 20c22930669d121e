import { rule } from '@etcd-ops/core';
import { NOTIFIED_EVENTS, type NotifiedEventKind } from '@etcd-ops/bus';
import { z } from 'zod';
import { CHAT_FORMATS } from './chat-formats.ts';

const pathSchema = z.string().min(1).max(4_096);
const addressShape = { url: z.url({ protocol: /^https?$/ }).exactOptional(), urlFile: pathSchema.exactOptional() };
const ONE_ADDRESS = rule({ en: 'needs either url or urlFile', zh: 'url 与 urlFile 必须且只能给出一个' });

function hasOneAddress({ url, urlFile }: { url?: string; urlFile?: string }): boolean {
  return (url === undefined) !== (urlFile === undefined);
}

/** The notification settings. Secrets, which often include the webhook URL, are read from their files again for each notification. */
export const notificationsSchema = z
  .strictObject({
    webhook: z
      .strictObject({
        ...addressShape,
        /** A file with HTTP headers, one `Name: value` per line, such as `Authorization: Bearer ...`. */
        headersFile: pathSchema.exactOptional(),
        /** The payload format. By default it is detected from the URL of a known chat service, and is otherwise json. */
        format: z.enum(['json', ...CHAT_FORMATS, 'pagerduty']).exactOptional(),
        /** A file with the secret that signs messages to DingTalk and Feishu, or with the integration key of PagerDuty. */
        secretFile: pathSchema.exactOptional(),
      })
      .refine(hasOneAddress, ONE_ADDRESS)
      .exactOptional(),
    /** A program with its arguments. It is run without a shell, and gets the notification as JSON on standard input. */
    command: z.array(z.string().min(1).max(4_096)).min(1).max(64).exactOptional(),
    /** A URL that is called regularly while the backups are current. */
    heartbeat: z.strictObject(addressShape).refine(hasOneAddress, ONE_ADDRESS).exactOptional(),
    /** The kinds of event to send. `eventsWanted` defines the default. */
    on: z.array(z.enum(NOTIFIED_EVENTS)).min(1).exactOptional(),
    language: z.enum(['en', 'zh']).exactOptional(),
    /** Minimum interval between calls; events in between are sent together. */
    intervalMs: z.number().int().min(0).max(3_600_000).default(10_000),
    timeoutMs: z.number().int().min(100).max(60_000).default(10_000),
    attemptsMax: z.number().int().min(1).max(10).default(5),
  })
  .refine(
    ({ webhook, command, heartbeat }) => (webhook ?? command ?? heartbeat) !== undefined,
    rule({ en: 'needs a webhook, a command or a heartbeat', zh: '需要 webhook、command 或 heartbeat' }),
  );

export type Notifications = z.output<typeof notificationsSchema>;

export function hasReceiver({ webhook, command }: Notifications): boolean {
  return (webhook ?? command) !== undefined;
}

/**
 * Returns the event kinds to send. A JSON receiver written for an earlier etcd-ops version does not know the kind `deletion`. By default,
 * JSON receivers therefore get a deletion alarm as a problem.
 */
export function eventsWanted({ on, webhook }: Notifications): NotifiedEventKind[] {
  const isChat = CHAT_FORMATS.some((name) => name === webhook?.format);
  return on ?? NOTIFIED_EVENTS.filter((kind) => isChat || kind !== 'deletion');
}
