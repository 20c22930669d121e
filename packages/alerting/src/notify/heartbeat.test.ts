import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createLogger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { Heartbeat } from './heartbeat.ts';

test('the heartbeat is a GET every 30 s, and each series of failures is logged once, without the address', async () => {
  const answers: [number, string][] = [
    [200, 'OK (not found)'],
    [500, ''],
    [200, '{"ok":true}'],
    [404, ''],
    [200, 'OK'],
    [200, '<html lang="en">'],
  ];
  const calls: string[] = [];
  await using server = createServer((request, response) => {
    const [status, body] = answers[calls.length]!;
    calls.push(`${request.method} ${request.url}`);
    response.writeHead(status, { connection: 'close' }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/push/s3cret?status=up&ping=`;
  const lines: string[] = [];
  const logger = createLogger({
    level: 'warn',
    name: 'test',
    stream: { write: (line: string) => void lines.push(line) },
  });
  let nowMs = 0;
  const heartbeat = new Heartbeat(
    { url },
    { timeoutMs: 60_000, logger, clock: { now: () => nowMs, sleep: () => Promise.resolve() } },
  );
  for (; nowMs < 180_000; nowMs += 1_000) await heartbeat.beat(new AbortController().signal);
  expect(calls).toEqual(answers.map(() => 'GET /api/push/s3cret?status=up&ping='));
  expect(lines).toEqual([
    expect.stringContaining('does not know the heartbeat URL'),
    expect.stringContaining('returned HTTP 404'),
    expect.stringContaining('web page'),
  ]);
  expect(heartbeat.refusals).toEqual([]);
  expect(lines.join()).not.toContain('s3cret');
});
