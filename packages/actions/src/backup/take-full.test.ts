import type { Bus } from '@etcd-ops/bus';
import { workingFor } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { askForFull, pinFull, takeFull } from './take-full.ts';

function servicesThatAnswer(answer: object) {
  const requests: unknown[] = [];
  const request = async (_: string, body: string) => {
    requests.push(JSON.parse(body));
    return { string: () => JSON.stringify(answer) };
  };
  return { requests, bus: { nc: { request } } as unknown as Bus };
}

test.for(['busy', 'duplicate'])('a full that began earlier (%s) does not answer an order', async (outcome) => {
  const { bus, requests } = servicesThatAnswer({ id: 'earlier', outcome });
  const stop = new AbortController();
  const taking = takeFull(bus, { name: 'prod', timeouts: { snapshotMs: 600_000 } }, stop).catch(
    (error: unknown) => error,
  );
  await expect.poll(() => requests.length).toBeGreaterThan(1);
  stop.abort();
  expect(await taking).toMatchObject({ code: 'CANCELLED' });
  expect(requests[1]).toEqual({ cluster: 'prod', kind: 'full' });
});

test('only a recovery orders a full that does not spare the disk', async () => {
  const { bus, requests } = servicesThatAnswer({ id: 'new', outcome: 'accepted' });
  await askForFull(bus, 'prod');
  await workingFor('repair', () => askForFull(bus, 'prod'));
  expect(requests).toEqual([
    { cluster: 'prod', kind: 'full' },
    { cluster: 'prod', kind: 'full', urgent: true },
  ]);
});

test('a named backup pins its own state, and not the newest', async () => {
  const { bus, requests } = servicesThatAnswer({ id: 'pin', warnings: [] });
  const pin = { cluster: 'prod', name: 'pre-upgrade', reason: 'test', until: '2099-01-01T00:00:00Z' };
  await pinFull(bus, { revision: 7, timeline: 2, compactRevision: 3 }, pin);
  expect(requests).toEqual([{ ...pin, revision: 7, timeline: 2 }]);
});
