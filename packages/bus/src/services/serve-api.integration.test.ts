import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { eventually, oldestAndNewestNats, natsOrSkip, useRealTimeouts } from '@etcd-ops/test-kit';
import { RequestStrategy } from 'nats';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Bus } from '../connection.ts';
import { connectTo } from '../testing/connect-to.ts';
import { callApi } from './call-api.ts';
import { apiEndpoint, serveApi, type ServeApiOptions } from './serve-api.ts';

/** Waits for the first answer without a short limit, and for further ones only briefly. */
const client = (bus: Bus) => bus.nc.services.client({ strategy: RequestStrategy.JitterTimer, maxWait: 30_000 });

const answer = z.object({ id: z.string() });
const request = z.strictObject({
  do: z.enum(['answer', 'reject', 'throw', 'refuse', 'hang', 'slow', 'wait', 'lie', 'ramble']),
});

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  const stacks: AsyncDisposableStack[] = [];
  afterEach(async () => {
    for (const stack of stacks.splice(0)) await stack.disposeAsync();
  });

  async function setUp(context: Parameters<typeof natsOrSkip>[0], options: Partial<ServeApiOptions> = {}) {
    const stack = new AsyncDisposableStack();
    stacks.push(stack);
    const server = stack.use(await natsOrSkip(context, version));
    const bus = stack.use(await connectTo(server));
    const errors: unknown[] = [];
    const aborted: boolean[] = [];
    /** Requests that are answered when `go` is called. */
    const waiting: string[] = [];
    const { promise: told, resolve: go } = Promise.withResolvers<void>();
    const endpoint = apiEndpoint({
      name: 'restore',
      request,
      answer,
      handler: async ({ do: what }, { signal }) => {
        if (what === 'reject') return Promise.reject(new Error('password=hunter2'));
        if (what === 'refuse') {
          throw new EtcdOpsError('TARGET_OCCUPIED', {
            message: { en: '/data holds a member', zh: '/data 中已有成员' },
          });
        }
        if (what === 'hang') await delay(60_000, undefined, { signal }).catch(() => aborted.push(signal.aborted));
        if (what === 'slow') await delay(300);
        if (what === 'wait') {
          waiting.push(what);
          await told;
        }
        if (what === 'lie') return { id: 7 } as never;
        if (what === 'ramble') return { id: 'x'.repeat(2_000_000) };
        return { id: 'r1' };
      },
    });
    const thrower = apiEndpoint({
      name: 'plan',
      request,
      answer,
      handler: () => {
        throw new Error('password=hunter2');
      },
    });
    const serve = () =>
      serveApi(bus, {
        version: '1.2.3',
        endpoints: [endpoint, thrower],
        onError: (_, error) => errors.push(error),
        ...options,
      });
    const api = stack.use(await serve());
    const ask = (body: unknown, name = 'restore') => callApi(bus, name, body, { answer, timeoutMs: 30_000 });
    const codeOf = (body: unknown, name?: string) =>
      ask(body, name).then(
        () => 'answered',
        (error: unknown) => (isEtcdOpsError(error) ? `${error.code}: ${error.message}` : String(error)),
      );
    return { bus, api, ask, codeOf, errors, aborted, waiting, go };
  }

  test('a valid request is answered', async (context) => {
    const { ask, bus } = await setUp(context);
    expect(await ask({ do: 'answer' })).toEqual({ id: 'r1' });
    const found = [];
    for await (const info of await client(bus).info('etcdops')) found.push(info);
    expect(found).toMatchObject([
      { name: 'etcdops', version: '1.2.3', endpoints: [{ subject: 'etcdops.restore' }, { subject: 'etcdops.plan' }] },
    ]);
  });

  test('whatever a handler does, the caller gets an answer without secrets', async (context) => {
    const { codeOf, errors, bus } = await setUp(context);
    const internal = 'BUS_FAILED: INTERNAL: Unexpected error; the log of the service has the details.';
    expect(await codeOf({ do: 'reject' })).toBe(internal);
    expect(await codeOf({ do: 'throw' }, 'plan')).toBe(internal);
    expect(await codeOf({ do: 'lie' })).toBe(internal);
    expect(await codeOf({ do: 'refuse' })).toBe('TARGET_OCCUPIED: /data holds a member');
    expect(errors).toHaveLength(4);
    for await (const stats of await client(bus).stats('etcdops')) {
      expect(JSON.stringify(stats)).not.toContain('hunter2');
      const [restore, plan] = stats.endpoints ?? [];
      expect(restore).toMatchObject({ name: 'restore', num_requests: 3, num_errors: 3, last_error: 'TARGET_OCCUPIED' });
      expect(plan).toMatchObject({ name: 'plan', num_requests: 1, num_errors: 1, last_error: 'INTERNAL' });
    }
  });

  test('statistics contain the response times, and the service describes its requests', async (context) => {
    const { ask, bus } = await setUp(context);
    await ask({ do: 'slow' });
    for await (const { endpoints } of await client(bus).stats('etcdops')) {
      expect(endpoints?.[0]).toMatchObject({ num_requests: 1, num_errors: 0 });
      // The handler takes 300 ms, all of them after its first await.
      expect(endpoints?.[0]?.processing_time).toBeGreaterThan(290_000_000);
      expect(endpoints?.[0]?.processing_time).toSatisfy(Number.isInteger);
    }
    for await (const { endpoints } of await client(bus).info('etcdops')) {
      const { request_schema: schema, response_schema: answered } = endpoints?.[0]?.metadata ?? {};
      expect(JSON.parse(schema!)).toMatchObject({ type: 'object', required: ['do'], additionalProperties: false });
      expect(JSON.parse(answered!)).toMatchObject({ properties: { id: { type: 'string' } } });
    }
  });

  test("an answer above the server's size limit is replaced by an error", async (context) => {
    const { codeOf, ask, errors } = await setUp(context);
    expect(await codeOf({ do: 'ramble' })).toMatch(/^LIMIT_EXCEEDED: .*max_payload/);
    expect(errors).toHaveLength(1);
    expect(await ask({ do: 'answer' })).toEqual({ id: 'r1' });
  });

  test('an invalid request is answered with what is wrong', async (context) => {
    const { codeOf, bus } = await setUp(context);
    expect(await codeOf({ do: 'answer', revison: 5 })).toMatch(/^USAGE: The request is not valid: .*revison/);
    expect(await codeOf({})).toMatch(/^USAGE: The request is not valid: do /);
    expect(await codeOf({ do: new Array(20_000).fill(0) })).toMatch(/^USAGE: The request has more than 20000 values/);
    const told = await bus.nc.request('etcdops.restore', '{"do":"answer","d":1}', { timeout: 60_000 });
    expect(told.json()).toMatchObject({
      error: {
        code: 'USAGE',
        remedy: expect.stringMatching(/^The fields of etcdops\.restore are: do\b/) as string,
        issues: [{ message: expect.stringContaining('"d"') as string }],
      },
    });
    const raw = await bus.nc.request('etcdops.restore', 'no json', { timeout: 60_000 });
    expect(raw.headers?.get('Nats-Service-Error-Code')).toBe('400');
    expect(raw.json()).toMatchObject({ error: { code: 'USAGE', message: 'The request is not valid JSON' } });
  });

  test('the Chinese text of a refusal reaches the caller', async (context) => {
    const { ask } = await setUp(context);
    await expect(ask({ do: 'refuse' })).rejects.toMatchObject({
      localizedMessage: { en: '/data holds a member', zh: '/data 中已有成员' },
    });
  });

  test('a handler that hangs is answered with a timeout error', async (context) => {
    useRealTimeouts();
    const { codeOf, aborted } = await setUp(context, { timeoutMs: 200 });
    expect(await codeOf({ do: 'hang' })).toMatch(/^BUS_FAILED: restore was not answered within 200 ms/);
    await eventually(() => aborted.length === 1);
  });

  test('too many concurrent requests are refused; a missing service is reported at once', async (context) => {
    const { codeOf, ask, go } = await setUp(context, { concurrentMax: 2 });
    let answered = 0;
    const asked = Array.from({ length: 5 }, async () => {
      const outcome = await codeOf({ do: 'wait' });
      answered++;
      return outcome;
    });
    await eventually(() => answered === 3);
    go();
    const outcomes = await Promise.all(asked);
    expect(outcomes.filter((outcome) => outcome === 'answered')).toHaveLength(2);
    expect(outcomes.filter((outcome) => outcome.includes('more than 2 requests'))).toHaveLength(3);
    expect(await ask({ do: 'answer' })).toEqual({ id: 'r1' });
    expect(await codeOf({}, 'nothing')).toBe('BUS_UNREACHABLE: No service answers requests to etcdops.nothing');
  });

  test('stopping finishes the running requests', async (context) => {
    const { api, ask, codeOf, waiting, go } = await setUp(context);
    const pending = ask({ do: 'wait' });
    await eventually(() => waiting.length === 1);
    const stopping = api.stop();
    go();
    await stopping;
    expect(await pending).toEqual({ id: 'r1' });
    expect(await codeOf({ do: 'answer' })).toMatch(/No service answers/);
  });
});
