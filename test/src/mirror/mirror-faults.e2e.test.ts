import { rm } from 'node:fs/promises';
import { readMirrorStatus, type MirrorStatus } from '@etcd-ops/actions/mirror';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  eventually,
  missingServers,
  planMembers,
  startEtcd,
  tempDir,
  useRealTimeouts,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  CHINESE,
  expectChineseFailure,
  expectFailure,
  Repository,
  runCli,
  startCli,
  startDaemon,
  type CliResult,
} from '../fixture/index.ts';
import { CommandProcess } from './command-process.ts';
import { readState } from './mirrored-state.ts';

useRealTimeouts();

const reason = missingServers();

async function succeed(...args: string[]): Promise<CliResult> {
  const result = await runCli(args);
  expect(result.exitCode, result.stderr).toBe(0);
  return result;
}

async function post(etcd: TestEtcd, path: string, body: object): Promise<number> {
  const response = await fetch(`${etcd.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  const answer = (await response.json()) as { header: { revision: string } };
  expect(response.status, JSON.stringify(answer)).toBe(200);
  return Number(answer.header.revision);
}

const put = (etcd: TestEtcd, key: string, value = 'v'): Promise<number> =>
  post(etcd, 'kv/put', { key: btoa(key), value: btoa(value) });
const keysAt = async (etcd: TestEtcd): Promise<string[]> => Object.keys(await readState(etcd));

/** Reads what the target alone says about the mirror with the default name. */
function statusAt(keys: EtcdKeys): Promise<MirrorStatus> {
  const source = { backups: undefined, liveHead: async () => undefined, open: async () => undefined };
  const { signal } = new AbortController();
  return readMirrorStatus({ name: 'etcd.bak', keys, endpoints: [], source, waitMs: 0, signal });
}

describe('a mirror in trouble', () => {
  test.concurrent('applies a revision that holds a key twice, and its status follows its life', async (context) => {
    if (reason !== undefined) context.skip(reason);
    await using source = await startEtcd();
    await using target = await startEtcd();
    const flags = ['--from-cluster', '--endpoints', source.endpoint, '--to-endpoints', target.endpoint];
    using keys = new EtcdKeys({ endpoints: target.endpoints });
    const awaitStatus = async (wanted: object): Promise<void> => {
      await eventually(async () => expect(await statusAt(keys)).toMatchObject(wanted));
      expect(JSON.parse((await succeed('mirror', 'status', '-o', 'json', ...flags)).stdout)).toMatchObject(wanted);
    };
    for (const key of ['/cfg/a', '/cfg/b']) await put(source, key);
    await using mirror = new CommandProcess(['mirror', ...flags]);
    await mirror.start();
    await awaitStatus({ state: 'following', isRunning: true });

    const deleteAll = { request_delete_range: { key: btoa('/cfg/'), range_end: btoa('\0') } };
    const putAgain = { request_put: { key: btoa('/cfg/a'), value: btoa('new') } };
    await post(source, 'kv/txn', { success: [deleteAll, putAgain] });
    await eventually(async () => expect(await readState(target)).toEqual(await readState(source)));
    expect(await keysAt(target)).toEqual(['/cfg/a']);
    const write = { key: Buffer.from('twice'), value: Buffer.alloc(1), lease: 0n };
    await expect(keys.write([], [write, write])).rejects.toMatchObject({ code: 'ETCD_FAILED', retriable: false });

    await source.kill();
    await awaitStatus({ state: 'stalled', reason: 'no-progress', isRunning: true });
    await source.restart();
    await awaitStatus({ state: 'following' });

    await post(target, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: 1 });
    await put(source, '/cfg/c');
    expect((await mirror.ended()).stderr).toContain('alarm NOSPACE');
    await awaitStatus({ state: 'stopped', reason: 'target-full', isRunning: false });
  });

  test.concurrent('refuses a pattern, and warns of values that are bound to their key before it writes', async (context) => {
    if (reason !== undefined) context.skip(reason);
    await using source = await startEtcd();
    await using target = await startEtcd();
    const flags = ['mirror', '--from-cluster', '--endpoints', source.endpoint, '--to-endpoints', target.endpoint];
    await put(source, '/registry/configmaps/shop/a', 'k8s\0plain');
    await put(source, '/registry/secrets/shop/a', 'k8s:enc:kms:v2:vault:bytes');
    const refused = { code: 'USAGE', exitCode: 2, says: /not a pattern/, remedy: /Write --prefix \/registry\/\./ };
    expectFailure(await runCli([...flags, '--prefix', '/registry/*']), refused);
    expectChineseFailure(await runCli([...flags, '--prefix', '/registry/*'], { env: CHINESE }), refused);
    await using mirror = startCli([...flags, '--prefix', '/registry/', '--to-prefix', '/copy/']);
    await mirror.until(async () => (await keysAt(target)).length === 2);
    const { stderr, exitCode } = await mirror.stop();
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toMatch(/"key":"\/registry\/secrets\/shop\/a".*bound to their key/);
  });

  test.concurrent('skips mistakes before and after a restore of its source, while it is still on the old timeline', async (context) => {
    if (reason !== undefined) context.skip(reason);
    await using scratch = tempDir();
    const members = await planMembers(1, scratch.path);
    await using source = await startEtcd({ members });
    await using target = await startEtcd();
    const store = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod'];
    const flags = [...store, '--to-endpoints', target.endpoint, '--cache-dir', scratch.file('cache')];
    await put(source, '/cfg/a');
    for (const key of ['/cfg/b', '/old/passed', '/old/pending']) await put(source, key);
    const backups = new Repository(scratch.file('bak'));
    await using daemon = await startDaemon([...store, '--endpoints', source.endpoint], { stateDir: backups.stateDir });
    await succeed('mirror', '--from-repository', ...flags);
    const passed = await post(source, 'kv/deleterange', { key: btoa('/old/passed') });
    const early = await post(source, 'kv/deleterange', { key: btoa('/old/pending') });
    let late = early;
    for (const value of 'abcde') late = await put(source, '/pad', value);
    await daemon.tasks.store(late);
    await succeed('mirror', 'skip', `${passed},${early}`, ...flags);
    await succeed('mirror', '--from-repository', '--revision', String(passed), ...flags);

    await source.kill();
    await rm(source.dataDir, { recursive: true });
    const member = [
      '--name',
      'm1',
      '--initial-cluster',
      source.initialCluster,
      '--initial-advertise-peer-urls',
      source.peerUrls[0]!,
    ];
    await succeed(
      'restore',
      ...store,
      ...member,
      '--revision',
      String(early),
      '--data-dir',
      source.dataDir,
      '--initial-cluster-token',
      'new',
    );
    await source.restart();
    await eventually(async () => (await backups.fulls()).some(({ manifest }) => manifest.timeline === 2));
    const first = await post(source, 'kv/deleterange', { key: btoa('/cfg/a') });
    const second = await post(source, 'kv/deleterange', { key: btoa('/cfg/b') });
    const last = await put(source, '/last');

    const forked = { code: 'USAGE', exitCode: 2, says: /the source cluster has started timeline 2/ };
    expectFailure(await runCli(['mirror', 'skip', '--deletions-below', '/cfg/', ...flags]), forked);
    const { stdout } = await succeed('mirror', 'skip', `${first},${second}`, ...flags);
    expect(stdout).toContain(`revision ${second}, timeline 2`);
    await daemon.tasks.store(last);
    // The old timeline has a revision of that number, too.
    await succeed('mirror', '--from-repository', '--revision', String(last), ...flags);
    expect(await keysAt(target)).toEqual(['/cfg/a', '/cfg/b', '/last', '/old/passed', '/old/pending']);
  });
});
