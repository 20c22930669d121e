import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { restoreCommand } from '../restore/restore-command.ts';
import { serviceCommand } from '../daemon/service-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { COMMANDS } from '../commands/command-list.ts';
import { localize, UsageError } from '@etcd-ops/texts';
import { readCommandLine } from './command-line.ts';
import { type Command, variableName } from '../options/define-command.ts';
import { flagsByName, flagsOf, spellings } from '../options/flag-index.ts';

async function optionsOf(command: Command, line: string[], environment = {}): Promise<Record<string, unknown>> {
  const read = await readCommandLine(command, line, environment);
  if (read.kind === 'help') throw new Error('help was asked for');
  return read.options;
}

async function problemsOf(command: Command, line: string[], environment = {}): Promise<string[]> {
  const error = await readCommandLine(command, line, environment).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof UsageError)) throw new Error('nothing was wrong');
  return error.problems.map(
    ({ message, remedy }) => `${localize(message, 'en')} | ${remedy === undefined ? '' : localize(remedy, 'en')}`,
  );
}

describe('a switch', () => {
  test.each([
    { line: [], is: false },
    { line: ['--skip-hash-check'], is: true },
    { line: ['--skip-hash-check', 'true'], is: true },
    { line: ['--skip-hash-check', 'false'], is: false },
    { line: ['--skip-hash-check=false'], is: false },
    { line: ['--skip-hash-check=true'], is: true },
    { line: ['--skip-hash-check=0'], is: false },
    { line: ['--no-skip-hash-check'], is: false },
    { line: ['--skip-hash-check', '--no-skip-hash-check'], is: false },
    { line: ['--skip-hash-check', 'FALSE', '--plan'], is: false },
  ])('$line is $is', async ({ line, is }) => {
    expect((await optionsOf(restoreCommand, line))['skipHashCheck']).toBe(is);
  });

  test('every switch of every command accepts every form', async () => {
    for (const command of COMMANDS) {
      const argument = command.argument?.required === true ? [command.argument.choices?.[0] ?? 'some'] : [];
      for (const { key, name, flag } of flagsOf(command)) {
        if (flag.kind !== 'boolean') continue;
        for (const form of [[`--${name}`, 'false'], [`--${name}=false`], [`--no-${name}`]]) {
          expect((await optionsOf(command, [...argument, ...form]))[key], form.join(' ')).toBe(false);
        }
        for (const form of [[`--${name}`, 'true'], [`--${name}=true`], [`--${name}`]]) {
          expect((await optionsOf(command, [...argument, ...form]))[key], form.join(' ')).toBe(true);
        }
      }
    }
  });

  test('a value after --no-flag is refused', async () => {
    expect(await problemsOf(restoreCommand, ['--no-plan=false'])).toEqual([
      '--no-plan takes no value, but false was given | Use --no-plan, or --plan=false.',
    ]);
  });
});

