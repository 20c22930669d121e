import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { BoltFile, fingerprintOf, hashKV, LocalStore, readInventory, type FullEntry } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import {
  findBinary,
  missingBinary,
  missingServers,
  skipFor,
  startEtcd,
  tempDir,
  type TempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { AGE_KEY, beforeSuite, expectFailure, Keys, OTHER_AGE_KEY, runCli, type CliResult } from '../fixture/index.ts';

const KEYS = { old: AGE_KEY, new: OTHER_AGE_KEY };

describe('backups under two keys, in several codecs', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let bucket: string;
  let oldKey: string;
  let newKey: string;
  let witness: { hash: number; revision: number };
  const where = (): string[] => ['--bucket', bucket, '--cluster-name', 'prod'];

  async function ok(args: string[]): Promise<CliResult> {
    const result = await runCli(args);
    expect(result.exitCode, result.stderr).toBe(0);
    for (const { identity } of Object.values(KEYS)) {
      expect(`${result.stdout}${result.stderr}`).not.toContain(identity.slice(20, 40));
    }
    return result;
  }

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    bucket = scratch.file('bak');
    oldKey = scratch.file('old.key');
    newKey = scratch.file('new.key');
    writeFileSync(oldKey, `# public key: ${KEYS.old.recipient}\n${KEYS.old.identity}\n`, { mode: 0o600 });
    writeFileSync(newKey, `# public key: ${KEYS.new.recipient}\n${KEYS.new.identity}\n`, { mode: 0o600 });
    await using etcd = await startEtcd({});
    const live = new Keys(etcd);
    const backup = async (...args: string[]): Promise<void> => {
      for (let index = 0; index < 20; index++) {
        await live.put(`key-marker-${index}-${args.length}`, `value-marker-${args.join(' ')}`);
      }
      await ok(['snapshot', '--once', '--endpoints', etcd.endpoints.join(','), ...where(), ...args]);
    };
    const old = ['--encryption-recipients', KEYS.old.recipient];
    await backup(...old, '--enable-compression', '--compression-policy', 'zstd', '--compression-level', '3');
    await backup(...old, '--enable-compression');
    await backup('--encryption-recipients', KEYS.new.recipient);
    witness = await live.hashKV();
  });

  const fulls = async (): Promise<FullEntry[]> =>
    (await readInventory(new LocalStore(bucket), 'prod')).timelines.flatMap((timeline) => timeline.fulls);

  async function restoredHash(dataDir: string): Promise<number> {
    using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
    return (await hashKV(file, { revision: witness.revision })).hash;
  }

  test('the store contains no key or value in clear text, and all fulls and deltas form one history', async () => {
    const { timelines, foreign, damaged } = await readInventory(new LocalStore(bucket), 'prod');
    expect({ timelines: timelines.length, foreign, damaged }).toEqual({ timelines: 1, foreign: [], damaged: [] });
    const [{ fulls: found, deltas }] = timelines as [(typeof timelines)[number]];
    expect(found.map(({ manifest }) => [manifest.codec, manifest.encryption?.recipients])).toEqual([
      ['zstd', [KEYS.old.recipient.slice(0, 20)]],
      ['gzip', [KEYS.old.recipient.slice(0, 20)]],
      ['none', [KEYS.new.recipient.slice(0, 20)]],
    ]);
    expect(deltas.length).toBeGreaterThan(1);
    const files = readdirSync(join(bucket, 'prod'), { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    for (const { parentPath, name } of files) {
      const bytes = readFileSync(join(parentPath, name));
      for (const marker of ['key-marker', 'value-marker']) expect(bytes.includes(marker), name).toBe(false);
    }
  });

  test('list, info and plans need no key', async () => {
    await ok(['list', ...where()]);
    await ok(['info', ...where()]);
    await ok(['restore', ...where(), '--data-dir', scratch.file('plan'), '--plan']);
    const [delta] = (await readInventory(new LocalStore(bucket), 'prod')).timelines[0]!.deltas;
    const { stdout } = await ok(['info', basename(delta!.key), ...where(), '-o', 'json']);
    const said = JSON.parse(stdout) as Record<string, unknown>;
    expect(said).toMatchObject({ firstRevision: delta!.first, encryption: { format: 'age' } });
    const opened = await ok(['info', basename(delta!.key), ...where(), '--identity-file', `${oldKey},${newKey}`]);
    expect(opened.stdout).toContain('last revision digest');
  });

  test('without its key, a restore names object, recipient and flag, and leaves no files', async () => {
    const dataDir = scratch.file('locked');
    for (const [identity, needed] of [
      [[], KEYS.new],
      [['--identity-file', oldKey], KEYS.new],
    ] as const) {
      const result = await runCli(['restore', ...where(), '--data-dir', dataDir, ...identity]);
      expectFailure(result, { code: 'IDENTITY_MISSING', exitCode: 13 });
      for (const text of ['.age is encrypted to', needed.recipient.slice(0, 20), '--identity-file']) {
        expect(result.stderr).toContain(text);
      }
    }
    expect(readdirSync(scratch.path).filter((name) => name.startsWith('locked'))).toEqual([]);
  });

  test('with all old and new keys, the newest state and an old one are restored', async () => {
    const newest = scratch.file('newest');
    await ok([
      'restore',
      '--no-bump',
      ...where(),
      '--data-dir',
      newest,
      '--identity-file',
      oldKey,
      '--identity-file',
      newKey,
    ]);
    expect(await restoredHash(newest)).toBe(witness.hash);
    const [first] = await fulls();
    const old = scratch.file('old');
    const { revision } = first!;
    await ok(['restore', ...where(), '--data-dir', old, '--revision', String(revision), '--identity-file', oldKey]);
    const deleted = ['--before-delete-prefix', 'key-marker', '--data-dir', scratch.file('never')];
    // The search decrypts everything, and finds no such deletion.
    const search = await runCli(['restore', ...where(), ...deleted, '--identity-file', `${oldKey},${newKey}`]);
    expectFailure(search, { code: 'REVISION_NOT_RESTORABLE', exitCode: 5 });
  });

  test('a program gives the keys, once; when it fails, so does the restore, while backups go on', async () => {
    const [program, calls] = [scratch.file('key service'), scratch.file('calls')];
    writeFileSync(program, `#!/bin/sh\necho >> "$1"\ncat "$2" | base64\n`, { mode: 0o700 });
    const restored = scratch.file('by-command');
    const keys = ['--identity-command', `'${program}' ${calls} ${newKey}`, '--identity-file', oldKey];
    await ok(['restore', '--no-bump', ...where(), '--data-dir', restored, ...keys]);
    expect(await restoredHash(restored)).toBe(witness.hash);
    expect(readFileSync(calls, 'utf8')).toBe('\n');

    const down = ['--identity-command', 'false'];
    const failed = await runCli(['restore', ...where(), '--data-dir', scratch.file('never'), ...down]);
    expectFailure(failed, { code: 'IDENTITY_COMMAND_FAILED', exitCode: 13, says: /exited with code 1/ });
    await using etcd = await startEtcd();
    const { stderr } = await ok([
      'snapshot',
      '--once',
      '--endpoints',
      etcd.endpoint,
      '--bucket',
      scratch.file('other'),
      ...down,
    ]);
    expect(stderr).toContain('The identity command failed');
  });

  test('one file is inspected and hashed with its key; without it, only the unencrypted facts are shown', async () => {
    const [{ key }] = (await fulls()) as [FullEntry];
    const path = join(bucket, key);
    const locked = await runCli(['inspect', path, '-o', 'json']);
    expect(locked.exitCode).toBe(13);
    const said = JSON.parse(locked.stdout) as Record<string, unknown>;
    expect(said).toMatchObject({ sound: null, encryption: { recipients: [KEYS.old.recipient.slice(0, 20)] } });
    const { stdout } = await ok(['inspect', path, '--identity-file', oldKey, '-o', 'json']);
    const opened = JSON.parse(stdout) as Record<string, unknown>;
    expect(opened).toMatchObject({ sound: true, manifest: 'fits', codec: 'zstd' });
    expect(undescribedPaths('inspect', opened)).toEqual([]);
    await ok(['hash', path, '--identity-file', oldKey]);
    const [delta] = (await readInventory(new LocalStore(bucket), 'prod')).timelines[0]!.deltas;
    await ok(['inspect', join(bucket, delta!.key), '--identity-file', `${oldKey},${newKey}`]);
  });

  test('compact and import encrypt with the given keys, or else with those of the repository', async () => {
    const keys = ['--identity-file', `${oldKey},${newKey}`];
    await ok(['compact', ...where(), ...keys, '--revision', String(witness.revision - 1)]);
    const copy = ['--bucket', scratch.file('imported'), '--cluster-name', 'prod'];
    cpSync(join(bucket, 'prod', 'cluster.json'), scratch.file('imported/prod/cluster.json'));
    await ok(['restore', ...where(), ...keys, '--to-file', scratch.file('plain.db')]);
    await ok(['import', '--from-files', scratch.file('plain.db'), ...copy]);
    const { timelines } = await readInventory(new LocalStore(scratch.file('imported')), 'prod');
    expect(timelines[0]!.fulls[0]!.manifest.encryption?.recipients).toEqual([fingerprintOf(KEYS.new.recipient)]);
    expect((await fulls()).every(({ manifest }) => manifest.encryption !== undefined)).toBe(true);
    const packing = [
      '--encryption-recipients',
      KEYS.new.recipient,
      '--enable-compression',
      '--compression-policy',
      'zstd',
    ];
    await ok(['compact', ...where(), ...keys, ...packing]);
    const made = (await fulls()).at(-1)!;
    expect(made.key).toMatch(/\.db\.zst\.age$/);
    const dataDir = scratch.file('compacted');
    await ok(['restore', ...where(), '--snapshot', made.key, '--data-dir', dataDir, '--identity-file', newKey]);
  });

  test('a changed byte is reported as damage, not as a missing key, and another chain is used', async () => {
    const [, second] = await fulls();
    const path = join(bucket, second!.key);
    const sound = readFileSync(path);
    const changed = Buffer.from(sound);
    changed[changed.length - 100]! ^= 1;
    writeFileSync(path, changed);
    try {
      const inspected = await runCli(['inspect', path, '--identity-file', oldKey]);
      expectFailure(inspected, { code: 'OBJECT_DAMAGED', exitCode: 4 });
      const keys = ['--identity-file', `${oldKey},${newKey}`];
      const at = ['--revision', String(second!.revision), '--data-dir', scratch.file('round')];
      const { stderr, stdout } = await ok(['restore', ...where(), ...at, ...keys]);
      expect(`${stdout}${stderr}`).toContain('was not used');
    } finally {
      writeFileSync(path, sound);
    }
  });

  test('the age tool and gzip recover a plain snapshot, without etcd-ops', async (context) => {
    const age = findBinary('age');
    if (age === undefined) return context.skip(missingBinary('age'));
    const gzipped = (await fulls()).find(({ manifest }) => manifest.codec === 'gzip')!;
    const packed = await runCli([
      'restore',
      '--from-file',
      join(bucket, gzipped.key),
      '--data-dir',
      scratch.file('never'),
    ]);
    expectFailure(packed, { code: 'USAGE', exitCode: 2, says: /is encrypted/ });
    const opened = spawnSync(age, ['--decrypt', '-i', oldKey, join(bucket, gzipped.key)], { maxBuffer: 2 ** 28 });
    expect(opened.status, opened.stderr.toString()).toBe(0);
    const plain = spawnSync('gzip', ['-dc'], { input: opened.stdout, maxBuffer: 2 ** 28 });
    expect(plain.status).toBe(0);
    const path = scratch.file('by-hand.db');
    writeFileSync(path, plain.stdout);
    const dataDir = scratch.file('by-hand');
    await ok(['restore', '--from-file', path, '--data-dir', dataDir]);
  });
});
