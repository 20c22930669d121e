import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { RECEIPT_NAME } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { HOST_FUNCTIONS, JOIN_MARK } from './host-functions.ts';
import { lockHost, WHILE_LOCKED } from './host-lock.ts';
import { runScript } from './host-shell.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

const DISK = "it's a $(disk)";
const [SWAP, PUT_BACK] = ['swap "$data/t" t', 'put_back t t'];
const OLD = { 'data/member/snap/db': 'old', 'log/0.wal': 'old 0', 'log/1.wal': 'old 1' };
const SWAPPED = {
  'data/member/snap/db': 'new',
  [`data/member/${RECEIPT_NAME}`]: '"t"',
  'log/0.wal': 'new',
  'data/member.lost-t/snap/db': 'old',
  'log.lost-t/0.wal': 'old 0',
  'log.lost-t/1.wal': 'old 1',
};
/** Ends the script after so many moves. */
const CUT = 'sync() { :; }; mv() { command mv "$@"; moves=$((moves - 1)); [ $moves != 0 ] || fail cut; }\n';

function prepared(root: string) {
  const host = folderHost(root);
  const disk = join(root, DISK);
  const staged = {
    'data/t/member/snap/db': 'new',
    'data/t/member/wal/0.wal': 'new',
    [`data/t/member/${RECEIPT_NAME}`]: '"t"',
  };
  for (const [path, text] of Object.entries({ ...OLD, ...staged })) host.write(join(DISK, path), text);
  const values = { data: `${disk}/data`, log: `${disk}/log`, peer: 'http://m1:1', owner: process.getuid!() };
  const run = (script: string, moves = -1) =>
    runScript(host, HOST_FUNCTIONS + CUT + script, { values: { ...values, moves } });
  const files = (pattern = /./): Record<string, string> => {
    const found = readdirSync(disk, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const paths = found
      .map(({ parentPath, name }) => relative(disk, join(parentPath, name)))
      .filter((path) => pattern.test(path));
    return Object.fromEntries(paths.map((path) => [path, readFileSync(join(disk, path), 'utf8')]));
  };
  return { host, run, files, inUse: () => files(/^(?:data\/member|log)\//) };
}

describe('the steps of a host', skipFor(missingHostPrograms()), () => {
  test.each([1, 2, 3, 4, 5, 6])('cut off after move %i, a swap and its undoing can be finished', async (moves) => {
    await using scratch = tempDir();
    const { run, files, inUse } = prepared(scratch.file('finished'));
    await expect(run(SWAP, moves)).rejects.toThrow('cut');
    await run(`${SWAP}; ${SWAP}`);
    expect(files()).toEqual(SWAPPED);
    await expect(run(PUT_BACK, moves)).rejects.toThrow('cut');
    await run(`${PUT_BACK}; ${PUT_BACK}`);
    expect(inUse()).toEqual(OLD);
    expect(files()).toMatchObject({ 'data/member.undone-t/snap/db': 'new', 'log.undone-t/0.wal': 'new' });

    const abandoned = prepared(scratch.file('abandoned'));
    await expect(abandoned.run(SWAP, moves)).rejects.toThrow('cut');
    await abandoned.run(PUT_BACK);
    expect(abandoned.inUse()).toEqual(OLD);
  });

  test.each([SWAP, PUT_BACK])('%s moves nothing under a running etcd', async (script) => {
    await using scratch = tempDir();
    const { host, run, inUse } = prepared(scratch.path);
    await expect(run(`exec 5<"$data/member/snap/db"; flock 5; ${script}`)).rejects.toThrow('still runs');
    host.write('proc/7/comm', 'etcd\n');
    host.write('proc/7/cmdline', 'etcd\0--initial-advertise-peer-urls=http://m1:1\0');
    await expect(run(script)).rejects.toThrow('still runs');
    expect(inUse()).toEqual(OLD);
  });

  test.each([true, false])('a swap asks for the labels of its folders only under SELinux: %s', async (hasSelinux) => {
    await using scratch = tempDir();
    const { host, run, files } = prepared(scratch.path);
    if (hasSelinux) host.write('sys/fs/selinux/enforce', '1');
    const calls = host.write('calls', '');
    // It refuses, as on NFS, which must not stop a recovery.
    await run(`chcon() { echo "$*" >>"$root/calls"; return 1; }; ${SWAP}`);
    expect(readFileSync(calls, 'utf8').replaceAll(scratch.file(DISK), '')).toBe(
      hasSelinux ? '-R --reference=/data/ /data/t/member\n-R --reference=/log/ /data/t/member/wal\n' : '',
    );
    expect(files()).toEqual(SWAPPED);
  });

  test('the old data stays in place if the new data is missing', async () => {
    await using scratch = tempDir();
    const { run, inUse } = prepared(scratch.path);
    await expect(run(`rm -r "$data/t/member"; ${SWAP}`)).rejects.toThrow('the new data is missing');
    expect(inUse()).toEqual(OLD);
  });

  test('a pod gets its own manifest back after it has joined with another', async () => {
    await using scratch = tempDir();
    const { host, run } = prepared(scratch.path);
    const manifest = host.write('pods/etcd.yaml', 'own');
    await run('stop_pod "$root/pods/etcd.yaml"');
    expect(existsSync(manifest)).toBe(false);
    host.write('pods/etcd.yaml', `${JOIN_MARK}\nother`);
    await run('for step in stop stop start start; do "$step"_pod "$root/pods/etcd.yaml"; done');
    expect(readFileSync(manifest, 'utf8')).toBe('own');
  });

  test('a pod that the kubelet does not stop is ended, after the kubelet has forgotten it', async () => {
    await using scratch = tempDir();
    const { host, run } = prepared(scratch.path);
    host.write('bin/systemctl', '#!/bin/sh\nif [ $1 = show ]; then echo ActiveState=active; else echo "$@"; fi\n');
    for (const [pid, name] of [
      [7, 'm1'],
      [8, 'events'],
    ]) {
      host.write(`proc/${pid}/comm`, 'etcd\n');
      host.write(`proc/${pid}/cmdline`, `etcd\0--initial-advertise-peer-urls=http://${name}:1\0`);
    }
    const imitated = 'sleep() { :; }; kill() { echo kill "$@"; [ $1 != -KILL ] || rm -r "$root/proc/$2"; }';
    expect(await run(`${imitated}; end_pods etcd etcd_processes`)).toMatch(/restart kubelet\nkill 7\nkill -KILL 7\n$/);
  });

  test('two commands exclude each other, and one that has lost its lock changes nothing', async () => {
    await using scratch = tempDir();
    const host = folderHost(scratch.path);
    const step = ({ holder }: { holder: string }) =>
      runScript(host, `${WHILE_LOCKED}echo changed`, { values: { holder } });
    using first = await lockHost(host);
    await expect(lockHost(host)).rejects.toMatchObject({ code: 'RECOVERY_RUNNING' });
    expect(await step(first)).toBe('changed\n');
    first[Symbol.dispose]();
    await runScript(host, 'flock "$root/run/etcd-ops-recover.lock" true');
    using _second = await lockHost(host);
    await expect(step(first)).rejects.toThrow('taken its lock');
  });
});
