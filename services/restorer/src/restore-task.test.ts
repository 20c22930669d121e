import { createReadStream, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { restoreRequestSchema } from '@etcd-ops/bus';
import { adoptFull, computeMembership, inspectDataDir, LocalStore, parseInitialCluster } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { taskOfRequest } from './restore-request.ts';
import { findUnreportedRestore, runRestoreTask } from './restore-task.ts';

const GOLDEN = fileURLToPath(
  new URL('../../../packages/core/src/formats/bolt/golden/etcd-3.4.23-snapshot.db', import.meta.url),
);

test.each([{ snapshotFile: true as const }, {}, { allMembers: true }])(
  'a restore with %j that was not reported is reported by the next attempt, and not repeated',
  async (options) => {
    await using dir = tempDir();
    const store = new LocalStore(dir.file('bucket'));
    await adoptFull(
      { stream: (path) => createReadStream(path) },
      { key: GOLDEN, timeline: 1, createdAtMs: 0, codec: 'none' },
      { store, cluster: 'prod', clusterId: 1n, packing: { codec: 'none' }, scratchDir: dir.path },
    );
    mkdirSync(dir.file('root'));
    const roots = [dir.file('root')];
    const request = restoreRequestSchema.parse({ cluster: 'prod', dataDir: dir.file('root/m1'), ...options });
    const task = taskOfRequest(request, 'id-1', 0);
    expect(await findUnreportedRestore(task, roots)).toBeUndefined();
    const outcome = await runRestoreTask(task, {
      roots,
      openSource: () => Promise.resolve({ store }),
      context: { signal: new AbortController().signal, progress: () => {} },
    });
    // The worker may have been killed between the data and the start files.
    const files = () => readdirSync(roots[0]!, { recursive: true, encoding: 'utf8' }).toSorted();
    const whole = files();
    if (task.startFiles !== undefined) rmSync(task.startFiles, { recursive: true });
    expect(await findUnreportedRestore(task, roots)).toEqual(outcome);
    expect(files()).toEqual(whole);
    expect(await findUnreportedRestore({ ...task, id: 'id-2' }, roots)).toBeUndefined();
  },
);

test('each member gets the moment, the cluster and the places of its request, and only below a root', async ({
  signal,
}) => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('bucket'));
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }], [{ key: 'c' }]]));
  await repository.addFull(dir.file('full'));
  mkdirSync(dir.file('root'));
  const initialCluster = 'm1=http://m1.invalid:2380,m2=http://m2.invalid:2380';
  const restore = (dataDirs: object[]) => {
    const wanted = {
      cluster: 'test',
      revision: 3,
      bumpRevision: 100,
      markCompacted: true,
      token: 'own',
      initialCluster,
    };
    return runRestoreTask(taskOfRequest(restoreRequestSchema.parse({ ...wanted, dataDirs }), 'id-1', 0), {
      roots: [dir.file('root')],
      openSource: async () => ({ store: repository.store }),
      context: { signal, progress: () => {} },
    });
  };
  const first = { member: 'm1', dataDir: dir.file('root/m1') };
  const second = { member: 'm2', dataDir: dir.file('root/m2'), walDir: dir.file('root/log') };
  await expect(restore([first, { ...second, walDir: dir.file('log') }])).rejects.toMatchObject({
    code: 'TARGET_REFUSED',
  });
  expect(readdirSync(dir.file('root'))).toEqual([]);

  await restore([second, first]);
  const states = await Promise.all([first, second].map((target) => inspectDataDir(target)));
  const [one, other] = states.flatMap((state) => (state.kind === 'healthy' ? state.facts : []));
  expect(one).toMatchObject({ revision: 103, members: 2 });
  expect(other).toMatchObject({ revision: 103, clusterId: one!.clusterId });
  expect(other!.memberId).not.toBe(one!.memberId);
  expect(one!.clusterId).not.toBe(computeMembership(parseInitialCluster(initialCluster), 'own').clusterId);
});
