import { callApi, cancellations, jobAnswerSchema, lastDone, queueDepths, restoreAnswerSchema } from '@etcd-ops/bus';
import { systemClock } from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { createRestorerService } from './service.ts';
import { restorerSettings } from './settings.ts';
import { CLUSTER, RestorerFixture, storeFull } from './testing/restorer-fixture.ts';

test('a waiting and a running restore are cancelled without a trace, and a finished one stays done', async () => {
  await using etcd = await startEtcd();
  await using fixture = await RestorerFixture.openWithoutRestorer(etcd.endpoints);
  const { bus, root, store } = fixture;
  await storeFull(fixture, etcd);
  vi.spyOn(store, 'localPath').mockReturnValue(undefined);
  const download = vi.spyOn(store, 'stream').mockImplementation(async function* (_, options) {
    await systemClock.sleep(Infinity, options?.signal);
    yield Buffer.alloc(0);
  });
  const context = { ...(await fixture.createContext('restorer')), openStore: async () => store };
  const settings = restorerSettings.parse({ restoreRoots: [root], restoreConcurrencyMax: 1 });
  await using _restorer = await fixture.run(createRestorerService(context, settings));
  const ask = (subject: string, id: string) => callApi(bus, subject, { id }, { answer: jobAnswerSchema });
  const restore = async (name: string): Promise<string> =>
    (await callApi(bus, 'restore', { cluster: CLUSTER, dataDir: join(root, name) }, { answer: restoreAnswerSchema }))
      .id;

  const running = await restore('a');
  await eventually(() => download.mock.calls.length > 0 && readdirSync(root).length > 0);
  const waiting = await restore('b');
  await eventually(async () => (await ask('job', waiting)).waitingFor?.reason === 'slot');
  for (const id of [waiting, running]) {
    await eventually(async () => (await ask('cancel', id)).state === 'failed');
    expect(await ask('job', id)).toMatchObject({ attempts: 0, failure: { code: 'CANCELLED' } });
  }
  expect(readdirSync(root)).toEqual([]);
  await eventually(async () => (await cancellations(bus).keys('cancel.')).length === 0);
  expect([(await queueDepths(bus)).restore, await lastDone(bus).keys('last.')]).toEqual([0, []]);

  download.mockRestore();
  const done = await restore('a');
  await eventually(async () => (await ask('job', done)).state === 'done');
  expect(await ask('cancel', done)).toMatchObject({ state: 'done' });
});
