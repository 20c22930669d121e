import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { startEtcd, tempDir, type LocalEtcd } from '@etcd-ops/local-servers';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { decodeDelta } from '../../formats/delta/decode-delta.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import { hardLoad } from '../../formats/mvcc/testing/hard-load.ts';
import { LiveStore } from '../../formats/mvcc/testing/live-store.ts';
import { Randomness } from '../../formats/mvcc/testing/randomness.ts';
import { listWalSegments } from '../../formats/datadir/wal-segments.ts';
import { replayLog, type ReplayedLog } from './replay-log.ts';

/** etcd does not write its database before it exits: after a kill, only the log has the changes of a test. */
const LATE_DATABASE = ['--backend-batch-interval=1h', '--backend-batch-limit=100000000'];
const versions = distinctEtcdVersions();

test.for(versions.length === 0 ? ['no etcd'] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

test.each(versions)('etcd %s creates the same rows from its log', async (version) => {
  await using etcd = await startEtcd({ version, extraFlags: LATE_DATABASE });
  const store = LiveStore.of(etcd);
  const load = await hardLoad(store, new Randomness(11), 150);
  const [lease] = load.leases;
  const put = (key: string, value = key): object => ({ request_put: { key: encode(key), value: encode(value) } });
  const compare = (facts: object): object => ({ key: encode('chosen'), ...facts });
  await store.put('chosen', 'value', lease);
  for (const facts of [
    { target: 'VALUE', value: encode('value') },
    { target: 'VALUE', result: 'GREATER', value: encode('value') },
    { target: 'VERSION', result: 'LESS', version: '5' },
    { target: 'MOD', result: 'NOT_EQUAL', mod_revision: '1' },
    { target: 'CREATE', range_end: encode('d'), create_revision: '0' },
    { target: 'LEASE', lease },
  ]) {
    const inner = { request_txn: { compare: [compare(facts)], success: [put('inner')], failure: [put('inner else')] } };
    await store.ask('kv/txn', {
      compare: [compare(facts)],
      success: [put('then'), inner, { request_range: { key: encode('x') } }],
      failure: [{ request_delete_range: { key: encode('load/1'), range_end: encode('load/2') } }, put('else')],
    });
  }
  await store.ask('kv/put', { key: encode('chosen'), ignore_value: true });
  await store.ask('kv/put', { key: encode('chosen'), value: encode('new'), ignore_lease: true });
  await expect(store.put('never', 'written', '99')).rejects.toThrow(/lease not found/);
  await expectSameRows(etcd);
});

test.each(versions)('etcd %s refuses the same writes for lack of permission', async (version) => {
  await using etcd = await startEtcd({ version, extraFlags: LATE_DATABASE });
  const root = '--user=root:r';
  for (const line of [
    'user add root:r',
    'user grant-role root root',
    'user add limited:l',
    'role add own',
    'role grant-permission own readwrite own/ own0',
    'role grant-permission own read shared',
    'user grant-role limited own',
    'auth enable',
  ]) {
    await etcd.etcdctl(...line.split(' '));
  }
  await etcd.etcdctl(root, 'put', 'shared', 'by root');
  const limited = (...line: string[]): Promise<string> => etcd.etcdctl('--user=limited:l', ...line);
  await limited('put', 'own/1', 'allowed');
  await expect(limited('put', 'shared', 'refused')).rejects.toThrow(/permission denied/);
  await expect(limited('del', 'own/', 'shared')).rejects.toThrow(/permission denied/);
  await limited('del', '--prefix', 'own/');
  await limited('put', 'own/2', 'allowed');
  // Whether etcd accepts these two depends on its patch release.
  const lease = /[0-9a-f]{16}/.exec(await etcd.etcdctl(root, 'lease', 'grant', '600'))![0];
  await etcd.etcdctl(root, 'put', 'shared', 'leased', `--lease=${lease}`);
  const login = { method: 'POST', body: JSON.stringify({ name: 'limited', password: 'l' }) };
  const { token } = (await (await fetch(`${etcd.endpoint}/v3/auth/authenticate`, login)).json()) as { token: string };
  const inner = { request_txn: { success: [{ request_put: { key: encode('foreign') } }] } };
  for (const op of [{ request_put: { key: encode('own/3'), lease: BigInt(`0x${lease}`).toString() } }, inner]) {
    const body = JSON.stringify({ success: [op] });
    const answer = await fetch(`${etcd.endpoint}/v3/kv/txn`, {
      method: 'POST',
      headers: { authorization: token },
      body,
    });
    expect(await answer.text()).toMatch(/"succeeded":true|permission denied/);
  }
  const { authChanges, withoutVersion } = await expectSameRows(etcd);
  expect(withoutVersion.doubts.patchRelease ?? 0).toBe(etcd.version.startsWith('3.7') ? 0 : 2);
  // The last change of users is in the database, because enabling authentication writes it.
  expect(authChanges).toBe(0);
});

test('reports a log that does not continue from the database', async (context) => {
  const version = versions.at(-1) ?? context.skip('no etcd');
  const files = tempDir('etcd-ops-replay-');
  try {
    await using etcd = await startEtcd({ version });
    await using other = await startEtcd({ version });
    const store = LiveStore.of(etcd);
    for (let index = 0; index < 20; index++) await store.put('key', String(index));
    await etcd.stop();
    await other.kill();
    using file = BoltFile.open(join(etcd.dataDir, 'member', 'snap', 'db'));
    const segments = listWalSegments(join(other.dataDir, 'member', 'wal'));
    await expect(replayLog(file, segments)).rejects.toMatchObject({
      code: 'WAL_DAMAGED',
      message: expect.stringMatching(/has applied entry \d+, but the log ends at entry \d+$/),
    });
  } finally {
    await files.remove();
  }
});

/** Kills it, applies its log here, lets etcd do the same, and compares every row and lease. */
async function expectSameRows(etcd: LocalEtcd): Promise<{ authChanges: number; withoutVersion: ReplayedLog }> {
  const files = tempDir('etcd-ops-replay-');
  try {
    await etcd.kill();
    cpSync(join(etcd.dataDir, 'member'), files.file('member'), { recursive: true });
    using killed = BoltFile.open(files.file('member', 'snap', 'db'));
    const segments = listWalSegments(files.file('member', 'wal'));
    const { revision, entries, delta, authChanges } = await replayLog(killed, segments, undefined, etcd.version);
    const withoutVersion = await replayLog(killed, segments);
    expect(withoutVersion.revision).toBeGreaterThanOrEqual(revision);
    expect(entries).toBeGreaterThan(0);
    const { rowBlocks, leases } = await decodeDelta(delta!.bytes);
    const appended = rowBlocks.flatMap(({ data, offsets, rowCount }) =>
      Array.from({ length: rowCount }, (_, row) => data.toString('hex', offsets[row], offsets[row + 1])),
    );

    // etcd serves before it handles SIGTERM (etcdmain/etcd.go, HandleInterrupts), so a quick stop may not write the database.
    await etcd.restart(['--backend-batch-limit=1']);
    await etcd.stop();
    using applied = BoltFile.open(join(etcd.dataDir, 'member', 'snap', 'db'));
    expect([...rowsOf(killed), ...appended]).toEqual(rowsOf(applied));
    expect(delta!.facts.lastRevision).toBe(revision);
    const known = new Set(readLeases(killed).keys());
    for (const { id, source } of leases) {
      if (source === 'gone') known.delete(id);
      else known.add(id);
    }
    expect(known).toEqual(new Set(readLeases(applied).keys()));
    return { authChanges, withoutVersion };
  } finally {
    await files.remove();
  }
}

function rowsOf(file: BoltFile): string[] {
  const rows: string[] = [];
  const cursor = file.bucket('key')!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    rows.push(cursor.key.toString('hex') + cursor.value.toString('hex'));
  }
  return rows;
}

function encode(text: string): string {
  return Buffer.from(text).toString('base64');
}
