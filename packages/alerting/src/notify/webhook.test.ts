import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Notification } from '@etcd-ops/bus';
import { createLogger, systemClock, type Clock } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createChannels } from './deliver.ts';
import { chatFormatOf } from './chat-formats.ts';
import { eventsWanted, notificationsSchema } from './notification-settings.ts';
import { sendTestNotification } from './test-notification.ts';
import { Webhook } from './webhook.ts';

const BEGINS_MS = 1_795_000_000_123;
const SECRET = 'SEC0123';
const { signal } = new AbortController();

/** A robot that gives these answers, the last one from then on, and a webhook for it whose sleeps take no time. */
async function robot(format: string | undefined, answers: string[], { isSigned = false, address = '' } = {}) {
  let nowMs = BEGINS_MS;
  const calls: { query: URLSearchParams; body: { text: { content: string } }; atMs: number }[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      calls.push({ query: new URL(request.url!, 'http://robot').searchParams, body: body as never, atMs: nowMs });
      return response.end(answers.length > 1 ? answers.shift() : answers[0]);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const scratch = tempDir();
  writeFileSync(scratch.file('secret'), `\uFEFF${SECRET}\r\n`);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/send?access_token=t0ken`;
  // The server is also the proxy, so that it can have the address of a service.
  vi.stubEnv('http_proxy', new URL(url).origin);
  vi.stubEnv('no_proxy', 'other.invalid');
  const webhook = {
    url: address || url,
    ...(format && { format }),
    ...(isSigned ? { secretFile: scratch.file('secret') } : {}),
  };
  const settings = notificationsSchema.parse({ webhook, timeoutMs: 60_000 });
  const clock: Clock = { now: () => nowMs, sleep: (ms) => Promise.resolve(void (nowMs += ms)) };
  const hook = new Webhook(settings.webhook!, settings, clock);
  return {
    calls,
    settings,
    hook,
    send: (...texts: string[]) => hook.send(notificationOf(texts), signal),
    [Symbol.asyncDispose]: async () => {
      vi.unstubAllEnvs();
      server.closeAllConnections();
      server.close();
      await scratch[Symbol.asyncDispose]();
    },
  };
}

function notificationOf(texts: string[]): Notification {
  const at = new Date(BEGINS_MS).toISOString();
  return {
    version: 1,
    id: 'a'.repeat(32),
    happenings: texts.map((text) => ({ id: text.slice(0, 9), what: 'gap', at, text })),
  };
}

test('DingTalk gets the signature in the address', async () => {
  await using chat = await robot('dingtalk', ['{"errcode":0,"errmsg":"ok"}'], { isSigned: true });
  await chat.send('hello');
  expect(chat.calls[0]!.body).toEqual({ msgtype: 'text', text: { content: '[etcd-ops] hello' } });
  expect(Object.fromEntries(chat.calls[0]!.query)).toEqual({
    access_token: 't0ken',
    timestamp: '1795000000123',
    sign: createHmac('sha256', SECRET).update(`1795000000123\n${SECRET}`).digest('base64'),
  });
});

test('Feishu gets the signature in the body, and a key mentions nobody', async () => {
  await using chat = await robot('feishu', ['{"code":0}'], { isSigned: true });
  await chat.send('<at user_id="all">');
  expect(chat.calls[0]!.body).toEqual({
    timestamp: '1795000000',
    sign: createHmac('sha256', `1795000000\n${SECRET}`).update('').digest('base64'),
    msg_type: 'text',
    content: { text: '[etcd-ops] <\u200Bat user_id="all">' },
  });
});

test('Slack gets escaped text', async () => {
  await using chat = await robot('slack', ['ok']);
  await chat.send('<!channel> & more');
  expect(chat.calls[0]!.body).toEqual({ text: '[etcd-ops] &lt;!channel&gt; &amp; more', mrkdwn: false });
});

test.each([
  ['dingtalk', '{"errcode":310000,"errmsg":"t0ken"}', { isTransient: false, limitedMs: undefined }],
  ['dingtalk', '{"errcode":130101}', { isTransient: true, limitedMs: 0 }],
  ['feishu', '{"code":19021}', { isTransient: false }],
  ['feishu', '{"code":11232}', { isTransient: true, limitedMs: 0 }],
  ['wecom', '{"errcode":93000}', { isTransient: false }],
  ['wecom', '<html>Sign in to the proxy</html>', { isTransient: true, limitedMs: undefined }],
])('%s with status 200 and %s has not taken the message', async (format, answer, expected) => {
  await using chat = await robot(format, [answer]);
  const error = await chat.send('hello').catch((refusal: unknown) => refusal);
  expect(error).toMatchObject(expected);
  expect(String(error)).not.toContain('t0ken');
});

test('WeCom gets many events in a few short messages, at its pace, and none twice after a refusal', async () => {
  await using chat = await robot('wecom', ['{"errcode":0}', '{"errcode":45009}', '{"errcode":0}']);
  const texts = Array.from({ length: 100 }, (_, index) => `${index} ${'删'.repeat(index === 0 ? 1_300 : 200)}`);
  await expect(chat.send(...texts)).rejects.toThrow('too many messages');
  await chat.send(...texts);
  const contents = chat.calls.map(({ body }) => body.text.content);
  expect(contents.map((content) => /\d+/.exec(content)![0])).toEqual(['0', '1', '1', '4', '7', '10']);
  expect(contents.at(-1)).toContain('87 more');
  expect(Math.max(...contents.map((content) => Buffer.byteLength(content)))).toBeLessThanOrEqual(2_048);
  expect(chat.calls.at(-1)!.atMs - BEGINS_MS).toBeGreaterThan(5 * 3_000);
});

test('a secret for a format without signatures is refused', async () => {
  await using chat = await robot('wecom', [''], { isSigned: true });
  await expect(chat.send('hello')).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});

test('a webhook is reached through the proxy of the environment', async () => {
  const asked: string[] = [];
  const proxy = createServer((request, response) => void response.end(String(asked.push(request.url!))));
  proxy.on('connect', (request, socket) => socket.end(`HTTP/1.1 403 Refused ${asked.push(request.url!)}\r\n\r\n`));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  await using _ = proxy;
  for (const name of ['http_proxy', 'https_proxy']) {
    vi.stubEnv(name, `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  }
  vi.stubEnv('no_proxy', 'other.invalid');
  onTestFinished(() => void vi.unstubAllEnvs());
  const send = async (url: string): Promise<void> => {
    const settings = notificationsSchema.parse({ webhook: { url } });
    await new Webhook(settings.webhook!, settings, systemClock).send(notificationOf(['hello']), signal);
  };
  // Node's own fetch refuses this port.
  await send('http://chat.invalid:10080/send');
  await expect(send('https://chat.invalid/send?access_token=t0ken')).rejects.toMatchObject({
    message: 'The webhook does not respond: ERR_PROXY_TUNNEL',
  });
  expect(asked).toEqual(['http://chat.invalid:10080/send', 'chat.invalid:443']);
});

