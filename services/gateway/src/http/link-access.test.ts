import type { Reads } from '@etcd-ops/actions/browse';
import type { Problem } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { createGateway } from './gateway.ts';

const CLUSTERS = '/api/v1/clusters';

test('only a browser of this machine that has opened an unused link is admitted', async () => {
  await using gateway = await createGateway({
    version: '0.0.0',
    onFault: () => undefined,
    reads: { clusters: async () => [], [Symbol.asyncDispose]: async () => undefined } as unknown as Reads,
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const ask = (url: string, headers: Record<string, string> = {}) =>
    gateway.app.inject({ url, headers: { host: '127.0.0.1:8080', ...headers } });
  const outcomeOf = async (...given: Parameters<typeof ask>): Promise<string> => {
    const answer = await ask(...given);
    return answer.statusCode < 400 ? 'admitted' : answer.json<Problem>().code;
  };
  const link = gateway.newLink();
  for (const url of [CLUSTERS, '/open', '/open?link=', link.slice(0, -1)]) {
    expect(await outcomeOf(url), url).toBe('LINK_NEEDED');
  }
  expect(await outcomeOf(link, { host: 'console.example' })).toBe('OTHER_PAGE');

  const given = String((await ask(link)).headers['set-cookie']);
  expect(given).toMatch(/; HttpOnly; SameSite=Strict$/);
  const cookie = given.split(';')[0]!;
  expect([await outcomeOf(link), await outcomeOf(link, { cookie })]).toEqual(['LINK_NEEDED', 'admitted']);
  for (const [headers, outcome] of [
    [{}, 'admitted'],
    [{ host: 'LOCALHOST', 'sec-fetch-site': 'same-origin' }, 'admitted'],
    [{ host: '[::1]:8080', 'sec-fetch-site': 'none' }, 'admitted'],
    [{ host: 'localhost.example' }, 'OTHER_PAGE'],
    [{ 'sec-fetch-site': 'same-site' }, 'OTHER_PAGE'],
    [{ 'sec-fetch-site': 'cross-site' }, 'OTHER_PAGE'],
    [{ cookie: cookie.slice(0, -1) }, 'LINK_NEEDED'],
  ] as const) {
    expect(await outcomeOf(CLUSTERS, { cookie, ...headers }), JSON.stringify(headers)).toBe(outcome);
  }
});
