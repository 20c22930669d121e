import { chownSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { lockIdleStateDir } from '@etcd-ops/bus';
import { isEphemeral, LocalStore } from '@etcd-ops/core';
import { addActiveWriter } from '@etcd-ops/service-kit/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { FenceFiles } from '@etcd-ops/writer';
import { describe, expect, test, vi } from 'vitest';
import { claimStateDir } from './claim-state-dir.ts';
import { registerDaemon } from './daemon-register.ts';
import { moveState } from './move-state.ts';
import { MOVE_NOTE, stateDirName, userStateRoot, type RepositoryName } from './state-directory.ts';
import { readStateProblems } from './state-problems.ts';
import { FILES, readFiles, stateUser, writeFiles } from './testing/former-state.ts';
import { UnflushedMark } from './unflushed-mark.ts';

const isRoot = process.getuid?.() === 0;

function newHost(store?: string) {
  const scratch = tempDir();
  const bucket = store ?? scratch.file('store');
  for (const folder of ['var/tmp', 'store/prod']) mkdirSync(scratch.file(folder), { recursive: true });
  const userOf = (variables: Record<string, string>) =>
    stateUser({ provider: 'Local', bucket }, { ETCD_OPS_SYSTEM_ROOT: scratch.path, ...variables });
  const user = userOf({ XDG_STATE_HOME: scratch.file('state') });
  const wroteOn = (host: string) =>
    new FenceFiles(user.former, user.spec).saveState({
      writer: 'a',
      count: 1,
      wrote: { host, timeline: 1, revision: 2 },
    });
  return { ...user, scratch, bucket, userOf, wroteOn, [Symbol.asyncDispose]: () => scratch[Symbol.asyncDispose]() };
}

async function readReason(stateDir: string): Promise<string | undefined> {
  const problem = (await readStateProblems(stateDir)).find((one) => one.id === 'state-not-moved');
  return problem?.facts.reason.en;
}

describe('the name of the default state directory', () => {
  test('is the same for all spellings of a local store, even while its share is not mounted', async () => {
    await using scratch = tempDir();
    const nameOf = (bucket: string) => stateDirName({ storageProvider: 'Local', bucket, clusterName: 'prod' }, {});
    symlinkSync('share/etcd', scratch.file('link'));
    const names = [nameOf(scratch.file('link'))];
    mkdirSync(scratch.file('share/etcd'), { recursive: true });
    names.push(...['link', 'share/etcd/', 'share/./etcd'].map((path) => nameOf(`${scratch.path}/${path}`)));
    expect(new Set(names).size).toBe(1);
    expect(nameOf(scratch.file('share'))).not.toBe(names[0]);
  });

  test('tells buckets apart by server, folder and cluster', () => {
    const base = { storageProvider: 'S3', bucket: 'etcd', clusterName: 'prod', storeEndpoint: 'http://one.invalid' };
    const nameOf = (change: Partial<RepositoryName>, variables = {}) => stateDirName({ ...base, ...change }, variables);
    const changes = [{}, { storeEndpoint: 'http://two.invalid' }, { storeFolder: 'a' }, { clusterName: '..' }];
    expect(new Set(changes.map((change) => nameOf(change))).size).toBe(changes.length);
    expect(nameOf({ storeEndpoint: 'https://ONE.invalid/' })).toBe(nameOf({}));
    expect(nameOf({ storeEndpoint: undefined }, { AWS_ENDPOINT_URL: base.storeEndpoint })).toBe(nameOf({}));
  });

  test('follows XDG_STATE_HOME only if it is absolute, and is never in the working directory', () => {
    expect(userStateRoot({ XDG_STATE_HOME: 'state', HOME: '/missing' })).toBe('/missing/.local/state/etcd-ops');
    expect(userStateRoot({ HOME: '' })).toBe(userStateRoot({ HOME: 'relative' }));
    expect(userStateRoot({ XDG_STATE_HOME: '/state', HOME: '/missing' })).toBe('/state/etcd-ops');
    const ofService = { XDG_STATE_HOME: '/state', HOME: '/missing/var/lib/etcd-ops', ETCD_OPS_SYSTEM_ROOT: '/missing' };
    expect(userStateRoot(ofService)).toBe(ofService.HOME);
    expect(userStateRoot({})).not.toContain(process.cwd());
  });
});

describe('the state directory of version 0.11', () => {
  test('is moved with all its data, but without links and temporary files', async () => {
    await using host = newHost();
    writeFiles(host.former, { ...FILES, 'spool/full.db': 'plain text' });
    writeFiles(host.scratch.path, { private: 'not state' });
    symlinkSync(host.scratch.file('private'), join(host.former, 'link'));
    expect(host.find()).toBe(host.former);
    expect([await host.claim(), host.find()]).toEqual([host.target, host.target]);
    expect([readFiles(host.target), readdirSync(host.bucket)]).toEqual([FILES, ['prod']]);
    expect(readdirSync(host.target)).not.toContain('link');
  });

  test('is moved to the path that init saves, but not to a path of the user', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    await host.claim({ given: host.scratch.file('mine') });
    expect(readFiles(host.former)).toEqual(FILES);
    await host.userOf({ XDG_STATE_HOME: host.scratch.file('other') }).claim({ given: host.target });
    expect(readFiles(host.target)).toEqual(FILES);
  });

  test('replaces the data of an earlier move, which is set aside', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    writeFiles(host.target, { 'nats/jetstream/7.blk': 'before the downgrade' });
    await host.claim();
    const files = readFiles(host.target);
    expect(files).toMatchObject(FILES);
    expect(Object.keys(files).filter((name) => name.endsWith('7.blk'))).toEqual([expect.stringContaining('set-aside')]);
  });

  test('replaces what an interrupted move has left, and sets none of it aside', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    writeFiles(`${host.former}.moved`, { 'nats/jetstream/7.blk': 'not deleted' });
    writeFiles(host.target, { [MOVE_NOTE]: host.former, 'nats/jetstream/7.blk': 'uploaded', 'fence.json': 'lifted' });
    expect(await host.claim()).toBe(host.target);
    expect([readFiles(host.target), readdirSync(host.bucket)]).toEqual([FILES, ['prod']]);
  });

  test.for(['a new installation', 'a finished copy'])('is not required on an unmounted share by %s', async (state) => {
    await using host = newHost();
    if (state === 'a finished copy') {
      writeFiles(host.former, FILES);
      await moveState(host.former, host.target);
    }
    renameSync(host.bucket, host.scratch.file('unmounted'));
    expect(await host.claim()).toBe(host.target);
    expect(readFiles(host.target)).toEqual(state === 'a finished copy' ? FILES : {});
  });

  test('stays in use while it is locked, or a standby runs in it', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    const lock = await lockIdleStateDir(host.former);
    expect(await host.claim()).toBe(host.former);
    await lock.release();
    registerDaemon({ stateDir: host.former, clusters: [], isStandby: true }, {});
    expect(await host.claim({ role: 'once' })).toBe(host.former);
    expect(existsSync(host.target)).toBe(false);
  });

  test('stays in use and is reported if the move fails, until a move succeeds', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    const register = (): void => {
      throw new Error('disk full');
    };
    expect([await host.claim({ register }), host.find()]).toEqual([host.former, host.former]);
    expect(readFiles(host.former)).toMatchObject(FILES);
    expect(readFiles(host.target)).toEqual({ [MOVE_NOTE]: host.former });
    expect(await readReason(host.former)).toContain('disk full');
    expect(host.logger.warn).toHaveBeenCalledWith('state-not-moved', expect.anything());
    await host.claim();
    expect(readFiles(host.target)).toEqual(FILES);
  });

  test('stays in use without a writable home directory, which otherwise is an error', async () => {
    await using host = newHost();
    writeFiles(host.scratch.path, { home: 'not a directory' });
    const homeless = host.userOf({ HOME: host.scratch.file('home') });
    await expect(homeless.claim()).rejects.toMatchObject({ remedy: expect.stringContaining('--state-dir') });
    writeFiles(host.former, FILES);
    expect(await homeless.claim()).toBe(host.former);
    expect(await readReason(host.former)).toContain('ENOTDIR');
    await host.wroteOn('an-earlier-container');
    expect(await homeless.claim({ role: 'once' })).toBe(host.former);
  });

  test('is not moved to a home directory that a restart empties, or to a small disk', async ({ skip }) => {
    skip(!existsSync('/dev/shm') || (await isEphemeral('/var/tmp')), 'this needs both a tmpfs and a disk');
    const [home, bucket] = [mkdtempSync('/dev/shm/etcd-ops-home-'), mkdtempSync('/var/tmp/etcd-ops-store-')];
    using _ = { [Symbol.dispose]: () => [home, bucket].forEach((path) => rmSync(path, { recursive: true })) };
    await using host = newHost(bucket);
    writeFiles(host.former, FILES);
    expect(await host.userOf({ HOME: home }).claim()).toBe(host.former);
    expect(await readReason(host.former)).toContain('not on a volume');
    vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', String(2 ** 45));
    using _variables = { [Symbol.dispose]: vi.unstubAllEnvs };
    expect(await host.userOf({ XDG_STATE_HOME: home }).claim()).toBe(host.former);
    expect(await readReason(host.former)).toContain('free space');
  });

  test('is not moved if it is a link', async () => {
    await using host = newHost();
    writeFiles(host.scratch.file('elsewhere/prod'), FILES);
    symlinkSync(host.scratch.file('elsewhere'), dirname(host.former));
    expect(await host.claim()).toBe(host.former);
    expect(readFiles(host.scratch.file('elsewhere/prod'))).toMatchObject(FILES);
  });

  test('of another host is left alone, unless only this daemon can upload its backlog', async () => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    await host.wroteOn('another');
    expect(await host.claim()).toBe(host.target);
    await new UnflushedMark(host.former, 'prod').set();
    for (const role of ['standby', 'once'] as const) expect(await host.claim({ role })).toBe(host.target);
    expect([readFiles(host.target), host.find()]).toEqual([{}, host.target]);

    expect(await host.claim()).toBe(host.former);
    await host.wroteOn(hostname());
    expect(await host.claim()).toBe(host.target);
    expect(readFiles(host.target)).toMatchObject(FILES);
  });

  test('of another host is left alone while a daemon holds the lease', async () => {
    await using host = newHost();
    await host.wroteOn('another');
    await new UnflushedMark(host.former, 'prod').set();
    await addActiveWriter(new LocalStore(host.bucket), host.spec, { writer: 'a'.repeat(16), clusterId: '1' });
    expect(await host.claim()).toBe(host.target);
  });

  test('is not taken from a note inside the store, which other users can write', async () => {
    await using host = newHost();
    const other = host.scratch.file('other/.etcd-ops/prod');
    writeFiles(other, FILES);
    writeFiles(host.former, { [MOVE_NOTE]: other });
    expect(await host.claim({ given: host.former })).toBe(host.former);
    expect(readFiles(other)).toEqual(FILES);
  });

  test.for([
    ['one', 'this', true],
    ['one', 'another', true],
    ['two', 'this', false],
    ['two', 'another', false],
  ] as const)(
    'of a bucket on server %s, below %s working directory, is moved: %s',
    async ([server, place, isMoved]) => {
      await using scratch = tempDir();
      const environment = { XDG_STATE_HOME: scratch.file('state'), ETCD_OPS_SYSTEM_ROOT: scratch.path };
      const userOf = (name: string) =>
        stateUser({ provider: 'S3', bucket: 'etcd', endpoint: `http://${name}.invalid` }, environment);
      const { spec, logger } = userOf('one');
      const source = scratch.file(`${place}/.etcd-ops/etcd/prod`);
      const stopped = JSON.stringify({ pid: 7, stateDir: source, clusters: [] });
      writeFiles(source, { ...FILES, 'daemon.json': stopped });
      writeFiles(scratch.file('state/etcd-ops/daemons'), { '7.json': stopped });
      const wrote = { host: hostname(), timeline: 1, revision: 2 };
      await new FenceFiles(source, userOf(server).spec).saveState({ writer: 'a', count: 1, wrote });
      const places = { name: 'etcd/prod', former: scratch.file('this/.etcd-ops/etcd/prod'), given: undefined };
      const target = await claimStateDir({ ...places, clusters: [spec], role: 'daemon', logger, environment });
      expect(readFiles(isMoved ? target : source)).toMatchObject(FILES);
      expect(existsSync(source)).toBe(!isMoved);
    },
  );

  test('of another user is not moved by root', async ({ skip }) => {
    skip(!isRoot, 'only root can change the owner of a file');
    await using host = newHost();
    writeFiles(host.former, FILES);
    chownSync(host.former, 1234, 1234);
    expect(await host.claim({ role: 'once' })).toBe(host.target);
    expect(readFiles(host.former)).toEqual(FILES);
    await new UnflushedMark(host.former, 'prod').set();
    expect(await host.claim()).toBe(host.former);
  });

  test.for(['upgrade', 'interrupted move'])('is required if its share is not mounted after an %s', async (event) => {
    await using host = newHost();
    writeFiles(host.former, FILES);
    if (event !== 'upgrade') writeFiles(host.target, { [MOVE_NOTE]: host.former });
    else {
      writeFiles(host.scratch.file('state/etcd-ops/daemons'), {
        '7.json': JSON.stringify({ pid: 7, stateDir: host.former }),
      });
    }
    renameSync(host.bucket, host.scratch.file('unmounted'));
    await expect(host.claim()).rejects.toMatchObject({ code: 'DISK_FAILED' });
    renameSync(host.scratch.file('unmounted'), host.bucket);
    await host.claim();
    expect(readFiles(host.target)).toEqual(FILES);
  });
});

