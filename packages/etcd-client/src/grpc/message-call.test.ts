import { createServer, type ServerHttp2Stream } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { close, GRPC, listen } from '../testing/http2-answers.ts';
import { ByteReader } from '../wire/byte-reader.ts';
import { ByteWriter } from '../wire/byte-writer.ts';
import { prefixed } from './call-frame.ts';
import { RECEIVE_MESSAGE_BYTES_MAX } from './channel-options.ts';
import type { CallStatus } from './etcd-failure.ts';
import { MessageCall } from './message-call.ts';

/** Starts a server whose only call is handled by `answer`. */
async function serve(answer: (stream: ServerHttp2Stream) => void) {
  const server = createServer();
  const sent: Buffer[] = [];
  const headers: Record<string, unknown>[] = [];
  server.on('session', (session) => session.on('error', () => undefined));
  server.on('stream', (stream, received) => {
    headers.push(received);
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => sent.push(Buffer.from(chunk)));
    stream.respond(GRPC, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    answer(stream);
  });
  const target = `127.0.0.1:${await listen(server)}`;
  return {
    target,
    sent: () => Buffer.concat(sent),
    headers,
    [Symbol.asyncDispose]: async () => await close(server),
  };
}

function open(
  target: string,
  onMessage: (message: Buffer, call: MessageCall, isPart: boolean) => void,
  partBytes?: number,
) {
  const ends: CallStatus[] = [];
  const call: MessageCall = new MessageCall({
    address: { endpoint: target, target, secure: false },
    tls: { material: undefined, verify: true },
    connectTimeoutMs: 30_000,
    path: '/service/Method',
    token: undefined,
    requireLeader: true,
    partBytes,
    onMessage: (message, isPart) => onMessage(message, call, isPart),
    onEnd: (outcome) => void ends.push(outcome),
  });
  return { call, ends };
}

/** Writes all bytes in pieces of the given sizes, repeating the sizes as needed. */
function writePieces(stream: ServerHttp2Stream, bytes: Buffer, sizes: readonly number[]): void {
  let offset = 0;
  for (let index = 0; offset < bytes.length; index++) {
    const size = sizes[index % sizes.length]!;
    stream.write(bytes.subarray(offset, offset + size));
    offset += size;
  }
  stream.end();
}

test.each([1, 2, 3])('messages arrive complete and in order, however they are split (seed %i)', async (seed) => {
  const random = new Random(seed);
  const lengths = [0, 1, 5, 300, 16_384, 70_000, 900_000, 300_000, 2, 0, 1_200_000, 40];
  const messages = lengths.map((length) => random.bytes(random.integer(0, length)));
  const sizes = Array.from({ length: 7 }, () => random.integer(1, seed === 1 ? 40_000 : 200_000));
  await using server = await serve((stream) => writePieces(stream, Buffer.concat(messages.map(prefixed)), sizes));
  const got: Buffer[] = [];
  const { call, ends } = open(server.target, (message) => {
    got.push(Buffer.from(message));
    // At once, or in a later turn of the event loop.
    if (random.pick([true, false])) call.readNext();
    else setImmediate(() => call.readNext());
  });
  call.readNext();
  await eventually(() => ends.length > 0);
  expect(ends).toEqual([{ code: status.OK, details: '' }]);
  expect(got.map((message) => message.length)).toEqual(messages.map((message) => message.length));
  expect(got.every((message, index) => message.equals(messages[index]!))).toBe(true);
  expect(server.headers[0]).toMatchObject({ hasleader: 'true' });
});

