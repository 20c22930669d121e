import { writeFile } from 'node:fs/promises';
import { lastDone, lastDoneKey } from '@etcd-ops/bus';
import { etcdVersions, eventually, findBinary, missingBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { CLUSTER, WatcherFixture } from '../testing/watcher-fixture.ts';

const versions = etcdVersions();

describe.each(versions.length === 0 ? ['none'] : versions)('two credentials at etcd %s', (version) => {
  it('captures as reader, takes fulls as root, and adapts to changes of users', async (ctx) => {
    if (version === 'none') ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
    await using dir = tempDir();
    const auth = { username: 'reader', passwordFile: dir.file('reader') };
    const maintenanceAuth = { username: 'root', passwordFile: dir.file('root') };
    await writeFile(auth.passwordFile, 'eins\n');
    await writeFile(maintenanceAuth.passwordFile, 'geheim\n');
    await using etcd = await startEtcd({ version });
    const asRoot = (...args: string[]) => etcd.etcdctl('--user=root:geheim', ...args);
    let puts = 0;
    const put = async (how: typeof asRoot) => void (await how('put', 'key', String(++puts)));
    // Auth is still off: the credentials do no harm.
    await put((...args) => etcd.etcdctl(...args));
    await using fixture = await WatcherFixture.open(etcd, { auth, maintenanceAuth });
    await using watcher = await fixture.startWatcher({ authPollMs: 200 });
    await watcher.watching();
    const captured = () => eventually(async () => (await fixture.capturedRevision()) === puts + 1, { intervalMs: 50 });

    await etcd.etcdctl('user', 'add', 'root:geheim');
    await etcd.etcdctl('user', 'grant-role', 'root', 'root');
    await etcd.etcdctl('role', 'add', 'reader');
    await etcd.etcdctl('role', 'grant-permission', 'reader', 'read', '', '--from-key=true');
    await etcd.etcdctl('user', 'add', 'reader:eins');
    await etcd.etcdctl('user', 'grant-role', 'reader', 'reader');
    await etcd.etcdctl('auth', 'enable');
    await put(asRoot);
    await captured();
    await using uploader = await fixture.spawnUploader();
    await eventually(
      async () => {
        const full = await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER));
        if (full?.value.ok !== true) throw new Error(uploader.log().slice(-800));
      },
      { intervalMs: 100 },
    );

    // The user is deleted while the watch is open, and the watch is cut: capture waits and reports why, until the user exists again.
    await asRoot('user', 'delete', 'reader');
    await put(asRoot);
    await captured();
    await etcd.restart();
    await eventually(() =>
      watcher.service.health().detail.includes('etcd rejected the user name reader or its password'),
    );
    await put(asRoot);
    await asRoot('user', 'add', 'reader:zwei');
    await asRoot('user', 'grant-role', 'reader', 'reader');
    await writeFile(auth.passwordFile, 'zwei\n');
    await captured();
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
    const { events, skipped } = await fixture.events();
    expect(skipped).toEqual([]);
    expect(events.length).toBeGreaterThan(1);
  });
});
