import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { readInventory } from '../../repository/read-inventory.ts';
import { putFull } from '../../repository/testing/repository-samples.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { disputePin, findDispute, openDispute, readDisplacedHost } from './disputes.ts';
import { removePin } from './pin.ts';

test.for([
  ['host', undefined],
  ['rival', true],
] as const)(
  'without the pin of the %s, a dispute ends once the other has the newest backups',
  async ([side, waits]) => {
    await using folder = tempDir();
    const store = new LocalStore(folder.path);
    const read = async () => findDispute(await readInventory(store, 'prod'));
    await putFull(store, { revision: 10 });
    await putFull(store, { timeline: 2, revision: 7 });
    await openDispute(store, 'prod', { host: 'cp1', rival: 'cp1', timeline: 2 }, { timeline: 1, revision: 12 });
    expect(await read()).toMatchObject({ isSettled: false, before: { timeline: 1, revision: 10 } });
    expect(await readDisplacedHost(store, 'prod', 2)).toEqual({ host: 'cp1', isChosen: false });
    await removePin(store, { cluster: 'prod', id: disputePin(side, 2) });
    expect((await read())?.isSettled).toBe(waits);
    expect((await readDisplacedHost(store, 'prod', 2))?.isChosen).toBe(waits);
    await putFull(store, { timeline: 3, revision: 15 });
    expect(await read()).toBeUndefined();
  },
);
