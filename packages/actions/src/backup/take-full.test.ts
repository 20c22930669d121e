import type { Bus } from '@etcd-ops/bus';
import { EtcdOpsError, workingFor } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { pinFull } from './request-pin.ts';
import { askForFull, takeFull } from './take-full.ts';

const TIMEOUT = new EtcdOpsError('BUS_UNREACHABLE', { message: 'TIMEOUT' });
const NAME_TAKEN = new EtcdOpsError('USAGE', { message: { en: 'The name is taken', zh: '名称已被使用' } });

/** Gives the answers in turn, and then repeats the last. */
function servicesThatAnswer(...answers: object[]) {
  const requests: unknown[] = [];
  const request = async (_: string, body: string) => {
    const answer = answers[requests.length] ?? answers.at(-1);
    requests.push(JSON.parse(body));
    if (answer instanceof Error) throw answer;
    return { string: () => JSON.stringify(answer) };
  };
  return { requests, bus: { nc: { request } } as unknown as Bus };
}

test.for(['busy', 'duplicate'])('a full that began earlier (%s) does not answer a request', async (outcome) => {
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

test('only a recovery requests a full that does not spare the disk', async () => {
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
  expect(requests).toEqual([{ ...pin, revision: 7, timeline: 2, tag: expect.stringMatching(/^[0-9a-f]{8}$/) }]);
});

const nameFull = (bus: Bus) =>
  pinFull(bus, { revision: 7, timeline: 2 }, { cluster: 'prod', name: 'pre-upgrade', reason: 'test' }, { delayMs: 1 });

test('a backup gets its name after a timeout, also if the late attempt has taken that name', async () => {
  const { bus, requests } = servicesThatAnswer(TIMEOUT, NAME_TAKEN, { id: 'pin', warnings: [] });
  expect(await nameFull(bus)).toMatchObject({ id: 'pin' });
  expect(requests).toEqual([requests[0], requests[0], requests[0]]);
});

test('the name of another pin is refused at once', async () => {
  const { bus, requests } = servicesThatAnswer(NAME_TAKEN);
  await expect(nameFull(bus)).rejects.toBe(NAME_TAKEN);
  expect(requests).toHaveLength(1);
});

test('services that stay silent leave the command that names the stored backup', async () => {
  await expect(nameFull(servicesThatAnswer(TIMEOUT).bus)).rejects.toMatchObject({
    code: 'BUS_UNREACHABLE',
    remedy: expect.stringContaining('etcd-ops pin 7@2 --name pre-upgrade --cluster-name prod'),
  });
});

test('the order of a full is repeated after a timeout, except in a recovery', async ({ signal }) => {
  const take = () =>
    takeFull(servicesThatAnswer(TIMEOUT, NAME_TAKEN).bus, { name: 'prod', timeouts: { snapshotMs: 1 } }, { signal });
  await expect(take()).rejects.toBe(NAME_TAKEN);
  await expect(workingFor('repair', take)).rejects.toBe(TIMEOUT);
});
