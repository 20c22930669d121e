import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { Problem } from '@etcd-ops/http-api';
import { eventually } from '@etcd-ops/test-kit';
import fastify, { type FastifyReply, type FastifyRequest } from 'fastify';
import { expect, test, vi } from 'vitest';
import { ANONYMOUS, type Session } from '../access/session.ts';
import { sendEvents, type EventStreamStart, type StreamEvent } from './event-stream.ts';
import { recordActions } from './audit.ts';

/** Serves one stream to real connections, because back pressure needs a socket. */
async function serve(read: (start: EventStreamStart) => AsyncIterable<StreamEvent>, heartbeatMs = 60_000) {
  const app = fastify({ forceCloseConnections: true });
  const over = new AbortController();
  const session: Session = { ...ANONYMOUS, ended: over.signal };
  app.decorateRequest('problemOf', (error) => ({ code: (error as Error).message }) as Problem);
  recordActions(app, () => undefined);
  app.addHook('onRequest', async (request) => void (request.session = session));
  app.get('/events', (request, reply) => sendEvents(request, reply, read, { heartbeatMs }));
  await app.listen({ host: '127.0.0.1', port: 0 });
  const { port } = app.server.address() as AddressInfo;
  const open = async (headers: Record<string, string> = {}): Promise<IncomingMessage> => {
    const [answer] = (await once(get({ host: '127.0.0.1', port, path: '/events', headers }), 'response')) as [
      IncomingMessage,
    ];
    return answer;
  };
  return { open, endSession: () => over.abort(), [Symbol.asyncDispose]: async () => await app.close() };
}

async function textOf(answer: IncomingMessage): Promise<string> {
  let text = '';
  try {
    for await (const part of answer.setEncoding('utf8')) text += part as string;
  } catch {
    // A stream that the server cuts off keeps what it sent.
  }
  return text;
}

test('continues after the last event of the browser, and describes why the source failed', async () => {
  await using server = await serve(async function* ({ after }) {
    yield { id: `${Number(after) + 1}`, name: 'change', data: { text: 'two\nlines' } };
    throw new Error('COMPACTED');
  });
  const answer = await server.open({ 'last-event-id': '41' });
  expect(answer.headers['content-type']).toBe('text/event-stream');
  expect(await textOf(answer)).toBe(
    [
      'retry: 2000\n',
      String.raw`id: 42${'\n'}event: change${'\n'}data: {"text":"two\nlines"}${'\n'}`,
      'event: problem\ndata: {"code":"COMPACTED"}\n\n',
    ].join('\n'),
  );
});

test('sends heartbeats, and ends with the session', async () => {
  let signal: AbortSignal | undefined;
  await using server = await serve(async function* (start) {
    ({ signal } = start);
    yield { data: 1 };
    await setTimeout(3_600_000, undefined, { signal });
  }, 5);
  const answer = await server.open();
  await eventually(() => expect(String(answer.read() ?? '')).toContain(':\n\n'));
  server.endSession();
  await textOf(answer);
  expect(signal?.aborted).toBe(true);
});

test('takes no more from the source than a slow reader receives, and stops it when the reader leaves', async () => {
  let taken = 0;
  let isStopped = false;
  await using server = await serve(async function* () {
    try {
      for (; ; taken += 1) yield { data: 'x'.repeat(100_000) };
    } finally {
      isStopped = true;
    }
  });
  const answer = await server.open();
  let before = -1;
  await eventually(async () => {
    before = taken;
    await setTimeout(200);
    expect(taken).toBe(before);
  });
  expect(taken).toBeLessThan(1_000);
  answer.destroy();
  await eventually(() => expect(isStopped).toBe(true));
});

test('refuses more streams than a session may have, until one ends', async () => {
  await using server = await serve(async function* ({ signal }) {
    yield { data: 1 };
    await setTimeout(3_600_000, undefined, { signal });
  });
  const streams = await Promise.all(Array.from({ length: 24 }, async () => await server.open()));
  expect((await server.open()).statusCode).not.toBe(200);
  streams[0]!.destroy();
  await eventually(async () => expect((await server.open()).statusCode).toBe(200));
});

test('a browser that left before its stream began takes no place', () => {
  const request = { session: ANONYMOUS, headers: {} } as FastifyRequest;
  const reply: FastifyReply = { raw: { destroyed: true }, hijack: () => reply } as unknown as FastifyReply;
  const read = vi.fn<() => AsyncIterable<StreamEvent>>();
  for (let count = 0; count < 30; count += 1) expect(sendEvents(request, reply, read)).toBe(reply);
  expect(read).not.toHaveBeenCalled();
});
