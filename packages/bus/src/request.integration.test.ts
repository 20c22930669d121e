import { NATS_VERSIONS, natsOrSkip } from '@etcd-ops/test-kit';
import { NatsError } from 'nats';
import { expect, test, vi } from 'vitest';
import { connectTo } from './testing/connect-to.ts';

/**
 * The unpatched client creates an error with a stack trace to end each finished request, which costs an eighth of a scheduler's CPU time
 * (patches/).
 */
test('an answered request creates no error object', async (context) => {
  await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
  await using bus = await connectTo(server);
  bus.nc.subscribe('echo', { callback: (_, message) => void message.respond(message.data) });
  const errors = vi.spyOn(NatsError, 'errorForCode');
  const answers = await Promise.all(['a', 'b', 'c'].map((text) => bus.nc.request('echo', text, { timeout: 60_000 })));
  expect(answers.map((answer) => answer.string())).toEqual(['a', 'b', 'c']);
  expect(errors).not.toHaveBeenCalled();
  await expect(bus.nc.request('nobody', '', { timeout: 60_000 })).rejects.toMatchObject({ code: '503' });
  expect(errors).toHaveBeenCalled();
  errors.mockRestore();
});

test('a request outlasts a stall of this process, and still times out without an answer', async (context) => {
  await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
  await using bus = await connectTo(server);
  bus.nc.subscribe('echo', { callback: (_, message) => void message.respond(message.data) });
  bus.nc.subscribe('silent');
  const answer = bus.nc.request('echo', 'a', { timeout: 2_000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_100);
  expect((await answer).string()).toBe('a');
  await expect(bus.nc.request('silent', '', { timeout: 50 })).rejects.toMatchObject({ code: 'TIMEOUT' });
});
