import { readFile, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { missingServers, skipFor, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { expectFailure, Keys, knownHistory, type KnownHistory, type Moment, beforeSuite } from '../fixture/index.ts';

describe('a restore of what the daemon backed up', skipFor(missingServers()), () => {
  let history: KnownHistory;
  beforeSuite(async () => (history = await knownHistory()));

  /** The restored etcd has the hash, the keys and the leases that the original had, and takes writes. */
  async function expectEqual(etcd: TestEtcd, moment: Moment): Promise<void> {
    const keys = new Keys(etcd);
    expect(await keys.moment()).toEqual(moment);
    expect(await keys.put('/after', 'the restore')).toBe(moment.revision + 1);
  }

  test('gives the newest revision', async () => {
    await using etcd = await history.repository.boot();
    await expectEqual(etcd, history.moments.head);
  });

  test('gives a revision inside a delta', async () => {
    const { updated } = history.moments;
    await using etcd = await history.repository.boot(['--revision', String(updated.revision)]);
    await expectEqual(etcd, updated);
  });

  test('gives the moment before a deletion', async () => {
    await using etcd = await history.repository.boot(['--before-delete-prefix', '/jobs/']);
    await expectEqual(etcd, history.moments.beforeDeletions);
  });

  test('without history brings no deleted key back', async () => {
    const { revision, keys, leases } = history.moments.head;
    await using etcd = await history.repository.boot(['--keep-history', 'none']);
    expect(await new Keys(etcd).moment()).toMatchObject({ revision, compactRevision: revision, keys, leases });
  });

  test('is proven by verify', async () => {
    expect(await history.repository.json(['verify', '--prove'])).toMatchObject({ verdict: 'sound' });
  });

  test('is refused when a delta is damaged, and leaves no directory', async () => {
    await using scratch = tempDir();
    const copy = await history.repository.copyTo(scratch.file('backups'));
    const path = copy.path((await copy.deltas()).at(-1)!);
    const bytes = await readFile(path);
    bytes[bytes.indexOf('written after the deletions')]! ^= 1;
    await writeFile(path, bytes);
    const dataDir = scratch.file('restored');
    expectFailure(await copy.run(['restore', '--data-dir', dataDir]), { code: 'DELTA_DAMAGED', exitCode: 4 });
    expect(existsSync(dataDir)).toBe(false);
    expect((await copy.run(['verify'])).exitCode).toBe(4);
  });
});