describe('a command with another home directory', () => {
  test('finds the daemon, although it has a state directory of its own', async () => {
    await using host = newHost();
    const other = host.userOf({ XDG_STATE_HOME: host.scratch.file('other') });
    await other.claim({ role: 'once' });
    registerDaemon({ stateDir: await host.claim(), clusters: [] }, {});
    expect(other.find()).toBe(host.target);
  });

  test("trusts only the caller of sudo and the repository's owner", async ({ skip }) => {
    skip(!isRoot, 'only root can change the owner of a file');
    await using host = newHost();
    registerDaemon({ stateDir: await host.claim(), clusters: [] }, {});
    const links = host.scratch.file('var/tmp/etcd-ops-daemons-1234');
    renameSync(host.scratch.file('var/tmp/etcd-ops-daemons-0'), links);
    const find = (variables = {}) => host.userOf({ XDG_STATE_HOME: host.scratch.file('other'), ...variables }).find();
    expect(find({ SUDO_UID: '1234' })).not.toBe(host.target);
    chownSync(links, 1234, 1234);
    expect(find()).not.toBe(host.target);
    expect(find({ SUDO_UID: '1234' })).toBe(host.target);
    chownSync(join(host.bucket, 'prod'), 1234, 1234);
    expect(find()).toBe(host.target);
  });
});
