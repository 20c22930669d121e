import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingBinary, startEtcd, tempDir, type TempDir } from '@etcd-ops/local-servers';
import { distinctEtcdVersions, etcdVersions, skipFor } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { encodeLeaseRow } from '../../formats/mvcc/leases.ts';
import { LiveStore } from '../../formats/mvcc/testing/live-store.ts';
import { rowsOfHistory } from '../../formats/mvcc/testing/model-store.ts';
import { readRows } from '../replay/match-log.ts';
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

    test('a database that agrees with its log causes no report', async () => {
      const salvaged = await salvage(copy().dataDir);
      await expectAllWrites(salvaged, 'log');
      expect([salvaged.disagreement, salvaged.state?.doubts]).toEqual([undefined, {}]);
    });

    test.for([
      ['leases', 'lease', encodeLeaseRow(7n, 60)],
      ['users', 'auth', { key: Buffer.from('authRevision'), value: Buffer.from('0000000000000005', 'hex') }],
    ] as const)(
      'a database with other %s than its log is kept and reported, from 3.5 on',
      async ([about, bucket, row]) => {
        const { dataDir, db } = copy();
        {
          using writer = BoltWriter.open(db);
          writer.replaceBucket(bucket, [row]);
          writer.commit({ sync: false });
        }
        const salvaged = await salvage(dataDir);
        // etcd 3.4 may apply these changes twice, so there a difference says nothing against the log.
        const isCompared = !etcdVersions().at(-1)!.startsWith('3.4');
        await expectAllWrites(salvaged, isCompared ? 'database' : 'log');
        expect(salvaged.disagreement).toEqual(isCompared ? { about, trusted: 'database' } : undefined);
      },
    );

    test('a database that has proved wrong is not used, although the log then ends earlier', async () => {
      const { dataDir, wal } = copy();
      spoil(wal, 'value-10-');
      await using own = tempDir();
      const { state } = await salvageDataDir({ dataDir, scratchDir: own.path, isDatabaseDistrusted: true });
      expect([state?.source.kind, state?.info.revision]).toEqual(['log', 10]);
    });

    test('a database with a revision that its log lacks is not used, and that is reported', async () => {
      const { dataDir, db } = copy();
      {
        using writer = BoltWriter.open(db);
        const edge = writer.rightEdge('key');
        const { key, value } = rowsOfHistory(Array.from({ length: 61 }, (_, at) => [{ key: `by-hand-${at}` }])).at(-1)!;
        edge.append(key, value);
        edge.finish();
        writer.commit({ sync: false });
      }
      const salvaged = await salvage(dataDir);
      await expectAllWrites(salvaged, 'log');
      expect(salvaged.problems).toHaveLength(1);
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

describe(
  'a database and the replay of its log',
  skipFor(versions.length === 0 ? missingBinary('etcd') : undefined),
  () => {
    const put = (key: string, value: string): object => ({ request_put: { key: btoa(key), value: btoa(value) } });
    const failedRead = { success: [put('refused', 'x'), { request_range: { key: btoa('a'), revision: 1_000 } }] };

    async function valuesOf(dataDir: string): Promise<Salvage & { values: string[] }> {
      await using scratch = tempDir();
      const salvage = await salvageDataDir({ dataDir, scratchDir: scratch.path });
      using file = BoltFile.open(salvage.state!.path);
      return { ...salvage, values: [2, 3, 4].flatMap((one) => readRows(file, one).map(({ value }) => String(value))) };
    }

    test('the log leaves out a refused transaction, unless the database shows that a restart has applied it', async () => {
      await using etcd = await startEtcd({
        version: versions[0]!,
        extraFlags: [...fast, '--backend-batch-interval=1h'],
      });
      const [store, db] = [LiveStore.of(etcd), join(etcd.dataDir, 'member', 'snap', 'db')];
      await expect(store.ask('kv/txn', failedRead)).rejects.toThrow('future revision');
      const revision = await store.put('a', 'old');
      await store.ask('kv/txn', {
        compare: [{ key: btoa('a'), target: 'MOD', mod_revision: revision }],
        success: [put('a', 'new')],
      });
      await etcd.kill();
      const isCertain = etcd.version.startsWith('3.7');
      expect(await valuesOf(etcd.dataDir)).toMatchObject({
        values: ['old', 'new'],
        state: { doubts: isCertain ? {} : { failedRead: 1 } },
      });
      if (isCertain) return;
      rmSync(db);
      await etcd.restart();
      await store.ask('maintenance/hash', {});
      await etcd.kill();
      expect(await valuesOf(etcd.dataDir)).toMatchObject({
        values: ['x', 'old'],
        disagreement: { about: 'keys', revision: 2, trusted: 'database' },
      });
    });

    test('a replay with a doubt does not replace a sound database', async () => {
      await using etcd = await startEtcd({ version: versions[0]!, extraFlags: fast });
      const store = LiveStore.of(etcd);
      await store.put('a', 'old');
      await expect(store.ask('kv/txn', failedRead)).rejects.toThrow('future revision');
      await store.put('a', 'new');
      await store.ask('maintenance/hash', {});
      await etcd.kill();
      const { state, values } = await valuesOf(etcd.dataDir);
      const source = etcd.version.startsWith('3.7') ? 'log' : 'database';
      expect([state?.source.kind, state?.doubts, values]).toEqual([source, {}, ['old', 'new']]);
    });

    test('rows that a compaction has removed are no disagreement', async () => {
      await using etcd = await startEtcd({ extraFlags: fast });
      const store = LiveStore.of(etcd);
      await store.put('a', 'old');
      await store.put('b', 'kept');
      const revision = await store.put('a', 'new');
      await store.ask('kv/compaction', { revision, physical: true });
      await store.put('c', 'last');
      await store.ask('maintenance/hash', {});
      await etcd.kill();
      expect(await valuesOf(etcd.dataDir)).toMatchObject({ disagreement: undefined, state: { info: { revision: 5 } } });
    });

    test('the log replaces only a value that no request has written', async () => {
      await using etcd = await startEtcd({ extraFlags: fast });
      const [store, db] = [LiveStore.of(etcd), join(etcd.dataDir, 'member', 'snap', 'db')];
      await store.ask('kv/txn', {
        success: [put('kilo', 'taken')],
        failure: [put('kilo', 'Vaken'), put('Vilo', 'taken')],
      });
      await store.ask('maintenance/hash', {});
      await etcd.kill();
      const sound = readFileSync(db);
      spoil(db, 'kilo');
      expect(await valuesOf(etcd.dataDir)).toMatchObject({ disagreement: { trusted: 'database' } });
      writeFileSync(db, sound);
      spoil(db, 'taken');
      expect(await valuesOf(etcd.dataDir)).toMatchObject({ values: ['Vaken'], disagreement: { trusted: 'database' } });
      spoil(db, 'aken');
      expect(await valuesOf(etcd.dataDir)).toMatchObject({
        values: ['taken'],
        disagreement: { revision: 2, trusted: 'log' },
      });
    });
  },
);

/** Changes a byte wherever a text stands in a file. */
function spoil(path: string, text: string): void {
  const bytes = readFileSync(path);
  for (let at = bytes.indexOf(text); at !== -1; at = bytes.indexOf(text, at)) bytes[at] = 0x56;
  writeFileSync(path, bytes);
}
