import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, startEtcd } from '@etcd-ops/local-servers';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import { LiveStore } from '../../formats/mvcc/testing/live-store.ts';
import { inspectDataDir } from './inspect-data-dir.ts';

const versions = distinctEtcdVersions();
const SNAPSHOT_ENTRIES = 50;
/** As after a purge: the first remaining segment begins after the first raft snapshot (entry 51) and before the second one (102). */
const LATER_SEGMENT = '0000000000000001-0000000000000040.wal';

test.for(versions.length === 0 ? ['no etcd'] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

test.each(versions)('a log without a .snap file gives the same verdict as etcd %s', async (version) => {
  const late = ['--backend-batch-interval=1h', '--backend-batch-limit=100000000'];
  await using etcd = await startEtcd({ version, extraFlags: [`--snapshot-count=${SNAPSHOT_ENTRIES}`, ...late] });
  const store = LiveStore.of(etcd);
  let revision = 0;
  for (let index = 0; index < 130; index++) revision = await store.put(`key ${index}`, 'value');
  // etcd saves raft snapshots in the background.
  await eventually(() => /"saved snapshot[^"]*","snapshot-index":1\d\d\b/.test(etcd.log()));
  await etcd.kill();
  const { dataDir } = etcd;
  const member = join(dataDir, 'member');
  renameSync(join(member, 'wal', FIRST_WAL_NAME), join(member, 'wal', LATER_SEGMENT));
  const sound = { kind: 'healthy', facts: { startRevision: revision } };
  expect(await inspectDataDir({ dataDir })).toMatchObject(sound);

  for (const name of readdirSync(join(member, 'snap'))) {
    if (name.endsWith('.snap')) rmSync(join(member, 'snap', name));
  }
  const [, minor] = version.split('.').map(Number);
  const startsWithout = minor! >= 7;
  expect(await inspectDataDir({ dataDir })).toMatchObject(
    startsWithout
      ? sound
      : { kind: 'broken', reason: expect.stringContaining('no usable raft snapshot covers earlier entries') },
  );
  // When an older cluster is upgraded, the version of the etcd that will start decides.
  expect(await inspectDataDir({ dataDir, etcdVersion: '3.7' })).toMatchObject(sound);
  if (startsWithout) {
    await etcd.restart();
    expect(await store.put('next', 'value')).toBe(revision + 1);
  } else {
    await expect(etcd.restart()).rejects.toThrow(/failed to open WAL/);
  }
});
