import { constants, createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { eventually, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { close, flood, listen, respond, whenBlocked } from '../testing/http2-answers.ts';
import type { CallBesideOptions } from './call-beside.ts';
import { prefixed } from './call-frame.ts';
import { FLOW_CONTROL_WINDOW_BYTES } from './channel-options.ts';
import { MessageCall } from './message-call.ts';

const ANSWER = Buffer.from('answer');

const OK = { 'grpc-status': '0' };

/** Opens a long call whose server sends more than is read, and returns the answer to a small call beside it. */
async function scene(answer: (stream: ServerHttp2Stream, session: ServerHttp2Session) => void) {
  const server = createServer();
  const flooded = { bytes: 0 };
  const seen = { connections: 0, headers: {} as Record<string, unknown>, body: Buffer.alloc(0) };
  server.on('session', (session) => {
    seen.connections++;
    session.on('error', () => undefined);
  });
  server.on('stream', (stream, headers) => {
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => (seen.body = Buffer.concat([seen.body, chunk])));
    if (headers[':path'] !== '/long') {
      seen.headers = headers;
      return answer(stream, stream.session as ServerHttp2Session);
    }
    flood(stream, prefixed(Buffer.alloc(60_000)), flooded);
  });
  const target = `127.0.0.1:${await listen(server)}`;
  let messages = 0;
  const call = new MessageCall({
    address: { endpoint: target, target, secure: false },
    tls: { material: undefined, verify: true },
    connectTimeoutMs: 30_000,
    path: '/long',
    token: undefined,
    onMessage: () => void messages++,
    onEnd: () => undefined,
  });
  const beside = (options: Partial<CallBesideOptions> = {}) =>
    call.callBeside({ path: '/small', token: 'a.token', request: Buffer.from('ask'), timeoutMs: 30_000, ...options });
  call.readNext();
  // One message was requested; the following ones fill the server's flow-control window.
  await eventually(() => messages === 1 && flooded.bytes > FLOW_CONTROL_WINDOW_BYTES / 2);
  return {
    call,
    beside,
    flooded,
    seen,
    [Symbol.asyncDispose]: async () => {
      call.cancel();
      await close(server);
    },
  };
}

test('a small call is answered over the connection of a long one whose reader has paused', async () => {
  await using world = await scene((stream) => respond(stream, OK, prefixed(ANSWER)));
  await whenBlocked(() => world.flooded.bytes);
  for (let times = 0; times < 3; times++) {
    expect(await world.beside({ requireLeader: true })).toEqual({ ok: true, message: ANSWER });
  }
  expect(world.seen.connections).toBe(1);
  expect(world.seen.headers).toMatchObject({ token: 'a.token', hasleader: 'true' });
  expect(world.seen.body.subarray(0, 8)).toEqual(Buffer.from('\0\0\0\0\x03ask', 'latin1'));
});

test('an answer is complete, however much of the long call is read meanwhile', async () => {
  const large = Buffer.from(Array.from({ length: 300_000 }, (_, index) => index % 251));
  await using world = await scene((stream) => respond(stream, OK, prefixed(large)));
  const reading = setInterval(() => world.call.readNext(), 1);
  try {
    for (let times = 0; times < 10; times++) {
      const outcome = await world.beside();
      expect(outcome?.ok === true && outcome.message.equals(large)).toBe(true);
    }
  } finally {
    clearInterval(reading);
  }
});

test.each<[string, (stream: ServerHttp2Stream) => void, status, string]>([
  [
    'a refusal',
    (stream) => respond(stream, { 'grpc-status': '16', 'grpc-message': 'who%3F' }, ''),
    status.UNAUTHENTICATED,
    'who?',
  ],
  ['no message', (stream) => respond(stream, OK, ''), status.INTERNAL, 'not exactly one message'],
  [
    'half a message',
    (stream) => respond(stream, OK, prefixed(ANSWER).subarray(0, 7)),
    status.INTERNAL,
    'not exactly one message',
  ],
  ['a reset', (stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM), status.UNAVAILABLE, 'accepts no further'],
])('%s', async (_, answer, code, details) => {
  await using world = await scene(answer);
  const failure = { code, details: expect.stringContaining(details) };
  expect(await world.beside()).toEqual({ ok: false, failure });
});

test('a call without an answer ends at its timeout, or when it is cancelled', async () => {
  useRealTimeouts();
  await using world = await scene(() => undefined);
  const late = { code: status.DEADLINE_EXCEEDED, details: 'no answer within 0.05 s', isUnanswered: true };
  expect(await world.beside({ timeoutMs: 50 })).toEqual({ ok: false, failure: late });
  const unwanted = new AbortController();
  const outcome = world.beside({ signal: unwanted.signal });
  unwanted.abort();
  expect(await outcome).toMatchObject({ ok: false, failure: { code: status.CANCELLED } });
  expect(await world.beside({ signal: unwanted.signal })).toMatchObject({ ok: false });
});

test('returns undefined when the connection closes, or the server accepts no more calls over it', async () => {
  await using world = await scene((_, session) => session.destroy());
  expect(await world.beside()).toBeUndefined();
  expect(await world.beside()).toBeUndefined();
});