test('only the hosts of the services have their formats', () => {
  const formats = ['oapi.dingtalk.com', 'oapi.dingtalk.com.example'].map((host) =>
    chatFormatOf(new URL(`https://${host}/`)),
  );
  expect(formats).toEqual(['dingtalk', undefined]);
});

test('receivers of earlier versions get no deletions until they ask', () => {
  const wants = (settings: object): boolean => eventsWanted(notificationsSchema.parse(settings)).includes('deletion');
  const webhook = { urlFile: 'hook' };
  expect([{ webhook }, { command: ['page'] }].map(wants)).toEqual([false, false]);
  expect([{ webhook, on: ['deletion'] }, { webhook: { ...webhook, format: 'slack' } }].map(wants)).toEqual([
    true,
    true,
  ]);
});

test('Teams gets a card without Markdown, and its limit within a status 200 is no delivery', async () => {
  await using chat = await robot('teams', ['Microsoft Teams endpoint returned HTTP error 429', '1']);
  await expect(chat.send('*a*\nb')).rejects.toMatchObject({ isTransient: true, limitedMs: 0 });
  await chat.send('*a*\nb');
  const body = ['[etcd-ops] *a*', 'b'].map((text) => ({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text }] }));
  expect(chat.calls[1]!.body).toMatchObject({
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content: { type: 'AdaptiveCard', body } }],
  });
});

