import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { unlessBusy } from './unless-busy.ts';

const failure = (code: 'BUS_UNREACHABLE' | 'BUS_MESSAGE_INVALID') => new EtcdOpsError(code, { message: 'TIMEOUT' });

test('only a missing answer over a standing connection is left for the next request', async () => {
  const connected = { connected: true };
  expect(await unlessBusy(connected, Promise.resolve(7))).toBe(7);
  expect(await unlessBusy(connected, Promise.reject(failure('BUS_UNREACHABLE')))).toBeUndefined();
  await expect(unlessBusy({ connected: false }, Promise.reject(failure('BUS_UNREACHABLE')))).rejects.toThrow('TIMEOUT');
  await expect(unlessBusy(connected, Promise.reject(failure('BUS_MESSAGE_INVALID')))).rejects.toThrow('TIMEOUT');
});
