import { missingServers, skipFor, startNats } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { connectBus } from '../connection.ts';
import { callApi, isNotServed } from './call-api.ts';
import { refuseUnanswered } from './refuse-unanswered.ts';
import { serveApi } from './serve-api.ts';

test(
  'a switched-off subject names its remedy, and takes no request from a process that serves it',
  skipFor(missingServers()),
  async () => {
    await using server = await startNats();
    await using bus = await connectBus({ url: server.url, name: 'test' });
    using _refusal = refuseUnanswered(bus, 'undelete', () => ({ en: 'Switch it on.', zh: '请启用。' }));
    const ask = () => callApi(bus, 'undelete', {}, { answer: z.string(), timeoutMs: 30_000 });
    const refusal = await ask().catch((error: unknown) => error);
    expect(refusal).toMatchObject({ code: 'BUS_UNREACHABLE', remedy: 'Switch it on.' });
    expect(isNotServed(refusal)).toBe(true);

    const endpoint = { name: 'undelete', request: z.object({}), answer: z.string(), handler: async () => 'plan' };
    await using _api = await serveApi(bus, { version: '1.0.0', endpoints: [endpoint] });
    expect(new Set(await Promise.all(Array.from({ length: 20 }, ask)))).toEqual(new Set(['plan']));
  },
);
