import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventsStream, privateStorePath, STREAMS_FOLDER } from '@etcd-ops/bus';
import { EtcdOpsError, overlayView, restorableRanges, type Inventory, type ObjectStore } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { storedSite } from '@etcd-ops/writer/testing';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { addFull, captureBacklog, rowsOf } from '../roles/testing/backlog.ts';
import { openPrivateBus } from '../run/private-store.ts';
import { includeBacklog } from './include-backlog.ts';

interface Scene {
  /** The last revision of the full snapshot, and the value that it has written. */
  full?: [last: number, value?: string];
  clusterId?: string;
  uploads?: boolean;
  isReadOnly?: boolean;
  isFenced?: boolean;
  isOtherActive?: boolean;
  isTorn?: boolean;
}

const endOf = (inventory: Inventory) => restorableRanges(inventory).at(-1)?.to;

describe('a backlog with the revisions 3 to 5', skipFor(missingServers()), () => {
  const captured = tempDir();
  beforeAll(async () => {
    await using site = await storedSite();
    await using own = await openPrivateBus({
      stateDir: captured.path,
      logger: createLogger({ level: 'silent', name: 'test' }),
    });
    await captureBacklog(own.bus, site.spec);
  });
  afterAll(() => captured.remove());

  test.for<[string, string, Scene]>([
    ['continues the backups', 'listed 5, stored 2', {}],
    ['overlaps them', 'listed 5, stored 3', { full: [3] }],
    ['is in them', 'listed 5, stored 5', { full: [5] }],
    ['is needed by other hosts', 'listed 5, stored 5', { uploads: true }],
    ['needs no write access', 'listed 5, stored 2', { isReadOnly: true }],
    ['cannot reach other hosts', 'listed 2, stored 2, unusable 5', { uploads: true, isReadOnly: true }],
    ['ends with half a message', 'listed 4, stored 2', { isTorn: true }],
    ['follows a gap', 'listed 1, stored 1, unusable 5', { full: [1] }],
    ['is on a fenced host', 'listed 2, stored 2, unusable 5', { isFenced: true, uploads: true }],
    ['competes with a live daemon', 'listed 2, stored 2, unusable 5', { isOtherActive: true }],
    ['has other rows', 'listed 3, stored 3, backlogDiverged', { full: [3, 'other'], uploads: true }],
    ['is of another cluster', 'listed 2, stored 2, backlogDiverged', { clusterId: '2' }],
  ])('%s: %s', async ([, expected, scene]) => {
    const { full: [last, value] = [2], clusterId = '1', uploads = false } = scene;
    await using site = await storedSite();
    const { spec, files } = site;
    const stateDir = dirname(files.fencePath);
    const repository = new TestRepository(join(stateDir, 'backups'));
    await addFull(repository, rowsOf(2, last, value), { clusterId });
    cpSync(privateStorePath(captured.path), privateStorePath(stateDir), { recursive: true });
    await files.saveState({ writer: 'own', count: 1 });
    if (scene.isFenced) await files.fence({ reason: 'cloned', host: 'original', at: '' });
    if (scene.isOtherActive) await repository.addWriter({ host: 'successor', endpoints: [] });
    if (scene.isTorn) {
      const block = join(privateStorePath(stateDir), STREAMS_FOLDER, eventsStream(spec.name), 'msgs', '1.blk');
      writeFileSync(block, readFileSync(block).subarray(0, -9));
    }
    const store = scene.isReadOnly ? readOnly(repository.store) : repository.store;

    const { inventory, local } = await includeBacklog(
      { store, inventory: await repository.inventory() },
      { stateDir, spec, uploads },
    );

    const outcome = [`listed ${endOf(inventory)}`, `stored ${endOf(await repository.inventory())}`];
    if (local?.unusable) outcome.push(`unusable ${local.unusable.capturedTo}`);
    expect([...outcome, ...local!.warnings.map(({ id }) => id)].join(', ')).toBe(expected);
  });
});

function readOnly(store: ObjectStore): ObjectStore {
  const put = () => Promise.reject(new EtcdOpsError('STORE_FAILED', { message: 'The store is read-only' }));
  return new Proxy(overlayView(store, new Map()), {
    get: (view, name) => (name === 'put' ? put : (Reflect.get(view, name) as unknown)),
  });
}
