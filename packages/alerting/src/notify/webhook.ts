import type { Notification } from '@etcd-ops/bus';
import {
  decodeCommentedLines,
  decodeToken,
  EtcdOpsError,
  monotonicMs,
  proxiedFetch,
  NotTextError,
  readBounded,
  readValue,
  responseTimeout,
  tryParseJson,
  type LocalizedText,
} from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import { chatFormatOf, CHATS, type ChatFormat } from './chat-formats.ts';
import { chatMessages } from './chat-messages.ts';
import { DeliveryError, reasonOf } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';
import { isPagerDuty, pagerDutyEvents } from './pagerduty-events.ts';
import { isMicrosoftWorkflow, teamsMessage } from './teams-card.ts';
import { parseUrlFile } from './url-file.ts';

const FILE_BYTES_MAX = 64 * 1024;
const ANSWER_BYTES_MAX = 64 * 1024;

type WebhookSettings = NonNullable<Notifications['webhook']>;
type Call = ReturnType<ChatFormat['request']>;

/** Posts notifications to a webhook: as etcd-ops JSON, as PagerDuty events, or as chat messages within the chat's rate limit. */
export class Webhook {
  readonly #settings: WebhookSettings & Pick<Notifications, 'timeoutMs' | 'language'>;
  readonly #clock: Clock;
  readonly #logger: Logger | undefined;
  #lastCallMs = -Infinity;
  /** The progress of the current notification, so that a retry continues with the first message that was not accepted. */
  #resumePoint = { id: '', messages: 0 };

  /**
   * @param logger Gets a warning if a receiver returns a web page. Without a logger, as for a test message, such a response fails the
   * delivery instead.
   */
  constructor(webhook: WebhookSettings, { timeoutMs, language }: Notifications, clock: Clock, logger?: Logger) {
    this.#settings = { ...webhook, timeoutMs, ...(language && { language }) };
    this.#clock = clock;
    this.#logger = logger;
  }

