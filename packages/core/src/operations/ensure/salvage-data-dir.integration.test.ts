import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { distinctEtcdVersions, missingBinary, startEtcd, tempDir, type TempDir } from '@etcd-ops/local-servers';
import { skipFor } from '@etcd-ops/test-servers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { LiveStore } from '../../formats/mvcc/testing/live-store.ts';
import { AuthStore } from '../replay/auth-store.ts';
import { inspectDataDir } from './inspect-data-dir.ts';
import { salvageDataDir, type Salvage } from './salvage-data-dir.ts';

const versions = distinctEtcdVersions();
const fast = ['--heartbeat-interval=20', '--election-timeout=100', '--bcrypt-cost=4'];

describe(
  'a damaged directory with 60 writes',
  skipFor(versions.length === 0 ? missingBinary('etcd') : undefined),
  () => {
    let scratch: TempDir;
    let copies = 0;

    beforeAll(async () => {
      scratch = tempDir();
      await using etcd = await startEtcd({
        dataDir: scratch.file('sound'),
        extraFlags: [...fast, '--snapshot-count=10'],
      });
      const store = LiveStore.of(etcd);
      for (let count = 1; count <= 60; count++) {
        await store.put(`key-${count}`, `value-${count}-`.padEnd(300, '.'));
        if (count === 20) await etcd.etcdctl('snapshot', 'save', scratch.file('20.db'));
      }
      await store.ask('maintenance/hash', {});
      await etcd.kill();
      await using other = await startEtcd({ extraFlags: fast });
      for (let count = 1; count <= 20; count++) await LiveStore.of(other).put(`other-${count}`, 'x');
      await other.etcdctl('snapshot', 'save', scratch.file('other.db'));
    });
    afterAll(() => scratch.remove());

    function copy(): { dataDir: string; db: string; wal: string } {
      const dataDir = scratch.file(`copy-${copies++}`);
      cpSync(scratch.file('sound'), dataDir, { recursive: true });
      return {
        dataDir,
        db: join(dataDir, 'member', 'snap', 'db'),
        wal: join(dataDir, 'member', 'wal', FIRST_WAL_NAME),
      };
    }

    async function salvage(dataDir: string, ...fulls: string[]): Promise<Salvage> {
      const scratchDir = `${dataDir}.scratch-${fulls.length}`;
      mkdirSync(scratchDir);
      const offered = async function* () {
        for (const key of fulls) yield { key, path: scratch.file(key) };
      };
      return await salvageDataDir({ dataDir, scratchDir, fulls: offered });
    }

    async function expectAllWrites({ state, missing }: Salvage, source: string): Promise<void> {
      expect(state?.source.kind).toBe(source);
      using found = BoltFile.open(state!.path);
      using sound = BoltFile.open(scratch.file('sound', 'member', 'snap', 'db'));
      expect(await hashKV(found)).toEqual(await hashKV(sound));
      expect(missing).toMatchObject({ unreadableEntries: 0, unappliedWrites: 0, isEndKnown: true });
    }

    test('an old database is continued by the log behind its damage', async () => {
      const { dataDir, db, wal } = copy();
      copyFileSync(scratch.file('20.db'), db);
      spoil(wal, 'value-10-');
      await expectAllWrites(await salvage(dataDir), 'database');
    });

    test('a value that etcd would serve wrongly is found, and taken from the log', async () => {
      const { dataDir, db } = copy();
      spoil(db, 'value-30-');
      expect(await inspectDataDir({ dataDir })).toMatchObject({
        kind: 'broken',
        reason: expect.stringMatching(/entry/),
      });
      await expectAllWrites(await salvage(dataDir), 'log');
    });

    test('a database from the leader counts, although etcd has not renamed it yet', async () => {
      const { dataDir, db, wal } = copy();
      copyFileSync(scratch.file('20.db'), join(dataDir, 'member', 'snap', '0000000000000018.snap.db'));
      writeFileSync(db, '');
      spoil(wal, 'value-10-');
      await expectAllWrites(await salvage(dataDir), 'database');
    });

    test('without a database, only a backup of the same log is continued', async () => {
      const { dataDir, db, wal } = copy();
      rmSync(db);
      spoil(wal, 'value-10-');
      const alone = await salvage(dataDir, 'other.db');
      expect(alone.state?.info.revision).toBe(10);
      expect(alone.missing).toMatchObject({ unreadableEntries: 1, unappliedWrites: 50, isEndKnown: true });
      expect(alone.missing.keys.slice(0, 2)).toEqual(['key-11', 'key-12']);
      await expectAllWrites(await salvage(dataDir, 'other.db', '20.db'), 'backup');
    });

    test('without a log, the database stands alone, and its end is open', async () => {
      const { dataDir, wal } = copy();
      rmSync(wal);
      expect(await salvage(dataDir)).toMatchObject({
        clusterId: undefined,
        state: { info: { revision: 61 } },
        missing: { isEndKnown: false },
      });
    });

    test('a commit whose root page was lost leaves the commit before it', async () => {
      const { dataDir, db, wal } = copy();
      using file = BoltFile.open(db);
      const start = file.meta.rootPage * file.pageSize;
      writeFileSync(db, readFileSync(db).fill(0, start, start + file.pageSize));
      spoil(wal, 'value-1-');
      await expectAllWrites(await salvage(dataDir), 'previous-commit');
    });
  },
);

