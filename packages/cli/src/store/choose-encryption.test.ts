import { mkdirSync, writeFileSync } from 'node:fs';
import type { ClusterSpec } from '@etcd-ops/bus';
import { encodeClusterRecord, Identities, LocalStore, orError } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runProgram } from '../program.ts';
import { forkedBackups, keysIn } from '../command-line/testing/forked-backups.ts';
import { gcCommand } from '../retention/gc-command.ts';
import { importCommand } from '../layouts/import-command.ts';
import { mergeCommand } from '../merge/merge-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import type { RunnableCommand } from '../options/define-command.ts';
import { typeCommand, withOptions } from '../command-line/testing/type-command.ts';
import { compactCommand } from '../compact/compact-command.ts';
import { chooseEncryption } from './choose-encryption.ts';
import { optionsOfStore } from './options-of-store.ts';
import { requireCurrentHostKeys } from './outdated-keys.ts';

const KEYS = { a: await Identities.generate(), b: await Identities.generate(), x: await Identities.generate() };
const recipientsOf = (letters: string): string[] =>
  Object.entries(KEYS).flatMap(([letter, key]) => (letters.includes(letter) ? key.recipients : []));
const scratch = tempDir();

beforeAll(async () => {
  const repository = new TestRepository(scratch.file('ab'));
  const rows = rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]);
  writeModelStore(scratch.file('full'), rows.slice(0, 1));
  await repository.addFull(scratch.file('full'), { createdAtMs: 1_000 });
  await repository.addDelta(rows.slice(1), { lastObservedMs: 2_000 });
  const flags = ['--bucket', scratch.file('ab'), '--cluster-name', 'test', '-o', 'json'];
  await typeCommand(compactCommand, '--encryption-recipients', recipientsOf('ab').join(), ...flags);
});
afterAll(() => scratch.remove());

/** Each letter is one of the `KEYS`. */
interface Scene {
  /** The recipients in the recorded settings, and in the file that those name. */
  recorded?: string;
  inFile?: string;
  /** The encryption recipients of the newest full snapshot. */
  inUse?: 'ab';
  named?: string;
  /** The named recipients come from the file of `init`. */
  isSaved?: true;
  key?: keyof typeof KEYS;
}

function write(name: string, text: string): string {
  writeFileSync(scratch.file(name), text, { mode: 0o600 });
  return scratch.file(name);
}

test.for<[Scene, string]>([
  [{}, 'plain'],
  [{ recorded: 'ab' }, 'ab'],
  [{ recorded: 'a', inFile: 'b' }, 'ab'],
  [{ recorded: 'abx', inUse: 'ab' }, 'ab'],
  [{ recorded: 'x', inUse: 'ab' }, 'has no usable record of their public keys'],
  [{ inUse: 'ab' }, 'has no usable record of their public keys'],
  [{ recorded: '' }, 'has no usable record of their public keys'],
  [{ key: 'a' }, 'a'],
  [{ key: 'a', recorded: 'ab', inUse: 'ab' }, 'a'],
  [{ key: 'a', recorded: 'x' }, 'a'],
  [{ named: 'x', key: 'a', recorded: 'ab', inUse: 'ab' }, 'x'],
  [{ named: 'ab', isSaved: true, inUse: 'ab' }, 'ab'],
  [{ named: 'x', isSaved: true, inUse: 'ab' }, 'are outdated'],
])('with %j, a further backup is: %s', async ([{ recorded, inFile, inUse, named, isSaved, key }, expected]) => {
  using _ = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const bucket = scratch.file(inUse ?? 'empty');
  const recipientsFile = inFile && write('recipients', recipientsOf(inFile).join('\n'));
  const encryption = recorded === undefined ? undefined : { recipients: recipientsOf(recorded), recipientsFile };
  const options = {
    ...optionsOfStore({ provider: 'Local', bucket }),
    clusterName: 'test',
    stateDir: scratch.file('state'),
    savedByInit: isSaved ? ['encryptionRecipients'] : [],
    ...(named && { encryptionRecipients: recipientsOf(named) }),
    ...(key && { identityFile: [write('key', KEYS[key].keyFileText())] }),
  };
  const chosen = await orError(() => chooseEncryption(new LocalStore(bucket), { encryption } as ClusterSpec, options));
  const accepted = expected === 'plain' ? undefined : { recipients: recipientsOf(expected) };
  expect(chosen instanceof Error ? chosen.message : chosen).toEqual(
    expected.includes(' ') ? expect.stringContaining(expected) : accepted,
  );
  const ofHost: unknown = await orError(() => requireCurrentHostKeys(options));
  expect(ofHost instanceof Error).toBe(expected === 'are outdated');
});

test.for<[string, RunnableCommand, ...string[]]>([
  ['compact', compactCommand],
  ['merge', mergeCommand],
  ['import', importCommand, '--from-files', scratch.file('full')],
  ['gc apply --before', gcCommand, 'apply', '--before', '15@1', '--yes'],
  [
    'snapshot --once',
    snapshotCommand,
    '--once',
    '--endpoints',
    'http://127.0.0.1:1',
    '--state-dir',
    scratch.file('state'),
  ],
])('%s stores nothing for saved keys that are outdated', async ([, command, ...words]) => {
  await using backups = await forkedBackups();
  const store = { provider: 'Local', bucket: backups.scratch.file('backups') };
  const spec = {
    version: 1,
    name: 'test',
    endpoints: ['127.0.0.1:1'],
    store,
    encryption: { recipients: recipientsOf('ab') },
  };
  const facts = { cluster: 'test', clusterId: '1', createdAt: new Date(0).toISOString(), spec };
  await backups.repository.store.put(
    'test/cluster.json',
    encodeClusterRecord({ version: 1, kind: 'cluster', ...facts }),
  );
  const before = await keysIn(backups.repository);
  const saved = withOptions(command, {
    savedByInit: ['encryptionRecipients'],
    encryptionRecipients: recipientsOf('x'),
  });
  await expect(typeCommand(saved, ...words, ...backups.flags)).rejects.toThrow('are outdated');
  expect(await keysIn(backups.repository)).toEqual(before);
});

test.for([
  ['the file of init', true],
  ['the named file of init', true],
  ['another file', false],
  ['a flag', false],
  ['a variable', false],
] as const)('outdated recipients from %s are refused: %s', async ([origin, isRefused]) => {
  await using home = tempDir();
  using _notes = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const [path, outdated] = [home.file('etcd-ops/config.yaml'), recipientsOf('x').join()];
  const heading = origin === 'another file' ? '' : '# See `etcd-ops snapshot --help-all`.';
  mkdirSync(home.file('etcd-ops'));
  writeFileSync(
    path,
    `${heading}\nbucket: ${scratch.file('ab')}\ncluster-name: test\nencryption-recipients: ${outdated}\n`,
  );
  const environment = {
    XDG_CONFIG_HOME: home.path,
    ETCD_OPS_SYSTEM_ROOT: home.path,
    ...(origin === 'a variable' && { ETCD_OPS_ENCRYPTION_RECIPIENTS: outdated }),
  };
  const flags =
    origin === 'a flag' ? ['--encryption-recipients', outdated] : origin.includes('named') ? ['--config', path] : [];
  let printed = '';
  const output = { write: (text: string) => void (printed += text) };
  await runProgram(['compact', '-o', 'json', ...flags], { environment, stdout: output, stderr: output });
  expect(printed).toContain(isRefused ? 'are outdated' : 'NOTHING_TO_DO');
});
