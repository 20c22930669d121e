import { writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { undescribedPaths } from '@etcd-ops/docs';
import { skipFor, eventually, missingServers, type TempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  enableAuth,
  expectFailure,
  runCli,
  startBackedUpEtcd,
  type CliResult,
  type Keys,
  type Repository,
  type RunningCli,
} from '../fixture/index.ts';
import { pausingProxy } from './pausing-proxy.ts';

const KEYS = 10_000;

const reason = missingServers();

interface Undeleted {
  returns: { key: string; action: string }[];
  present: number;
  leftOut: { key: string; reason: string }[];
  written?: number;
  changedMeanwhile?: string[];
}

const nameOf = (index: number): string => `shop/${String(index).padStart(5, '0')}`;
const valueOf = (index: number): string => `order ${index} ${'.'.repeat(index % 300)}`;
const NAMES = Array.from({ length: KEYS }, (_, index) => nameOf(index));

describe('etcd-ops undelete', skipFor(reason), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let keys: Keys;
  let repository: Repository;

  beforeSuite(async (owned) => {
    const prepare = (empty: Keys) => empty.putAll(NAMES.map((name, index) => [name, valueOf(index)]));
    const cluster = owned.use(await startBackedUpEtcd({ prepare }));
    ({ scratch, etcd, keys, repository } = cluster);
    await remove();
    await cluster.daemon.stop();
  });

  async function remove(): Promise<void> {
    await keys.deletePrefix('shop/');
  }

  function undelete(
    args: readonly string[],
    options: Parameters<typeof runCli>[1] = {},
    endpoint = etcd.endpoint,
  ): Promise<CliResult> {
    const where = ['--endpoints', endpoint, '--cache-dir', scratch.file('cache'), ...repository.flags];
    return runCli(['undelete', ...args, ...where], options);
  }

  async function undeleted(args: readonly string[], exitCode = 0): Promise<Undeleted> {
    const result = await undelete([...args, '-o', 'json']);
    expect(result.exitCode, result.stderr).toBe(exitCode);
    const document = JSON.parse(result.stdout) as Undeleted;
    expect(undescribedPaths('undelete', document)).toEqual([]);
    return document;
  }

  async function live(): Promise<Map<string, string>> {
    return new Map(Object.entries(await keys.values('shop/')));
  }

  test('without a confirmation nothing is written', async () => {
    const plan = await undeleted(['--prefix', 'shop/', '--plan']);
    expect([plan.returns.length, plan.present, plan.written]).toEqual([KEYS, 0, undefined]);
    expectFailure(await undelete(['--prefix', 'shop/']), { code: 'USAGE', exitCode: 2, remedy: /--yes/ });
    expect((await live()).size).toBe(0);
    expectFailure(await undelete([]), { code: 'USAGE', exitCode: 2, says: /Nothing is selected/ });
    expectFailure(await undelete(['--prefix', 'shop/', '--kind', 'pod']), { code: 'USAGE', exitCode: 2 });
  });

  test('after a kill in the middle, a second call finishes the work', async () => {
    const { promise: started, resolve } = Promise.withResolvers<RunningCli>();
    using proxy = await pausingProxy(etcd.endpoint, /order 5\d{3} /);
    const run = undelete(['--prefix', 'shop/', '--yes'], { onStarted: resolve }, proxy.url);
    const command = await started;

    await eventually(async () => proxy.isPaused() && (await keys.get(nameOf(KEYS / 5))) !== undefined);
    await command.stop('SIGKILL');
    expect((await run).exitCode).toBeNull();
    // Transactions that etcd has accepted come before this one.
    await etcd.etcdctl('put', 'after-the-kill', 'written');
    const before = await live();
    expect(before.size).toBeGreaterThan(KEYS / 5);
    expect(before.size).toBeLessThan(KEYS);
    const rest = await undeleted(['--prefix', 'shop/', '--yes']);
    expect([rest.present, rest.written]).toEqual([before.size, KEYS - before.size]);
    expect([...(await live())]).toEqual(NAMES.map((name, index) => [name, valueOf(index)]));
    expect(await undeleted(['--prefix', 'shop/', '--yes'])).toMatchObject({ present: KEYS, returns: [] });
  });

  test('other clients keep writing, and none of their writes is overwritten', async () => {
    await remove();
    const written = new Map<string, string>();
    const writing = new AbortController();
    const write = async (): Promise<void> => {
      for (let index = KEYS - 1; index >= 0 && !writing.signal.aborted; index -= 37) {
        const [name, value] = [nameOf(index), `written meanwhile ${index}`];
        await keys.put(name, value);
        written.set(name, value);
        await delay(20);
      }
    };
    const writer = write();
    await eventually(() => written.size > 0);
    const result = await undelete(['--prefix', 'shop/', '--yes', '-o', 'json']);
    writing.abort();
    await writer;
    // Exit code 8 means that the keys changed after the plan, which depends on timing.
    expect([0, 8], result.stderr).toContain(result.exitCode);
    const { leftOut, changedMeanwhile = [] } = JSON.parse(result.stdout) as Undeleted;
    const now = await live();
    expect(now.size).toBe(KEYS);
    for (const [index, name] of NAMES.entries()) expect(now.get(name)).toBe(written.get(name) ?? valueOf(index));
    for (const name of [...leftOut.map(({ key }) => key), ...changedMeanwhile]) expect(written.has(name)).toBe(true);
  });

  test('changed keys are reverted on request; single keys from another revision', async () => {
    await etcd.etcdctl('put', nameOf(1), 'a setting that was overwritten');
    expect(await undeleted([nameOf(1), '--yes'])).toMatchObject({ leftOut: [{ key: nameOf(1), reason: 'changed' }] });
    expect(await undeleted([nameOf(1), '--overwrite', '--yes'])).toMatchObject({
      returns: [{ key: nameOf(1), action: 'revert' }],
      written: 1,
    });
    expect(await keys.get(nameOf(1))).toBe(valueOf(1));
  });

  test('it writes with its own credential', async () => {
    await etcd.etcdctl('del', nameOf(2));
    await enableAuth(etcd);
    const reader = ['--etcd-username', 'reader', '--etcd-password', 'reader'];
    const plan = await undeleted([nameOf(2), ...reader, '--plan']);
    expect(plan.returns).toHaveLength(1);
    const refused = { code: 'ETCD_AUTH', exitCode: 8, remedy: /--write-username/ };
    expectFailure(await undelete([nameOf(2), ...reader, '--yes']), refused);
    const password = scratch.file('password');
    await writeFile(password, 'secret\n');
    const writer = ['--write-username', 'root', '--write-password-file', password];
    expect(await undeleted([nameOf(2), ...reader, ...writer, '--yes'])).toMatchObject({ written: 1 });
  });
});
