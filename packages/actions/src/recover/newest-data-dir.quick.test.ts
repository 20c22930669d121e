import { cpSync, rmSync } from 'node:fs';
import { TestRepository } from '@etcd-ops/core/testing';
import { missingServers, skipFor, startEtcd, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DirectoryStates } from './directory-states.ts';
import { newestDataDir } from './newest-data-dir.ts';

const [BACKED_UP, LAST] = [5, 7];

// The kubelet restarts kubeadm's first member on an empty disk, and it gets the old cluster id again.
describe('beside the disk of a member that has begun anew', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let clusterId: bigint;

  beforeAll(async () => {
    scratch = tempDir();
    const dataDir = scratch.file('data');
    await using etcd = await startEtcd({ dataDir });
    const keep = async (name: string): Promise<void> => {
      await etcd.stop();
      cpSync(dataDir, scratch.file(name), { recursive: true });
    };
    for (let revision = 2; revision <= LAST; revision++) {
      await etcd.etcdctl('put', 'k', `old ${revision}`);
      if (revision === BACKED_UP) await etcd.etcdctl('snapshot', 'save', scratch.file('1.db'));
    }
    clusterId = BigInt(/"ClusterID" : (\d+)/.exec(await etcd.etcdctl('endpoint', 'status', '-w', 'fields'))![1]!);
    await keep('survivor');
    rmSync(dataDir, { recursive: true });
    await etcd.restart();
    await etcd.etcdctl('put', 'k', 'new');
    await etcd.etcdctl('snapshot', 'save', scratch.file('2.db'));
    await keep('anew');
    await etcd.restart();
    await keep('anew with a later term');
  });
  afterAll(() => scratch.remove());

  test.for([
    ['anew', [1]],
    ['anew with a later term', [1]],
    ['no disk, but a timeline of it', [1, 2]],
  ] as const)('the survivor is used: %s', async ([other, timelines], { signal }) => {
    const repository = new TestRepository(scratch.file(`backups of ${other}`));
    for (const timeline of timelines) await repository.addFull(scratch.file(`${timeline}.db`), { timeline });
    const backups = { kind: 'repository', store: repository.store, inventory: await repository.inventory() } as const;
    await using states = new DirectoryStates(backups, { signal, tempDir: scratch.path }, 1);
    const named = [other, 'survivor'].map((name) => scratch.file(name));
    const newest = { revision: BACKED_UP, users: {}, clusterId };
    const { found } = await newestDataDir({ named, usual: [], states, newest }, signal);
    expect(found).toMatchObject({ dataDir: named[1], revision: LAST });
  });
});
