import type { Notification } from '@etcd-ops/bus';
import { decodeLines, EtcdOpsError, type LocalizedText, proxiedFetch, readBounded, readValue } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import { chatFormatOf, CHATS, type ChatFormat } from './chat-formats.ts';
import { chatMessages } from './chat-messages.ts';
import { DeliveryError, reasonOf } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';

const FILE_BYTES_MAX = 64 * 1024;
const ANSWER_BYTES_MAX = 64 * 1024;

type WebhookSettings = NonNullable<Notifications['webhook']>;

/** Posts notifications: as our JSON, or as the messages of a chat robot within its rate limit. */
export class Webhook {
  readonly #settings: WebhookSettings & Pick<Notifications, 'timeoutMs' | 'language'>;
  readonly #clock: Clock;
  #lastMs = -Infinity;
  /** A retry goes on with the first message that was not taken. */
  #progress = { id: '', messages: 0 };

  constructor(webhook: WebhookSettings, { timeoutMs, language }: Notifications, clock: Clock) {
    this.#settings = { ...webhook, timeoutMs, ...(language && { language }) };
    this.#clock = clock;
  }

  /** @throws DeliveryError; EtcdOpsError CONFIG_INVALID for an unreadable file. */
  async send(notification: Notification, signal: AbortSignal): Promise<void> {
    const { url, headers, chat, secret } = await readWebhook(this.#settings);
    if (chat === undefined) {
      headers.set('idempotency-key', notification.id);
      await this.#post({ url, body: notification }, { headers, signal });
      return;
    }
    if (this.#progress.id !== notification.id) this.#progress = { id: notification.id, messages: 0 };
    const messages = chatMessages(notification.happenings, chat, this.#settings.language ?? 'en');
    for (const text of messages.slice(this.#progress.messages)) {
      const pauseMs = this.#lastMs + chat.paceMs - this.#clock.now();
      if (pauseMs > 0) await this.#clock.sleep(pauseMs, signal);
      const request = chat.request(text, { url, secret, nowMs: this.#clock.now() });
      const answer = await this.#post(request, { headers, signal, chat }).finally(
        () => (this.#lastMs = this.#clock.now()),
      );
      requireAccepted(answer, chat);
      this.#progress.messages++;
    }
  }

  /** Returns the body of a chat's answer. */
  async #post(
    { url, body }: { url: URL; body: object },
    { headers, signal, chat }: { headers: Headers; signal: AbortSignal; chat?: ChatFormat },
  ): Promise<string> {
    let response: Response;
    let answer = '';
    try {
      response = await proxiedFetch(url, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
        signal: AbortSignal.any([signal, AbortSignal.timeout(this.#settings.timeoutMs)]),
      });
      if (chat === undefined) await response.body?.cancel();
      else answer = await readBodyStart(response);
    } catch (error) {
      throw new DeliveryError(`The webhook does not answer: ${reasonOf(error)}`, true);
    }
    const { status } = response;
    if (response.ok) return answer;
    const askedMs = Math.max(0, Number(response.headers.get('retry-after')) * 1_000 || 0);
    const isTransient = status >= 500 || status === 408 || status === 429;
    throw new DeliveryError(`The webhook answers ${status}`, isTransient, chat && status === 429 ? askedMs : undefined);
  }
}

export async function readBodyStart({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    chunks.push(chunk);
    if ((bytes += chunk.length) > ANSWER_BYTES_MAX) break;
  }
  return Buffer.concat(chunks).toString();
}

/** Most chat services refuse with status 200. Only their code 0 means that the message was taken. */
function requireAccepted(answer: string, { title, codeFields, rateCodes, causes }: ChatFormat): void {
  if (codeFields.length === 0) return;
  const fields = fieldsOf(answer);
  const code = Number.parseInt(String(codeFields.map((name) => fields[name]).find((one) => one !== undefined)), 10);
  if (code === 0) return;
  if (Number.isNaN(code)) throw new DeliveryError(`The webhook answers 200, but not as ${title} does`, true);
  const refusal = `${title} refuses the message with the code ${code}`;
  if (rateCodes.includes(code)) throw new DeliveryError(`${refusal}: too many messages`, true, 0);
  // DingTalk and WeCom say -1 when they are busy.
  throw new DeliveryError(causes[code] === undefined ? refusal : `${refusal}: ${causes[code]}`, code === -1);
}

function fieldsOf(answer: string): Record<string, number | string | undefined> {
  try {
    return { ...(JSON.parse(answer) as object) };
  } catch {
    return {};
  }
}

interface ReadWebhook {
  url: URL;
  headers: Headers;
  chat: ChatFormat | undefined;
  secret: string | undefined;
}

/**
 * Reads the files of a webhook.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export async function readWebhook({
  headersFile,
  secretFile,
  format,
  ...address
}: WebhookSettings): Promise<ReadWebhook> {
  const url = await readAddress(address);
  const headers = new Headers(headersFile === undefined ? {} : headersIn(await readSmall(headersFile), headersFile));
  headers.set('content-type', 'application/json');
  const name = format ?? chatFormatOf(url) ?? 'json';
  const secret = secretFile === undefined ? undefined : readValue(await readSmall(secretFile), 'word');
  if (secret === '') throw unusable({ en: `${secretFile} holds no secret`, zh: `${secretFile} 中没有密钥` });
  if (secret !== undefined && name !== 'dingtalk' && name !== 'feishu') {
    throw unusable({
      en: `Only the formats dingtalk and feishu are signed with a secret, and this webhook has the format ${name}`,
      zh: `只有 dingtalk 与 feishu 格式使用密钥签名，而此 webhook 的格式是 ${name}`,
    });
  }
  return { url, headers, chat: name === 'json' ? undefined : CHATS[name], secret };
}

/** @throws EtcdOpsError CONFIG_INVALID */
export async function readAddress({ url, urlFile }: Pick<WebhookSettings, 'url' | 'urlFile'>): Promise<URL> {
  const target = url ?? readValue(await readSmall(urlFile!), 'word');
  if (URL.canParse(target) && /^https?:/i.test(target)) return new URL(target);
  throw unusable({ en: `${urlFile} holds no URL of http or https`, zh: `${urlFile} 中没有 http 或 https 的 URL` });
}

function headersIn(text: string, path: string): [string, string][] {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.map((line, index): [string, string] => {
    const match = /^([!#$%&'*+.^_`|~0-9A-Za-z-]+):[ \t]*(?![ \t])([\t\x20-\x7e]*)$/.exec(line);
    if (match === null) {
      throw unusable({
        en: `Line ${index + 1} of ${path} is not 'Name: value'`,
        zh: `${path} 第 ${index + 1} 行不是 'Name: value' 的形式`,
      });
    }
    return [match[1]!, match[2]!];
  });
}

async function readSmall(path: string): Promise<string> {
  try {
    return decodeLines(await readBounded(path, FILE_BYTES_MAX)).trim();
  } catch (cause) {
    throw unusable(
      { en: `The file ${path} of the notifications cannot be read`, zh: `无法读取通知设置的文件 ${path}` },
      cause,
    );
  }
}

function unusable(message: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', { message, cause });
}