// etcd 3.4 logs passwords as they were typed, and later versions log their hashes.
test.for(versions.filter((_, at) => at === 0 || at === versions.length - 1))(
  'the log of etcd %s alone gives its users, and only the writes that they were allowed',
  async (version) => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: fast });
    const root = '--user=root:r';
    for (const line of [
      'user add root:r',
      'user grant-role root root',
      'user add app:first',
      'role add own',
      'role add gone',
      'role grant-permission own read own/ own0',
      'role grant-permission own readwrite own/ own0',
      'role grant-permission own readwrite shared',
      'user grant-role app own',
      'user grant-role app gone',
      'auth enable',
      '--user=app:first put shared allowed',
      `${root} role revoke-permission own shared`,
      `${root} role delete gone`,
    ]) {
      await etcd.etcdctl(...line.split(' '));
    }
    await expect(etcd.etcdctl('--user=app:first', 'put', 'shared', 'refused')).rejects.toThrow(/permission denied/);
    await etcd.etcdctl('--user=app:first', 'put', 'own/1', 'allowed');
    await etcd.etcdctl(root, 'snapshot', 'save', scratch.file('sound.db'));
    await etcd.kill();
    const db = join(etcd.dataDir, 'member', 'snap', 'db');
    rmSync(db);
    const { state } = await salvageDataDir({ dataDir: etcd.dataDir, scratchDir: scratch.path });

    using found = BoltFile.open(state!.path);
    using sound = BoltFile.open(scratch.file('sound.db'));
    expect(await hashKV(found)).toEqual(await hashKV(sound));
    const [ours, theirs] = [await AuthStore.read(found).encode(), await AuthStore.read(sound).encode()];
    expect([ours.auth, ours.authRoles]).toEqual([theirs.auth, theirs.authRoles]);
    if (!version.startsWith('3.4')) return expect(ours.authUsers).toEqual(theirs.authUsers);
    // Each hash has a new salt, so only etcd can tell whether it is right.
    writeFileSync(db, readFileSync(state!.path).subarray(0, -32));
    await etcd.restart();
    expect(await etcd.etcdctl('--user=app:first', 'get', 'own/1', '--print-value-only')).toContain('allowed');
    await expect(etcd.etcdctl('--user=app:wrong', 'get', 'own/1')).rejects.toThrow(/authentication failed/);
  },
);

test.for(versions.slice(0, 1))(
  'a put that etcd %s refused under an alarm is not taken for a lost write',
  async (version) => {
    await using etcd = await startEtcd({ version, extraFlags: fast });
    const store = LiveStore.of(etcd);
    await store.put('key', 'value');
    await store.ask('maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm: 'NOSPACE' });
    await expect(store.put('key', 'refused')).rejects.toThrow(/space exceeded/);
    await etcd.etcdctl('del', 'key');
    await etcd.etcdctl('alarm', 'disarm');
    await store.ask('maintenance/hash', {});
    await etcd.kill();
    expect(await inspectDataDir({ dataDir: etcd.dataDir })).toMatchObject({ kind: 'healthy' });
  },
);

/** Changes a byte wherever a text stands in a file. */
function spoil(path: string, text: string): void {
  const bytes = readFileSync(path);
  for (let at = bytes.indexOf(text); at !== -1; at = bytes.indexOf(text, at)) bytes[at] = 0x56;
  writeFileSync(path, bytes);
}
