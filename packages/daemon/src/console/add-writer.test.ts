import type { Bus } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import type { FleetConnection } from '@etcd-ops/gateway';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { addWriter } from './add-writer.ts';

useRealTimeouts();

const { signal } = new AbortController();
const writer = {} as Bus;

test('the console does not wait for a user that NATS refuses, and has running clusters once it is accepted', async () => {
  const clock = new ManualClock();
  const fleet: Pick<FleetConnection, 'writer'> = {};
  const accepted = Promise.withResolvers<Bus>();
  const waiting = addWriter(fleet, accepted.promise, { signal, clock });
  await clock.advance(10_000);
  await waiting;
  expect(fleet.writer).toBeUndefined();
  accepted.resolve(writer);
  await accepted.promise;
  expect(fleet.writer).toBe(writer);
});

test('a wrong setting ends the service, also when it is found later', async () => {
  const wrong = new EtcdOpsError('CONFIG_INVALID', { message: { en: 'no key in this file', zh: '该文件中没有密钥' } });
  await expect(addWriter({}, Promise.reject(wrong), { signal, clock: new ManualClock() })).rejects.toBe(wrong);
  const clock = new ManualClock();
  const connecting = Promise.withResolvers<Bus>();
  const waiting = addWriter({}, connecting.promise, { signal, clock });
  await clock.advance(10_000);
  const { failure } = await waiting;
  connecting.reject(wrong);
  await expect(failure).rejects.toBe(wrong);
});
