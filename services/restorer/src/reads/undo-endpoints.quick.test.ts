import { mkdirSync, writeFileSync } from 'node:fs';
import { applyRollback, planRollback } from '@etcd-ops/actions/rollback';
import { applyUndelete, isPlanOutdated, planUndelete } from '@etcd-ops/actions/undelete';
import { callApi, statusAnswerSchema } from '@etcd-ops/bus';
import { orError } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { createRestorerService } from '../service.ts';
import { restorerSettings } from '../settings.ts';
import { CLUSTER, RestorerFixture, storeFull } from '../testing/restorer-fixture.ts';

test('a restorer writes only an approved plan, and reports all of its outcome', skipFor(missingServers()), async () => {
  await using etcd = await startEtcd();
  await using fixture = await RestorerFixture.openWithoutRestorer(etcd.endpoints);
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const set = (key: string, value?: string) =>
    keys.write([], [{ key: Buffer.from(key), value: value === undefined ? undefined : Buffer.from(value), lease: 0n }]);
  const values = async (): Promise<string> => {
    const found = await keys.read(['/app/a', '/app/b'].map((key) => Buffer.from(key)));
    return found.map(({ key, value }) => `${String(key).at(-1)}=${String(value)}`).join(' ');
  };
  for (const key of ['/app/a', '/app/b']) await set(key, 'stored');
  const { revision } = await storeFull(fixture, etcd);
  mkdirSync(fixture.dir.file('auth', CLUSTER), { recursive: true });
  writeFileSync(fixture.dir.file('auth', CLUSTER, 'endpoints'), etcd.endpoint);
  const settings = restorerSettings.parse({ undeleteAuthDir: fixture.dir.file('auth') });
  await using _restorer = await fixture.run(createRestorerService(await fixture.createContext('restorer'), settings));
  await eventually(() => callApi(fixture.bus, 'status', {}, { answer: statusAnswerSchema }));
  const context = { restorers: { bus: fixture.bus, cluster: CLUSTER } };

  // Only the history of the cluster itself has this value and the deletions.
  await set('/app/a', 'last');
  for (const key of ['/app/a', '/app/b']) await set(key);
  const request = { prefix: '/app/' };
  const outdated = await planUndelete(request, context);
  await expect(applyUndelete({ ...outdated, request: { ...request, kubeTarget: 'other' } }, context)).rejects.toThrow(
    'no kubeconfig for the Kubernetes target',
  );
  await set('/app/b', 'theirs');
  expect(isPlanOutdated(await orError(() => applyUndelete(outdated, context)))).toBe(true);
  const plan = await planUndelete(request, context);
  expect(await values()).toBe('b=theirs');
  expect((await applyUndelete(plan, context)).result).toMatchObject({
    returns: [{ key: '/app/a', action: 'create' }],
    leftOut: [{ key: '/app/b', reason: 'changed' }],
    changedMeanwhile: [],
    verified: 1,
  });
  expect(await values()).toBe('a=last b=theirs');

  await set('/app/a');
  await set('/app/b', 'stored');
  await keys.write([], [{ key: Buffer.from('/app/lock'), value: Buffer.alloc(0), lease: await keys.grantLease(600) }]);
  const rollback = await planRollback({ ...request, revision, withoutPin: true }, context);
  expect(
    isPlanOutdated(await orError(() => applyRollback({ ...rollback, confirmation: plan.confirmation }, context))),
  ).toBe(true);
  expect(await values()).toBe('b=stored');
  expect((await applyRollback(rollback, context)).result).toMatchObject({
    changes: [{ key: '/app/a' }],
    leftOut: [{ key: '/app/lock', reason: 'held' }],
    verified: 1,
  });
  expect(await values()).toBe('a=stored b=stored');

  await set('/app/a');
  const ask = async (body: string) =>
    (await fixture.bus.nc.request('etcdops.undelete', body, { timeout: 60_000 })).json<Record<string, string>>();
  const { command } = await ask(JSON.stringify({ cluster: CLUSTER, keys: ['/app/a'] }));
  expect(command).toContain('"wait":true');
  expect(await ask(/^nats req .* etcdops\.undelete '(.*)'$/.exec(command!)![1]!)).not.toHaveProperty('note');
  expect(await values()).toBe('a=stored b=stored');
});
