import { createServer, type ServerHttp2Stream } from 'node:http2';
import { responseTimeout } from '@etcd-ops/core';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { close, listen, respond } from '../testing/http2-answers.ts';
import { ByteWriter } from '../wire/byte-writer.ts';
import { prefixed } from './call-frame.ts';
import { EtcdConnection } from './connection.ts';

const ROOT = { username: 'root', password: 'r' };
const READER = { username: 'reader', password: 'p' };
const OK = { 'grpc-status': '0' };
const DENIED = { 'grpc-status': '7', 'grpc-message': 'etcdserver: permission denied' };

/** Starts a mock etcd that answers all calls except logins only for root, as 3.4.42, 3.5.28 and 3.6.9 do for MemberList and Alarm. */
async function strictEtcd() {
  const watch = Promise.withResolvers<void>();
  const server = createServer();
  const calls: string[] = [];
  server.on('session', (session) => void session.on('error', () => undefined));
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const call = String(headers[':path']).split('/').at(-1)!;
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => chunks.push(chunk));
    if (call === 'Watch') return watch.resolve();
    stream.on('end', () => {
      if (call === 'Authenticate') {
        const user = Buffer.concat(chunks).includes('root') ? 'root' : 'reader';
        return respond(stream, OK, prefixed(new ByteWriter().bytes(2, user).finish()));
      }
      const token = String(headers['token']);
      calls.push(`${call} ${token}`);
      respond(stream, token === 'root' ? OK : DENIED, token === 'root' ? prefixed(Buffer.alloc(0)) : Buffer.alloc(0));
    });
  });
  const endpoint = `http://127.0.0.1:${await listen(server)}`;
  return { endpoint, calls, watched: watch.promise, [Symbol.asyncDispose]: () => close(server) };
}

const MEMBER_LIST = { service: 'Cluster', name: 'MemberList' };
const RANGE = { service: 'KV', name: 'Range' };

test('a call that normally needs only a login is made as root after a refusal, and from then on', async () => {
  await using etcd = await strictEtcd();
  const access = { endpoints: [etcd.endpoint], auth: READER, maintenanceAuth: ROOT };
  using connection = new EtcdConnection(etcd.endpoint, access);
  await connection.unary(MEMBER_LIST, Buffer.alloc(0));
  await connection.unary(MEMBER_LIST, Buffer.alloc(0));
  expect(etcd.calls).toEqual(['MemberList reader', 'MemberList root', 'MemberList root']);
  // Reads are not retried as root: a capture credential without its right would go unnoticed.
  await expect(connection.unary(RANGE, Buffer.alloc(0))).rejects.toThrow('the user reader is missing a permission');
  expect(etcd.calls.at(-1)).toBe('Range reader');
});

test('without a maintenance credential the refusal names the versions that require root', async () => {
  await using etcd = await strictEtcd();
  using connection = new EtcdConnection(etcd.endpoint, { endpoints: [etcd.endpoint], auth: READER });
  await expect(connection.unary(MEMBER_LIST, Buffer.alloc(0))).rejects.toThrow(
    'the user reader is missing a permission: it needs a login (on etcd 3.4.42, 3.5.28 and 3.6.9, it also needs the role root)',
  );
});

test.each([
  ['says so later', true, 'ETCD_NO_LOGIN'],
  ['stays silent', false, 'ETCD_TIMEOUT'],
])('a login that a member without a leader left unanswered, which %s', async (_, answersLater, code) => {
  useRealTimeouts();
  const server = createServer();
  server.on('session', (session) => void session.on('error', () => undefined));
  let logins = 0;
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined).resume();
    logins += 1;
    const noLeader = { 'grpc-status': '14', 'grpc-message': 'etcdserver: no leader' };
    if (logins > 1 && answersLater) respond(stream, noLeader, Buffer.alloc(0));
  });
  const endpoint = `http://127.0.0.1:${await listen(server)}`;
  await using _server = { [Symbol.asyncDispose]: () => close(server) };
  using connection = new EtcdConnection(endpoint, { endpoints: [endpoint], auth: ROOT, requestTimeoutMs: 1_500 });
  await expect(connection.unary(RANGE, Buffer.alloc(0))).rejects.toMatchObject({ code });
});

test('a login that the end of an election failed is made again', async () => {
  const server = createServer();
  server.on('session', (session) => void session.on('error', () => undefined));
  const calls: string[] = [];
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined).resume();
    calls.push(String(headers[':path']).split('/').at(-1)!);
    const changed = { 'grpc-status': '14', 'grpc-message': 'etcdserver: leader changed' };
    if (calls.length === 1) respond(stream, changed, Buffer.alloc(0));
    else respond(stream, OK, prefixed(new ByteWriter().bytes(2, 'root').finish()));
  });
  const endpoint = `http://127.0.0.1:${await listen(server)}`;
  await using _server = { [Symbol.asyncDispose]: () => close(server) };
  using connection = new EtcdConnection(endpoint, { endpoints: [endpoint], auth: ROOT });
  await connection.unary(RANGE, Buffer.alloc(0));
  expect(calls).toEqual(['Authenticate', 'Authenticate', 'Range']);
});

test.each(['its own connection', 'the connection of a watch'])(
  'a call on %s is answered after this process stood still for longer than the timeout',
  async (way) => {
    await using etcd = await strictEtcd();
    using connection = new EtcdConnection(etcd.endpoint, { endpoints: [etcd.endpoint], auth: ROOT });
    if (way === 'the connection of a watch') {
      connection.stream({ service: 'Watch', name: 'Watch' }, await connection.token(), { onMessage() {}, onEnd() {} });
      await etcd.watched;
    }
    await connection.token();
    const answer = connection.unary(RANGE, Buffer.alloc(0), { timeoutMs: 500 });
    setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600));
    await expect(answer).resolves.toHaveLength(0);
  },
);

test("a caller's deadline names the silent member, and only a stop cancels", async () => {
  await using etcd = await strictEtcd();
  using connection = new EtcdConnection(etcd.endpoint, { endpoints: [etcd.endpoint] });
  const call = (signal: AbortSignal) =>
    connection.unary({ service: 'Watch', name: 'Watch' }, Buffer.alloc(0), { signal });
  await expect(call(responseTimeout(10))).rejects.toMatchObject({
    code: 'ETCD_TIMEOUT',
    message: `Watch at ${etcd.endpoint}: no answer in time`,
  });
  await expect(call(AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' });
});
