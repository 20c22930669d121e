import { describe, expect, test } from 'vitest';
import { restoreCommand } from '../restore/restore-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import type { Command } from './define-command.ts';
import { localize, UsageError } from '@etcd-ops/texts';

async function optionsOf(command: Command, line: string, environment = {}): Promise<Record<string, unknown>> {
  const read = await readCommandLine(command, line.split(' '), environment);
  if (read.kind === 'help') throw new Error('help was asked for');
  return read.options;
}

async function problemsOf(command: Command, line: string, environment = {}): Promise<string[]> {
  try {
    await readCommandLine(command, line.split(' '), environment);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return error.problems.map(({ message, remedy }) => `${localize(message, 'en')} | ${localize(remedy!, 'en')}`);
  }
  throw new Error('nothing was wrong');
}

describe('the deletion of all keys with a prefix', () => {
  test.each([
    '--before-delete /registry/pods/ --prefix',
    '--prefix --before-delete /registry/pods/',
    '--before-delete=/registry/pods/ --prefix=true',
    '--before-delete /registry/pods/ --prefix true --cluster-name prod',
    '--before-delete /registry/pods/ --prefix --cluster-name prod',
  ])('is selected by %s', async (line) => {
    const options = await optionsOf(restoreCommand, line);
    expect(options).toMatchObject({ beforeDeletePrefix: '/registry/pods/' });
    expect(options).not.toHaveProperty('beforeDelete');
    expect(options['clusterName']).toBe(line.includes('prod') ? 'prod' : 'etcd.bak');
  });

  test('is not selected when the switch is off or has its own meaning', async () => {
    expect(await optionsOf(restoreCommand, '--before-delete a --prefix=false')).toMatchObject({ beforeDelete: 'a' });
    expect(await optionsOf(restoreCommand, '--before-delete-prefix a --prefix prod')).toMatchObject({
      beforeDeletePrefix: 'a',
      clusterName: 'prod',
    });
  });

  test('is refused when the switch has a value, because both flags are possible', async () => {
    for (const line of ['--before-delete a --prefix /registry/', '--before-delete a --prefix=/registry/']) {
      expect(await problemsOf(restoreCommand, `${line} --cluster-name prod`)).toEqual([
        '--prefix takes no value when used with --before-delete, but /registry/ was given | To select all keys with this prefix, use --before-delete-prefix /registry/. Otherwise use --cluster-name /registry/.',
      ]);
    }
  });

  test('excludes every other moment, also when selected by the switch', async () => {
    expect((await problemsOf(restoreCommand, '--before-delete a --prefix --revision 3')).join()).toContain(
      'cannot be given together',
    );
    expect((await problemsOf(restoreCommand, '--before-delete a --before-delete-prefix b --prefix')).join()).toContain(
      'the same option to different values',
    );
  });
});

describe('one option under two spellings', () => {
  test.each([
    ['--cluster-name prod --prefix test', '--cluster-name "prod" and --prefix "test"'],
    ['--store-prefix prod --prefix test', '--store-prefix "prod" and --prefix "test"'],
    ['-o json --output table', '-o "json" and --output "table"'],
    ['--plan --dry-run=false', '--plan "true" and --dry-run "false"'],
    ['--no-plan --dry-run', '--no-plan "false" and --dry-run "true"'],
  ])('%s is refused', async (line, both) => {
    expect(await problemsOf(restoreCommand, line)).toEqual([
      expect.stringContaining(
        `${both} set the same option to different values | Remove one of them. The option's main name is --`,
      ),
    ]);
  });

  test('is accepted with equal values; the last value of one spelling counts, so that users can override a script', async () => {
    expect(await optionsOf(restoreCommand, '--cluster-name prod --prefix prod')).toMatchObject({ clusterName: 'prod' });
    expect(await optionsOf(restoreCommand, '--plan --dry-run=yes')).toMatchObject({ plan: true });
    expect(await optionsOf(restoreCommand, '--prefix a --prefix b')).toMatchObject({ clusterName: 'b' });
    expect(await optionsOf(restoreCommand, '--plan --no-plan')).toMatchObject({ plan: false });
    expect(await optionsOf(snapshotCommand, '--endpoints a -e b')).toMatchObject({ endpoints: ['a', 'b'] });
  });

  test('is also refused in the environment, unless the command line sets the option', async () => {
    const environment = { ETCD_OPS_CLUSTER_NAME: 'prod', ETCD_OPS_PREFIX: 'test' };
    expect(await problemsOf(restoreCommand, '--plan', environment)).toEqual([
      expect.stringContaining('ETCD_OPS_PREFIX "test" and ETCD_OPS_CLUSTER_NAME "prod" set the same option'),
    ]);
    expect(await optionsOf(restoreCommand, '--prefix other', environment)).toMatchObject({ clusterName: 'other' });
  });
});

test('a number above the limit is refused with the limit, which is itself valid', async () => {
  expect(await optionsOf(restoreCommand, '--bump-revision 9007199254740991')).toMatchObject({
    bumpRevision: Number.MAX_SAFE_INTEGER,
  });
  expect(await problemsOf(restoreCommand, '--bump-revision 9007199254740992')).toEqual([
    '--bump-revision is "9007199254740992", which is not valid | The largest number possible is 9007199254740991.',
  ]);
});
