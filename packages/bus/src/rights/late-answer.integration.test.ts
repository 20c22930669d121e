import { eventually, oldestAndNewestNats, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { callApi } from '../services/call-api.ts';
import { apiEndpoint, serveApi } from '../services/serve-api.ts';
import { connectAs, refusalsOf, twoAccountsOrSkip } from '../testing/two-accounts.ts';

useRealTimeouts();

const answer = z.object({ call: z.number() });

/** As documented in docs/internals/MESSAGES.md: this line in the NATS log is no attack. */
describe.each(oldestAndNewestNats())('two accounts on nats-server %s', (version) => {
  test('after a restart of NATS, only answers to earlier requests are refused', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using restorer = await connectAs(server, 'restorer-ops');
    await using operator = await connectAs(server, 'operator-ops');
    const refusals = refusalsOf(restorer);
    const { promise: restarted, resolve: goOn } = Promise.withResolvers<void>();
    let calls = 0;
    const handler = async (): Promise<{ call: number }> => {
      const call = ++calls;
      if (call === 1) await restarted;
      return { call };
    };
    const endpoint = apiEndpoint({ name: 'status', request: z.object({}), answer, handler });
    await using _ = await serveApi(restorer, { version: '1.0.0', endpoints: [endpoint], timeoutMs: 60_000 });
    await restorer.nc.flush();

    // The result is ignored: the request only ends with the connection.
    callApi(operator, 'status', {}, { answer, timeoutMs: 60_000 }).catch(() => undefined);
    await eventually(() => calls === 1);
    await server.kill();
    await server.start();
    await eventually(() => restorer.disconnects > 0);
    await restorer.whenConnected();
    goOn();
    await eventually(() => refusals.length > 0);

    const next = await eventually(() => callApi(operator, 'status', {}, { answer, timeoutMs: 2_000 }));
    expect(next.call).toBeGreaterThan(1);
    expect(refusals).toEqual([expect.stringMatching(/^publish _INBOX_operator-ops\./)]);
  });
});