describe('a value', () => {
  test('follows its flag or an equals sign, and may contain an equals sign', async () => {
    expect((await optionsOf(restoreCommand, ['--initial-cluster', 'm1=http://a:1']))['initialCluster']).toBe(
      'm1=http://a:1',
    );
    expect((await optionsOf(restoreCommand, ['--initial-cluster=m1=http://a:1']))['initialCluster']).toBe(
      'm1=http://a:1',
    );
  });

  test('of a list may be repeated; for other flags the last one counts', async () => {
    const options = await optionsOf(snapshotCommand, [
      '--endpoints',
      'a,b',
      '-e',
      'c',
      '--max-backups',
      '3',
      '--max-backups=4',
    ]);
    expect(options['endpoints']).toEqual(['a', 'b', 'c']);
    expect(options['maxBackups']).toBe(4);
  });

  test('of a revision may name its timeline, too', async () => {
    for (const line of [
      ['--revision', '184,467@2'],
      ['--revision=184467@t2'],
      ['--timeline', '2', '--revision', '184467@2'],
    ]) {
      expect(await optionsOf(restoreCommand, line)).toMatchObject({ revision: 184_467, timeline: 2 });
    }
    expect(await problemsOf(restoreCommand, ['--revision', '7@2', '--timeline', '3'])).toEqual([
      '--revision 7@2 and --timeline 3 contradict each other | Omit --timeline.',
    ]);
    expect(await problemsOf(restoreCommand, ['--revision', '7@2', '--from-file', 'a.db'])).toEqual([
      '--from-file and --revision 7@2 cannot be given together | Remove one of them.',
    ]);
  });

  test('of an earlier revision leaves no timeline to the last one', async () => {
    const options = async (last: string) => await optionsOf(restoreCommand, ['--revision', '7@1', '--revision', last]);
    expect(await options('9@2')).toMatchObject({ revision: 9, timeline: 2 });
    expect(await options('9')).toMatchObject({ revision: 9 });
    expect(await options('9')).not.toHaveProperty('timeline');
  });

  test('of a time is repeated as the instant that was understood, except to a program that wrote an exact one', async () => {
    const read = async (...line: string[]) => await readCommandLine(restoreCommand, line, {});
    expect(await read('--time', '2026/11/20 14:00 Asia/Shanghai')).toMatchObject({
      options: { time: Date.UTC(2026, 10, 20, 6) },
      notes: [
        '--time "2026/11/20 14:00 Asia/Shanghai" is 2026-11-20 14:00:00 +08:00 (Asia/Shanghai, 2026-11-20T06:00:00Z)',
      ],
    });
    expect(await read('--time', '2026-11-20T06:00:00Z', '-o', 'json')).toMatchObject({ notes: [] });
    expect(await read('--time', '-10m', '-o', 'json')).toMatchObject({ notes: [expect.stringMatching(/"-10m" is 2/)] });
  });

  test('is parsed according to the kind of its flag', async () => {
    const options = await optionsOf(snapshotCommand, [
      '--delta-snapshot-period=1m30s',
      '--delta-snapshot-memory-limit=10Mi',
      '--garbage-collection-policy=keepalways',
    ]);
    expect(options).toMatchObject({
      deltaSnapshotPeriod: 90_000,
      deltaSnapshotMemoryLimit: 10 * 1024 * 1024,
      garbageCollectionPolicy: 'KeepAlways',
    });
  });

  test.each([
    { line: ['--revision', 'nine'], says: '--revision is "nine", which is not valid | A whole number is needed.' },
    { line: ['--time', '2026-11-20 06:00 CST'], says: 'CST is ambiguous' },
    { line: ['--time', '2026-11-31T06:00:00Z'], says: 'There is no day 2026-11-31.' },
    { line: ['--time', '11-12-2026 06:00Z'], says: '11-12 is ambiguous' },
    { line: ['--time', '2026-11-20T25:00:00Z'], says: 'A time of day must be between' },
    { line: ['--target', '2.3'], says: 'The value must be one of 3.4, 3.5, 3.6' },
    { line: ['--data-dir', ''], says: 'The path must not be empty.' },
    { line: ['--data-dir'], says: '--data-dir needs a value | Use --data-dir <path>' },
    { line: ['--data-dir', '--plan'], says: '--data-dir needs a value' },
    {
      line: ['--revision', '3', '--time', '2026-11-20T06:00:00Z'],
      says: '--revision and --time cannot be given together',
    },
  ])('$line is refused with a description of valid values', async ({ line, says }) => {
    expect((await problemsOf(restoreCommand, line)).join()).toContain(says);
  });

  test.each(['2026-11-20 06:00:00Z', '2026-11-20T06:00Z', '2026-11-20 14:00:00+0800', '2026-11-20 06:00:00 UTC'])(
    'may be the time %s, as printed by tables, date and journalctl',
    async (time) => {
      const options = await optionsOf(restoreCommand, ['--time', time]);
      expect(options['time']).toBe(Date.UTC(2026, 10, 20, 6));
    },
  );

  test('may be a revision as printed by tables', async () => {
    expect((await optionsOf(restoreCommand, ['--revision', '1,184,467']))['revision']).toBe(1_184_467);
    expect((await problemsOf(restoreCommand, ['--revision', '1,18'])).join()).toContain('A whole number is needed');
  });

  test('that is invalid never hides another mistake', async () => {
    const problems = await problemsOf(restoreCommand, [
      '--revision',
      'nine',
      '--bukket',
      'x',
      '--max-fetchers=many',
      'stray',
    ]);
    expect(problems).toHaveLength(4);
  });
});