test.each([
  [undefined, { type: 'message', attachments: [expect.anything()] }],
  ['json', {}],
])('a workflow of Microsoft with the format %s keeps our JSON', async (format, added) => {
  await using flow = await robot(format, [''], { address: 'http://example.logic.azure.com/workflows/1' });
  await flow.send('hello');
  expect(flow.calls.map(({ body }) => body)).toEqual([{ ...notificationOf(['hello']), ...added }]);
});

test('Discord is asked to confirm, and a key is neither a mention nor a link', async () => {
  await using chat = await robot('discord', ['{"id":"1"}']);
  await chat.send('@everyone [a](b) *c*');
  expect(String(chat.calls[0]!.query)).toBe('access_token=t0ken&wait=true');
  expect(chat.calls[0]!.body).toEqual({
    content: String.raw`[etcd-ops] @everyone [a]\(b) \*c\*`,
    allowed_mentions: { parse: [] },
  });
});

test('PagerDuty resolves the alert of a problem at its end, and that of a test at once', async () => {
  await using pager = await robot('pagerduty', ['{"status":"success"}'], { isSigned: true });
  const notification = notificationOf(['x'.repeat(2_000), 'ended', 'test']);
  const [begin, end, trial] = notification.happenings;
  begin!.problem = {
    id: 'no-quorum',
    command: [],
    manual: '',
    key: 'k'.repeat(300),
    state: 'open',
    severity: 'critical',
  };
  end!.problem = { ...begin!.problem, state: 'ended' };
  trial!.what = 'test';
  await pager.hook.send(notification, signal);
  const bodies = pager.calls.map(({ body }) => body as Record<string, unknown>);
  const [first, second] = new Set(bodies.map((body) => String(body['dedup_key']).slice(0, 255)));
  expect(bodies).toMatchObject([
    {
      event_action: 'trigger',
      dedup_key: first,
      payload: { severity: 'critical', summary: expect.stringMatching(/^.{1024}$/) },
    },
    { event_action: 'resolve', dedup_key: first, routing_key: SECRET },
    { event_action: 'trigger', dedup_key: second, payload: { severity: 'info', source: 'etcd-ops' } },
    { event_action: 'resolve', dedup_key: second },
  ]);
});

test.each(['json', 'slack', 'teams', 'discord', 'pagerduty'])(
  'a web page is no acknowledgement of %s',
  async (format) => {
    await using chat = await robot(format, ['\n<!DOCTYPE html><p>Sign in', '{"echo":"<html>"}'], {
      isSigned: format === 'pagerduty',
    });
    await expect(chat.send('hello')).rejects.toThrow('web page');
    await chat.send('hello');
    expect(chat.calls).toHaveLength(2);
  },
);

test.each([
  ['OK', true],
  ['<html><body><h1>200 OK</h1></body></html>', true],
  ['<html><title>Alerts</title><p>Thank you', false],
])('a daemon takes the answer %j, and a test of it passes: %s', async (answer, isDelivered) => {
  await using receiver = await robot('json', [answer]);
  const lines: string[] = [];
  const logger = createLogger({ level: 'warn', name: 'test', stream: { write: (line) => void lines.push(line) } });
  await createChannels(receiver.settings, systemClock, logger)[0]!.send(notificationOf(['hello']), signal);
  expect(lines).toEqual(isDelivered ? [] : [expect.stringContaining('notify-web-page')]);
  expect(await sendTestNotification(receiver.settings, { clock: systemClock, signal })).toMatchObject([
    { isDelivered },
  ]);
});
