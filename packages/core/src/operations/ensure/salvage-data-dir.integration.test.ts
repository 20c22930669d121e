import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startEtcd, tempDir } from '@etcd-ops/local-servers';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { LiveStore } from '../../formats/mvcc/testing/live-store.ts';
import { AuthStore } from '../replay/auth-store.ts';
import { inspectDataDir } from './inspect-data-dir.ts';
import { salvageDataDir } from './salvage-data-dir.ts';

const versions = distinctEtcdVersions();
const fast = ['--heartbeat-interval=20', '--election-timeout=100', '--bcrypt-cost=4'];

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
    // Each hash has a new salt, so hashes cannot be compared, and only etcd can verify them.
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