  /** @throws DeliveryError; EtcdOpsError CONFIG_INVALID for an unreadable file. */
  async send(notification: Notification, signal: AbortSignal): Promise<void> {
    const webhook = await readWebhook(this.#settings);
    const { headers, format, chat } = webhook;
    if (format === 'json') {
      headers.set('idempotency-key', notification.id);
    }
    // A JSON notification is a single call, so there is nothing to resume.
    if (format === 'json' || this.#resumePoint.id !== notification.id) {
      this.#resumePoint = { id: notification.id, messages: 0 };
    }
    for (const buildRequest of this.#requestBuilders(notification, webhook).slice(this.#resumePoint.messages)) {
      const pauseMs = chat === undefined ? 0 : this.#lastCallMs + chat.paceMs - monotonicMs(this.#clock);
      if (pauseMs > 0) {
        await this.#clock.sleep(pauseMs, signal);
      }
      await this.#post(buildRequest(), webhook, signal).finally(() => (this.#lastCallMs = monotonicMs(this.#clock)));
      this.#resumePoint.messages++;
    }
  }

  /** Returns functions that build the HTTP requests. Each is built just before it is sent, because its signature contains the time. */
  #requestBuilders(notification: Notification, { url, format, chat, secret }: LoadedWebhook): (() => Call)[] {
    const textsFor = (service: ChatFormat): string[] =>
      chatMessages(notification.happenings, service, this.#settings.language ?? 'en');
    if (chat !== undefined) {
      return textsFor(chat).map((text) => () => chat.request(text, { url, secret, nowMs: this.#clock.now() }));
    }
    if (format === 'pagerduty') {
      if (secret === undefined) {
        throw new DeliveryError(
          'PagerDuty needs its integration key in --notify-secret-file (webhook.secretFile)',
          false,
        );
      }
      return notification.happenings
        .flatMap((event) => pagerDutyEvents(event, secret))
        .map((body) => () => ({ url, body }));
    }
    // A Microsoft workflow may post to Teams or feed a program, so its body has the fields of both formats.
    const mayBeTeams = this.#settings.format === undefined && isMicrosoftWorkflow(url);
    return [() => ({ url, body: { ...notification, ...(mayBeTeams && teamsMessage(textsFor(CHATS.teams))) } })];
  }

  async #post({ url, body }: Call, { headers, format, chat }: LoadedWebhook, signal: AbortSignal): Promise<void> {
    let response: Response;
    let answer: string;
    try {
      response = await proxiedFetch(url, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
        signal: AbortSignal.any([signal, responseTimeout(this.#settings.timeoutMs)]),
      });
      // The response body is required only from a chat service. If another receiver's body cannot be read, the HTTP status alone decides
      // whether the call succeeded.
      answer = await (chat === undefined ? readBodyStart(response).catch(() => '') : readBodyStart(response));
    } catch (error) {
      throw new DeliveryError(`The webhook does not respond: ${reasonOf(error)}`, true);
    }
    // Some chat services return 200 and put the real HTTP status into the body, where the pattern `failure` finds it.
    const status = Number(chat?.failure?.exec(answer)?.[1] ?? response.status);
    if (status >= 300) {
      // The header is in seconds. If it is missing or is a date, the delay is 0, which means unknown.
      const retryAfterMs = Math.max(0, Number(response.headers.get('retry-after')) * 1_000 || 0);
      const isTransient = status >= 500 || status === 408 || status === 429;
      throw new DeliveryError(
        `The webhook returned HTTP ${status}`,
        isTransient,
        format !== 'json' && status === 429 ? retryAfterMs : undefined,
      );
    }
    if (chat !== undefined) {
      requireAccepted(answer, chat);
    }
    if (!isWebPage(answer)) {
      return;
    }
    // For the formats `json` and `slack`, only log a warning about the web page. Users write their own receivers for these formats, and
    // such a receiver may answer with a web page although it works. A retry would then send a duplicate.
    if (this.#logger !== undefined && (format === 'json' || format === 'slack')) {
      this.#logger.warn('notify-web-page', { channel: 'webhook' });
      return;
    }
    // Retry the call, because the response may be the maintenance page of a gateway.
    throw new DeliveryError('The webhook returned a web page instead of an acknowledgement', true);
  }
}

/**
 * Returns whether a response body is a web page. The content type is ignored, because many frameworks label even a plain `ok` as text/html.
 * Some frameworks also wrap the `ok` in HTML tags.
 */
export function isWebPage(answer: string): boolean {
  return (
    answer.trimStart().startsWith('<') &&
    /<(?:!doctype\s+html|html|head|body|title|meta|script|form)[\s>]/i.test(answer) &&
    // The page must have more text than an acknowledgement such as `<html>200 OK</html>`.
    !/^(?:(?:20\d|ok|success|accepted|received)[\s.!]*)+$/i.test(answer.replaceAll(/<[^<>]*>/g, '').trim())
  );
}

/** Reads a response body, and stops soon after `ANSWER_BYTES_MAX`. */
export async function readBodyStart({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    chunks.push(chunk);
    if ((bytes += chunk.length) > ANSWER_BYTES_MAX) break;
  }
  return Buffer.concat(chunks).toString();
}

/** Checks the code in a chat service's response. Most services return status 200 even for errors, so only code 0 means success. */
function requireAccepted(answer: string, { title, codeFields, rateCodes, causes }: ChatFormat): void {
  if (codeFields.length === 0) return;
  const fields = parseFields(answer);
  const codeValue = codeFields.map((name) => fields[name]).find((value) => value !== undefined);
  const code = Number.parseInt(String(codeValue), 10);
  if (code === 0) return;
  if (Number.isNaN(code)) {
    throw new DeliveryError(`The webhook returned HTTP 200, but the response is not in the format of ${title}`, true);
  }
  const refusal = `${title} rejected the message with the code ${code}`;
  // The delay 0 reports a rate limit for which the service gives no waiting time.
  if (rateCodes.includes(code)) throw new DeliveryError(`${refusal}: too many messages`, true, 0);
  // DingTalk and WeCom return -1 when they are busy.
  throw new DeliveryError(causes[code] === undefined ? refusal : `${refusal}: ${causes[code]}`, code === -1);
}

function parseFields(answer: string): Record<string, number | string | undefined> {
  return { ...(tryParseJson(answer) as object | undefined) };
}

interface LoadedWebhook {
  url: URL;
  headers: Headers;
  format: NonNullable<WebhookSettings['format']>;
  chat: ChatFormat | undefined;
  secret: string | undefined;
}

/** Reads the files of a webhook. */
export async function readWebhook({
  headersFile,
  secretFile,
  format,
  ...address
}: WebhookSettings): Promise<LoadedWebhook> {
  const url = await readAddress(address);
  const headers = new Headers(
    headersFile === undefined ? {} : parseHeaders(await readSettingsFile(headersFile, decodeToken), headersFile),
  );
  headers.set('content-type', 'application/json');
  const formatName = format ?? chatFormatOf(url) ?? (isPagerDuty(url) ? 'pagerduty' : 'json');
  const secret =
    secretFile === undefined ? undefined : readValue(await readSettingsFile(secretFile, decodeToken), 'word');
  if (secret === '') throw configError({ en: `${secretFile} contains no secret`, zh: `${secretFile} 中没有密钥` });
  if (secret !== undefined && !['dingtalk', 'feishu', 'pagerduty'].includes(formatName)) {
    throw configError({
      en: `Only the formats dingtalk, feishu and pagerduty take a secret, but this webhook has the format ${formatName}`,
      zh: `只有 dingtalk、feishu 与 pagerduty 格式使用密钥，而此 webhook 的格式是 ${formatName}`,
    });
  }
  return {
    url,
    headers,
    format: formatName,
    chat: formatName === 'json' || formatName === 'pagerduty' ? undefined : CHATS[formatName],
    secret,
  };
}

export async function readAddress({ url, urlFile }: Pick<WebhookSettings, 'url' | 'urlFile'>): Promise<URL> {
  return url === undefined
    ? parseUrlFile(await readSettingsFile(urlFile!, decodeCommentedLines), urlFile!)
    : new URL(url);
}

function parseHeaders(text: string, path: string): [string, string][] {
  const lines = text
    .trim()
    .split('\n')
    .filter((line) => line.trim() !== '');
  return lines.map((line, index): [string, string] => {
    // Matches `Name: value`, with an HTTP token as the name and printable ASCII as the value.
    const match = /^([!#$%&'*+.^_`|~0-9A-Za-z-]+):[ \t]*(?![ \t])([\t\x20-\x7e]*)$/.exec(line);
    if (match === null) {
      throw configError({
        en: `Line ${index + 1} of ${path} is not 'Name: value'`,
        zh: `${path} 第 ${index + 1} 行不是 'Name: value' 的形式`,
      });
    }
    return [match[1]!, match[2]!];
  });
}

async function readSettingsFile(path: string, decode: (bytes: Uint8Array) => string): Promise<string> {
  try {
    return decode(await readBounded(path, FILE_BYTES_MAX));
  } catch (cause) {
    if (cause instanceof NotTextError) {
      throw cause.inFile({ en: `The file ${path} in the notification settings`, zh: `通知设置的文件 ${path}` });
    }
    throw configError(
      { en: `The file ${path} in the notification settings cannot be read`, zh: `无法读取通知设置的文件 ${path}` },
      cause,
    );
  }
}

function configError(message: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', { message, cause });
}
