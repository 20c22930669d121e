import { isEtcdOpsError } from '@etcd-ops/core';
import { eventually, findBinary, missingBinary, oldestAndNewestNats, PATIENT, tempDir } from '@etcd-ops/test-kit';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { describe, expect, test, type TestContext } from 'vitest';
import { connectBus } from '../connection.ts';
import { findNatsServer } from './find-nats-server.ts';
import { processCommand, processStart } from './process-facts.ts';
import { readConnectionFile, startPrivateServer } from './start-private-server.ts';
import { lockStateDir } from './state-lock.ts';

const MODULE = new URL('./start-private-server.ts', import.meta.url).href;

function binaryOrSkip(context: TestContext, version: string): string {
  const binary = findBinary('nats-server', version);
  return binary ?? context.skip(missingBinary('nats-server', version));
}

/** A daemon in a separate process, which reports the pid of its server. */
async function daemon(stateDir: string, binary: string): Promise<{ child: ChildProcess; serverPid: number }> {
  const script = `
    const { startPrivateServer } = await import(${JSON.stringify(MODULE)});
    const server = await startPrivateServer(${JSON.stringify({ stateDir, binary })});
    console.log(server.pid);
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [chunk] = (await once(child.stdout, 'data')) as [Buffer];
  return { child, serverPid: Number(chunk.toString()) };
}

const isGone = async (pid: number) => (await processStart(pid)) === undefined;
const codeOf = (promise: Promise<unknown>) =>
  promise.then(
    () => 'no error',
    (error: unknown) => (isEtcdOpsError(error) ? error.code : error),
  );

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  test('a client that stalls before its sign-in is still let in', async (context) => {
    const binary = binaryOrSkip(context, version);
    await using dir = tempDir();
    await using server = await startPrivateServer({ stateDir: dir.file('state'), binary });
    const currentToken = (): string => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500);
      return server.token;
    };
    await using bus = await connectBus({ url: server.url, currentToken, name: 'x', ...PATIENT });
    expect(bus.connected).toBe(true);
  });

  test('it requires the token, keeps its data, and leaves no process running', async (context) => {
    const binary = binaryOrSkip(context, version);
    await using dir = tempDir();
    const stateDir = dir.file('state');
    const server = await startPrivateServer({ stateDir, binary });
    expect(await codeOf(connectBus({ url: server.url, name: 'x' }))).toBe('BUS_UNREACHABLE');
    const bus = await connectBus({ url: server.url, token: server.token, name: 'x', ...PATIENT });
    await (await bus.jsm()).streams.add({ name: 'KEPT', subjects: ['kept'] });
    await bus.js.publish('kept', 'x');
    await bus.close();
    for (const [name, mode] of [
      ['', 0o700],
      ['nats', 0o700],
      ['nats/nats.conf', 0o600],
      ['nats.json', 0o600],
    ] as const) {
      expect([name, (await stat(`${stateDir}/${name}`)).mode & 0o777]).toEqual([name, mode]);
    }
    expect(await processCommand(server.pid)).not.toContain(server.token);
    expect(await readConnectionFile(stateDir)).toMatchObject({ url: server.url, token: server.token, pid: server.pid });
    await server.stop();
    expect(await isGone(server.pid)).toBe(true);
    expect(await readConnectionFile(stateDir)).toBeUndefined();
    expect((await readdir(stateDir)).filter((name) => name.includes('lock'))).toEqual([]);

    await using again = await startPrivateServer({ stateDir, binary });
    expect(again.token).not.toBe(server.token);
    await using second = await connectBus({ url: again.url, token: again.token, name: 'x', ...PATIENT });
    expect((await (await second.jsm()).streams.info('KEPT')).state.messages).toBe(1);
  });

  test('it ends with its daemon, even when that is killed, and the old lock does not prevent a restart', async (context) => {
    const binary = binaryOrSkip(context, version);
    await using dir = tempDir();
    const { child, serverPid } = await daemon(dir.path, binary);
    expect(await codeOf(startPrivateServer({ stateDir: dir.path, binary }))).toBe('STATE_DIR_LOCKED');
    expect(await isGone(serverPid)).toBe(false);
    child.kill('SIGKILL');
    await eventually(() => isGone(serverPid));
    await using server = await startPrivateServer({ stateDir: dir.path, binary });
    expect(server.pid).not.toBe(serverPid);
  });

  test('an orphaned server on the same store is stopped first', async (context) => {
    const binary = binaryOrSkip(context, version);
    await using dir = tempDir();
    await (await startPrivateServer({ stateDir: dir.path, binary })).stop();
    // As if daemon and wrapper had both been killed: a server with our configuration that has no parent.
    const orphan = spawn(binary, ['-c', dir.file('nats', 'nats.conf')], { stdio: 'ignore' });
    await eventually(async () => (await readFile(dir.file('nats', 'nats.pid'), 'utf8')).trim() === String(orphan.pid));
    await using server = await startPrivateServer({ stateDir: dir.path, binary });
    expect(await isGone(orphan.pid!)).toBe(true);
    expect(await isGone(server.pid)).toBe(false);
  });

  test('a stale pid file does not harm an unrelated process', async (context) => {
    const binary = binaryOrSkip(context, version);
    await using dir = tempDir();
    await (await startPrivateServer({ stateDir: dir.path, binary })).stop();
    await writeFile(dir.file('nats', 'nats.pid'), String(process.pid));
    await using server = await startPrivateServer({ stateDir: dir.path, binary });
    expect(server.pid).not.toBe(process.pid);
  });
});

test('a server that takes long to read its store is waited for', async (context) => {
  const binary = binaryOrSkip(context, oldestAndNewestNats().at(-1)!);
  await using dir = tempDir();
  await writeFile(dir.file('slow'), `#!/bin/sh\nsleep 16\nexec '${binary}' "$@"\n`, { mode: 0o755 });
  await using server = await startPrivateServer({ stateDir: dir.file('state'), binary: dir.file('slow') });
  await using bus = await connectBus({ url: server.url, token: server.token, name: 'x', ...PATIENT });
  expect(bus.nc.isClosed()).toBe(false);
});

