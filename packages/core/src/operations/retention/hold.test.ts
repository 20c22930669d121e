import { tempDir } from '@etcd-ops/local-servers';
import { afterEach, expect, test, vi } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { readRetentionRecords } from '../../repository/read-retention-records.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { holdObjects } from './hold.ts';

afterEach(() => vi.useRealTimers());

test('a hold is renewed within its TTL although one renewal fails, and ends with its reader', async () => {
  await using folder = tempDir();
  const store = new LocalStore(folder.path);
  const holds = async () => (await readRetentionRecords(store, 'prod')).holds;
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const hold = await holdObjects(store, { cluster: 'prod', purpose: 'restore' });
  const { ttlMs } = (await holds())[0]!.record;
  const put = vi.spyOn(store, 'put').mockRejectedValueOnce(new EtcdOpsError('STORE_FAILED', { message: 'busy' }));
  vi.advanceTimersByTime(ttlMs - 1);
  await hold[Symbol.asyncDispose]();
  vi.advanceTimersByTime(ttlMs);
  expect(put.mock.calls.map(([key]) => key)).toEqual([hold.key, hold.key]);
  expect(await holds()).toEqual([]);
});