describe('characters around a value', () => {
  test('blanks, quotes and line ends from settings files are removed', async () => {
    const environment = {
      ETCD_OPS_CLUSTER_NAME: 'prod\r',
      ETCD_OPS_BUCKET: '"/var/b "\r',
      ETCD_OPS_MAX_BACKUPS: '１２\r',
    };
    expect(await optionsOf(snapshotCommand, [], environment)).toMatchObject({
      clusterName: 'prod',
      bucket: '/var/b',
      maxBackups: 12,
    });
  });

  test('passwords and keys are taken as they are', async () => {
    const environment = { ETCD_OPS_ETCD_PASSWORD: ' "pw" \r' };
    const options = await optionsOf(snapshotCommand, ['--etcd-username', 'root: x '], environment);
    expect(options).toMatchObject({ etcdPassword: ' "pw" ', etcdUsername: 'root: x ' });
    expect(await optionsOf(restoreCommand, ['--before-delete', '"/a" '])).toMatchObject({ beforeDelete: '"/a" ' });
  });

  test('a switch accepts words for yes and no, and a long dash counts as two hyphens', async () => {
    expect(await optionsOf(restoreCommand, ['--plan', 'no'])).toMatchObject({ plan: false });
    expect(await optionsOf(restoreCommand, ['\u2014plan', '\u2013revision=3'])).toMatchObject({
      plan: true,
      revision: 3,
    });
  });
});

describe('spellings of other tools', () => {
  test.each([
    { command: restoreCommand, line: ['--prefix', 'prod'], key: 'clusterName', is: 'prod' },
    { command: restoreCommand, line: ['--store-prefix', 'prod'], key: 'clusterName', is: 'prod' },
    { command: restoreCommand, line: ['--store-container', 'b'], key: 'bucket', is: 'b' },
    {
      command: restoreCommand,
      line: ['-w', 'json'].map((word) => word.replace('-w', '--write-out')),
      key: 'output',
      is: 'json',
    },
    { command: snapshotCommand, line: ['--ca-cert', 'ca.crt'], key: 'cacert', is: 'ca.crt' },
    { command: snapshotCommand, line: ['--cacert=ca.crt'], key: 'cacert', is: 'ca.crt' },
    {
      command: snapshotCommand,
      line: ['--defragmentation-schedule', '0 0 * * *'],
      key: 'defragSchedule',
      is: '0 0 * * *',
    },
    { command: snapshotCommand, line: ['--compress-snapshots', 'true'], key: 'enableCompression', is: true },
  ])('$line is $key', async ({ command, line, key, is }) => {
    expect((await optionsOf(command, line))[key]).toBe(is);
  });

  test('no two flags of a command share a spelling', () => {
    for (const command of COMMANDS) {
      const all = flagsOf(command).flatMap(spellings);
      expect(all.length, command.name).toBe(new Set(all).size);
      expect(all, command.name).not.toContain('--help');
    }
  });

  test('flags for an embedded etcd are accepted without effect and reported in one line', async () => {
    const read = await readCommandLine(
      restoreCommand,
      ['--max-txn-ops', '1024', '--etcd-defrag-timeout=8m', '--max-request-bytes', '10485760', '--data-dir', 'd'],
      {},
    );
    if (read.kind === 'help') throw new Error('help was asked for');
    expect(read.options).not.toHaveProperty('maxTxnOps');
    expect(read.options['dataDir']).toBe('d');
    expect(read.notes).toHaveLength(3);
    expect(read.notes.join('\n')).toContain('--max-txn-ops is not needed and has no effect');
    expect(read.notes.every((note) => !note.includes('\n'))).toBe(true);
  });

  test('the commands in the README of the Go etcd-ops work unchanged', async () => {
    const snapshot = await optionsOf(snapshotCommand, [
      ...['--ca-cert', 'ca.crt', '--key', 'server.key', '--cert', 'server.crt', '--endpoints', '192.168.10.51:2379'],
      ...['--insecure-skip-tls-verify', 'false', '--garbage-collection-policy', 'LimitBased'],
    ]);
    expect(snapshot).toMatchObject({
      cacert: 'ca.crt',
      endpoints: ['192.168.10.51:2379'],
      insecureSkipTlsVerify: false,
    });
    expect(await optionsOf(snapshotCommand, [])).toMatchObject({
      schedule: '*/20 * * * *',
      deltaSnapshotPeriod: 10_000,
      garbageCollectionPeriod: 60_000,
      defragSchedule: '0 0 */3 * *',
      enableCompression: false,
    });
    const line = ['--bucket', 'data-bak', '--prefix', 'prod-etcd', '--data-dir', '/data/restore-data'];
    expect(await optionsOf(restoreCommand, line)).toMatchObject({
      bucket: 'data-bak',
      clusterName: 'prod-etcd',
      dataDir: '/data/restore-data',
    });
  });
});

