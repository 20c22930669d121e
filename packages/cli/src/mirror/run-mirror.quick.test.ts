import { MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { forkedBackups, VALUE } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { mirrorCommand } from './mirror-command.ts';
import { openSource } from './open-target.ts';

describe('the flags of a mirror', skipFor(missingServers()), () => {
  test('choose the state and the range, and only --replace or --foreign-writes overwrite what others wrote', async () => {
    await using backups = await forkedBackups();
    await using etcd = await startEtcd();
    await using target = await openSource({ endpoints: etcd.endpoints }, new AbortController().signal);
    const flags = ['--from-repository', '--to-endpoints', etcd.endpoint, '--cache-dir', backups.scratch.file('cache')];
    const typed = (line: string) => typeCommand(mirrorCommand, ...line.split(' '), ...flags, ...backups.flags);
    const mirror = (line: string) => typed(`--prefix k --to-prefix copy/ --log-level error ${line}`);
    const put = (key: string) =>
      target.keys.write([], [{ key: Buffer.from(key), value: Buffer.from('own'), lease: 0n }]);
    const values = async (): Promise<string[]> =>
      (await etcd.etcdctl('get', 'copy', '--prefix'))
        .replaceAll(/\n(.*\n)/g, '=$1')
        .trim()
        .split('\n');

    for (const key of ['copy/own', 'copy0']) await put(key);
    await expect(mirror('--other-cluster')).rejects.toMatchObject({ code: 'MIRROR_RANGE_OCCUPIED' });
    expect(JSON.parse(await mirror('--replace --revision 3'))).toMatchObject({ revision: 3, timeline: 1 });
    expect(await values()).toEqual([`copy/0=${VALUE}`, `copy/1=${VALUE}`, 'copy0=own']);

    await put('copy/0');
    await expect(mirror('--revision 4')).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED' });
    await expect(typed('compare')).rejects.toMatchObject({ code: 'PROOF_FAILED' });
    expect(await values()).toContain('copy/0=own');
    expect(JSON.parse(await mirror('--foreign-writes overwrite --time 2026-01-01T07:00:00Z'))).toMatchObject({
      revision: 7,
    });
    expect(JSON.parse(await typed('compare'))).toMatchObject({ differences: [] });

    // Revision 12 is the newest one of this age, and a running mirror ends only by its promotion.
    const delaySeconds = Math.round((Date.now() - Date.UTC(2026, 0, 1, 14)) / 1_000);
    const delayed = mirror(`--delay ${delaySeconds}s --compare-period 0`).catch((error: unknown) => error);
    const requests = new MirrorTarget(target.keys, { name: 'test' });
    await eventually(async () => {
      await requests.load();
      return requests.checkpoint!.revision >= 12;
    });
    expect(requests.checkpoint).toMatchObject({ revision: 12, source: { timeline: 1 } });
    await requests.writeRequests({ version: 1, promotedMs: 1 });
    expect(await delayed).toBe('');
    await typed('resume --replace');

    expect(JSON.parse(await typed('promote 14@1 --log-level error'))).toMatchObject({
      state: 'promoted',
      revision: 14,
      toPrefix: 'copy/',
    });
    await expect(mirror('--replace')).rejects.toMatchObject({ code: 'MIRROR_PROMOTED' });
  });

  test('do not take another running cluster for the source', async () => {
    await using backups = await forkedBackups();
    await using other = await startEtcd();
    await using etcd = await startEtcd();
    await using target = await openSource({ endpoints: etcd.endpoints }, new AbortController().signal);
    const flags = ['--to-endpoints', etcd.endpoint, '--prefix', 'k', '--mirror-name', 'test', '--log-level', 'error'];
    const cache = ['--cache-dir', backups.scratch.file('cache')];
    await typeCommand(mirrorCommand, '--from-repository', ...flags, ...cache, ...backups.flags);
    const copied = await etcd.etcdctl('get', 'k', '--prefix');
    // Request a promotion first. Otherwise a mirror that wrongly accepted the source would run for ever.
    const requests = new MirrorTarget(target.keys, { name: 'test' });
    await requests.load();
    await requests.writeRequests({ version: 1, promoteAt: 'latest' });
    const mirrored = typeCommand(mirrorCommand, '--from-cluster', '--endpoints', other.endpoint, ...flags);
    await expect(mirrored).rejects.toMatchObject({ code: 'MIRROR_RANGE_OCCUPIED' });
    expect([copied.includes(VALUE), await etcd.etcdctl('get', 'k', '--prefix')]).toEqual([true, copied]);
  });
});