test('a program that is not nats-server is reported with its output', async () => {
  await using dir = tempDir();
  const error: unknown = await startPrivateServer({ stateDir: dir.path, binary: '/bin/false' }).catch(
    (caught: unknown) => caught,
  );
  expect(isEtcdOpsError(error, 'BUS_FAILED')).toBe(true);
  // The directory can be locked again.
  await (await lockStateDir(dir.path)).release();
});

test.each(['/no/such/program', '/tmp'])('%s is no nats-server, which is reported with a remedy', async (path) => {
  const error: unknown = await findNatsServer({ ETCD_OPS_NATS_SERVER: path, PATH: '' }).catch(
    (caught: unknown) => caught,
  );
  expect(isEtcdOpsError(error, 'BINARY_MISSING') && error.remedy).toContain('apt install nats-server');
});

test('of many processes that lock a directory at the same moment one succeeds', async () => {
  await using dir = tempDir();
  // A stale lock of a process that never existed.
  await writeFile(dir.file('daemon.lock.3'), JSON.stringify({ pid: 4_000_000, start: 'x' }));
  const outcomes = await Promise.all(Array.from({ length: 20 }, () => lockStateDir(dir.path).catch(codeOfError)));
  const locks = outcomes.filter((outcome) => typeof outcome === 'object');
  expect(locks).toHaveLength(1);
  expect(outcomes.filter((outcome) => outcome === 'STATE_DIR_LOCKED')).toHaveLength(19);
  await locks[0]!.release();
  expect(await readdir(dir.path)).toEqual([]);
});

test('a holder whose pid cannot be seen from here keeps its lock', async (context) => {
  if (process.platform !== 'linux') context.skip('Only Linux has containers.');
  await using dir = tempDir();
  const lock = await lockStateDir(dir.path);
  await writeFile(dir.file('daemon.lock.1'), JSON.stringify({ pid: 4_000_000, start: 'x' }));
  await expect(lockStateDir(dir.path)).rejects.toThrow('another container');
  await lock.release();
  await (await lockStateDir(dir.path)).release();
});

function codeOfError(error: unknown): string {
  return isEtcdOpsError(error) ? error.code : String(error);
}