test.each([1, 2, 3])('large messages arrive in parts of whole fields (seed %i)', async (seed) => {
  const random = new Random(seed);
  const partBytes = 20_000;
  const messageOf = (lengths: readonly number[]): Buffer =>
    lengths
      .reduce((writer, length) => writer.bytes(11, random.bytes(length)).integer(2, length), new ByteWriter())
      .finish();
  const small = (count: number): number[] => Array.from({ length: count }, () => random.integer(1, 300));
  const messages = [small(3), small(4_000), [], [700_000, ...small(500), 300_000], small(1)].map(messageOf);
  const sizes = Array.from({ length: 7 }, () => random.integer(1, 40_000));
  await using server = await serve((stream) => writePieces(stream, Buffer.concat(messages.map(prefixed)), sizes));
  const got: Buffer[][] = [[]];
  const onMessage = (message: Buffer, call: MessageCall, isPart: boolean): void => {
    got.at(-1)!.push(Buffer.from(message));
    if (!isPart) got.push([]);
    if (random.pick([true, false])) call.readNext();
    else setImmediate(() => call.readNext());
  };
  const { call, ends } = open(server.target, onMessage, partBytes);
  call.readNext();
  await eventually(() => ends.length > 0);
  expect(ends).toEqual([{ code: status.OK, details: '' }]);
  expect(messages.map((message, index) => message.equals(Buffer.concat(got[index]!)))).not.toContain(false);
  expect(Math.max(...got[1]!.map(({ length }) => length))).toBeLessThan(partBytes + 64 * 1024);
  // Throws at a field that is cut.
  for (const reader of got.flat().map((part) => new ByteReader(part))) while (!reader.done) reader.skip(reader.tag());
});

test('a message arrives only when it was requested, and never before readNext returns', async () => {
  await using server = await serve((stream) => {
    for (let index = 1; index <= 4; index++) stream.write(prefixed(Buffer.alloc(index)));
  });
  const lengths: number[] = [];
  const { call, ends } = open(server.target, (message) => void lengths.push(message.length));
  call.send(Buffer.from('ask'));
  call.send(Buffer.from('more'));
  for (let wanted = 1; wanted <= 3; wanted++) {
    call.readNext();
    call.readNext();
    expect(lengths).toHaveLength(wanted - 1);
    await eventually(() => lengths.length === wanted);
  }
  await eventually(() => server.sent().length === 2 * 5 + 7);
  expect(server.sent()).toEqual(Buffer.concat([prefixed(Buffer.from('ask')), prefixed(Buffer.from('more'))]));
  // The fourth message has arrived but was not requested.
  call.cancel();
  call.readNext();
  expect(ends).toEqual([{ code: status.CANCELLED, details: 'cancelled here' }]);
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  expect(lengths).toEqual([1, 2, 3]);
});

test('a reader that ends the call in a message receives no further one', async () => {
  await using server = await serve(
    (stream) => void stream.write(Buffer.concat([1, 2, 3].map(() => prefixed(Buffer.alloc(9))))),
  );
  let count = 0;
  const { call, ends } = open(server.target, () => {
    count++;
    call.readNext();
    if (count === 2) call.cancel();
  });
  call.readNext();
  await eventually(() => ends.length > 0);
  expect(count).toBe(2);
});

test.each<[string, Buffer, CallStatus]>([
  [
    'is compressed',
    Buffer.from([1, 0, 0, 0, 1, 7]),
    { code: status.INTERNAL, details: expect.stringContaining('compressed') as string },
  ],
  [
    'is too large',
    Buffer.from([0, 0xff, 0xff, 0xff, 0xff]),
    {
      code: status.RESOURCE_EXHAUSTED,
      details: `a message of 4294967295 bytes is larger than max (${RECEIVE_MESSAGE_BYTES_MAX})`,
    },
  ],
])('a message that %s ends the call', async (_, bytes, outcome) => {
  await using server = await serve((stream) => void stream.write(Buffer.concat([prefixed(Buffer.from('a')), bytes])));
  const got: string[] = [];
  const { call, ends } = open(server.target, (message) => {
    got.push(message.toString());
    call.readNext();
  });
  call.readNext();
  await eventually(() => ends.length > 0);
  expect(ends).toEqual([outcome]);
  expect(got).toEqual(['a']);
});
