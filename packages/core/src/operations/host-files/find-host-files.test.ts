import { expect, test } from 'vitest';
import { hostFilesKey } from '../../repository/keys/host-files-key.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { minute, putDelta, putFull, SAMPLE_CLUSTER } from '../../repository/testing/repository-samples.ts';
import { MemoryStore } from '../copy/testing/two-stores.ts';
import { findHostFiles } from './store-host-files.ts';

test.for([
  [10, 5],
  [15, 5],
  [25, 20],
  [99, 5],
] as const)('revision %i gets the files of minute %i', async ([revision, changed]) => {
  const store = new MemoryStore();
  const full = await putFull(store, { revision: 10 });
  await putDelta(
    store,
    { first: 11, last: 30 },
    [15, 25, 30].map((at) => [at, minute(at)]),
  );
  for (const changedAtMs of [5, 20, 28].map(minute)) {
    await store.put(hostFilesKey({ ...full, cluster: SAMPLE_CLUSTER, host: 'cp1', changedAtMs }), Buffer.from('files'));
  }
  const inventory = await readInventory(store, SAMPLE_CLUSTER);
  const found = await findHostFiles(store, inventory, { host: 'cp1', target: { kind: 'revision', revision } });
  expect(found.changedAtMs).toBe(minute(changed));
});
