import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { readRetentionRecords } from '../../repository/read-retention-records.ts';
import { minute, putFull } from '../../repository/testing/repository-samples.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { createPin } from './pin.ts';
import { recordUndone } from './record-undone.ts';

test('only the named deletions are recorded as undone, each once, and their own pins stay as they are', async () => {
  await using folder = tempDir();
  const store = new LocalStore(folder.path);
  await putFull(store, { revision: 10 });
  const pinning = { cluster: 'prod', target: { kind: 'latest' }, reason: 'test', nowMs: minute(0) } as const;
  await createPin(store, pinning);
  for (const deletion of ['8@1', '9@1']) await createPin(store, { ...pinning, deletion });
  const pins = async () => (await readRetentionRecords(store, 'prod')).pins.map(({ record }) => record);
  const before = await pins();
  for (const _attempt of [1, 2]) await recordUndone(store, { cluster: 'prod', deletions: ['9@1', '7@1'] });
  const after = await pins();
  expect(after.slice(0, -1)).toEqual(before);
  expect(after.at(-1)).toMatchObject({ undone: '9@1', until: new Date(minute(24 * 60)).toISOString() });
  expect(after.at(-1)).not.toHaveProperty('deletion');
});