describe('unknown names', () => {
  test.each([
    { flag: '--revison', nearest: '--revision' },
    { flag: '--datadir', nearest: '--data-dir' },
    { flag: '--dataDir', nearest: '--data-dir' },
    { flag: '--data_dir', nearest: '--data-dir' },
    { flag: '-data-dir', nearest: '--data-dir' },
    { flag: '--cluster-nam', nearest: '--cluster-name' },
    { flag: '--no-skip-hash-chek', nearest: '--no-skip-hash-check' },
  ])('$flag: did you mean $nearest?', async ({ flag, nearest }) => {
    expect(await problemsOf(restoreCommand, [flag, 'x'])).toEqual([
      expect.stringContaining(`Did you mean ${nearest}?`),
    ]);
  });

  test('a flag of another command names that command', async () => {
    expect(await problemsOf(restoreCommand, ['--max-backups=3'])).toEqual([
      expect.stringContaining('This flag belongs to etcd-ops snapshot'),
    ]);
  });

  test('a misspelt variable causes a warning only, and variables of other programs are ignored', async () => {
    const read = await readCommandLine(restoreCommand, [], {
      ETCD_OPS_BUCKT: 'x',
      ETCD_OPS_NATS_TOKEN_FILE: 'y',
      ETCD_OPS_TOOLS_DIR: 'z',
    });
    if (read.kind === 'help') throw new Error('help was asked for');
    expect(read.notes).toEqual(['The environment variable ETCD_OPS_BUCKT is not known; did you mean ETCD_OPS_BUCKET?']);
  });

  test('a positional argument is one of its choices', async () => {
    expect(await problemsOf(serviceCommand, ['wacher'])).toEqual([
      expect.stringContaining('There is no name "wacher"'),
    ]);
    expect(await problemsOf(serviceCommand, [])).toEqual([expect.stringContaining('etcd-ops service needs a name')]);
    const gc = COMMANDS.find(({ name }) => name === 'gc')!;
    expect(await problemsOf(gc, [])).toEqual([expect.stringContaining('etcd-ops gc needs an action')]);
  });
});

describe('the environment', () => {
  test('has a variable for every flag, with precedence over the default but not over the flag', async () => {
    for (const command of COMMANDS) {
      const argument = command.argument?.required === true ? [command.argument.choices?.[0] ?? 'some'] : [];
      for (const { key, name, flag } of flagsOf(command)) {
        if (flag.kind !== 'value' || flag.choices === undefined) continue;
        const [first, second] = flag.choices;
        const environment = { [variableName(name)]: second };
        const expected = flag.lineOnly === true ? flag.defaultValue : second;
        expect((await optionsOf(command, argument, environment))[key], name).toBe(expected);
        expect((await optionsOf(command, [...argument, `--${name}=${first}`], environment))[key], name).toBe(first);
      }
    }
  });

  test('accepts switches, lists and other spellings; an empty variable counts as unset', async () => {
    const environment = {
      ETCD_OPS_ENABLE_COMPRESSION: 'true',
      ETCD_OPS_ENDPOINTS: 'a,b',
      ETCD_OPS_CA_CERT: 'ca.crt',
      ETCD_OPS_BUCKET: '',
    };
    expect(await optionsOf(snapshotCommand, [], environment)).toMatchObject({
      enableCompression: true,
      endpoints: ['a', 'b'],
      cacert: 'ca.crt',
      bucket: 'default.bak',
    });
  });

  test('is named in the error for an invalid value', async () => {
    expect(await problemsOf(snapshotCommand, [], { ETCD_OPS_MAX_BACKUPS: 'many' })).toEqual([
      'ETCD_OPS_MAX_BACKUPS is "many", which is not valid | A whole number is needed.',
    ]);
  });
});

test('any arguments are either accepted or refused, without a crash', async () => {
  const names = [...flagsByName(flagsOf(snapshotCommand)).keys()].map((name) => `--${name}`);
  const word = fc.oneof(
    fc.constantFrom(...names),
    fc.constantFrom('--', '-', '=', '--=', '-e', 'false', '10s'),
    fc.string(),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(word, { maxLength: 8 }), async (line) => {
      const outcome = await readCommandLine(
        snapshotCommand,
        line.filter((one) => !one.includes('config')),
        {},
      ).catch((error: unknown) => error);
      if (outcome instanceof Error) expect(outcome).toBeInstanceOf(UsageError);
    }),
    { numRuns: 300 },
  );
});
