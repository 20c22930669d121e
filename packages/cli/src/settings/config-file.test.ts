import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { restoreCommand } from '../restore/restore-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { flagsOf } from '../options/flag-index.ts';
import { resolveOptions } from '../options/resolve-options.ts';
import { localize, UsageError } from '@etcd-ops/texts';
import { type ConfigFile, parseConfigFile } from './config-file.ts';

const SOUND = `
# where everything lives
bucket: /var/backups/etcd
prefix: prod
endpoints: [https://a:2379, https://b:2379]
snapshot:
  max-backups: 48
  enable-compression: yes
  delta-snapshot-period: 5s
restore:
  data-dir: /var/lib/etcd-restored
`;

function parse(source: string, command = snapshotCommand): ConfigFile {
  return parseConfigFile(source, { name: 'etcd-ops.yaml', command, commands: COMMANDS });
}

function optionsOf(source: string, command = snapshotCommand): Record<string, unknown> {
  const { values, problems } = parse(source, command);
  expect(problems).toEqual([]);
  return resolveOptions({ flags: flagsOf(command), given: [], environment: {}, file: values }).options;
}

describe('a configuration file', () => {
  test('may have settings for all commands and for one', () => {
    expect(optionsOf(SOUND)).toMatchObject({
      bucket: '/var/backups/etcd',
      clusterName: 'prod',
      endpoints: ['https://a:2379', 'https://b:2379'],
      maxBackups: 48,
      enableCompression: true,
      deltaSnapshotPeriod: 5_000,
    });
    expect(optionsOf(SOUND, restoreCommand)).toMatchObject({
      bucket: '/var/backups/etcd',
      dataDir: '/var/lib/etcd-restored',
    });
  });

  test('the section of a command takes precedence over the top level', () => {
    expect(optionsOf('bucket: a\nsnapshot:\n  bucket: b\n')['bucket']).toBe('b');
    expect(optionsOf('bucket: a\nsnapshot:\n  bucket: b\n', restoreCommand)['bucket']).toBe('a');
  });

  test('a flag with the name of a command is not read as a section', () => {
    expect(optionsOf('snapshot: some-key\n', restoreCommand)['snapshot']).toBe('some-key');
  });

  test('may be empty', () => {
    expect(parse('# nothing yet\n')).toMatchObject({ values: [], problems: [] });
  });

  test('takes precedence over defaults, but not over the environment', () => {
    const { values } = parse('bucket: a\nmax-backups: 3\n');
    const options = resolveOptions({
      flags: flagsOf(snapshotCommand),
      given: [],
      environment: { ETCD_OPS_BUCKET: 'b' },
      file: values,
    }).options;
    expect(options).toMatchObject({ bucket: 'b', maxBackups: 3, schedule: '*/20 * * * *' });
  });

  test('all mistakes are reported together, with line and remedy', () => {
    const { problems } = parse(`
bukket: a
max-backups: many
cluster-name: [a, b]
etcd-password: secret
snapshot:
  dataDir: x
  schedule: a
  schedule: b
bucket:
  deep: 1
`);
    expect(
      problems.map(({ message, remedy }) => `${localize(message, 'en')} | ${localize(remedy ?? '', 'en')}`),
    ).toEqual([
      'bukket (etcd-ops.yaml, line 2) is not a setting of any command | Did you mean bucket? Each key in the file must be the name of a flag, without the leading dashes.',
      'max-backups (etcd-ops.yaml, line 3) is "many", which is not valid | A whole number is needed.',
      'cluster-name (etcd-ops.yaml, line 4) must have exactly one value | Write cluster-name: <name>.',
      'etcd-password (etcd-ops.yaml, line 5) is not allowed in a file | Put the password in a file that only its owner can read, and set etcd-password-file to that path.',
      'dataDir (etcd-ops.yaml, line 7) is not a setting of etcd-ops snapshot | Each key in the file must be the name of a flag, without the leading dashes.',
      'schedule is set twice, at etcd-ops.yaml, line 8 and etcd-ops.yaml, line 9 | Remove one of the two lines.',
      'bucket (etcd-ops.yaml, line 10) must have exactly one value | Write bucket: <path>.',
    ]);
  });

  test.each([
    { what: 'broken YAML', source: 'a: [1\nb: 2\n', says: 'is not valid YAML' },
    { what: 'a list', source: '- a\n- b\n', says: 'contains no settings' },
    { what: 'a text', source: 'just words\n', says: 'contains no settings' },
  ])('$what is refused', ({ source, says }) => {
    expect(() => parse(source)).toThrow(UsageError);
    expect(() => parse(source)).toThrow(says);
  });
});
