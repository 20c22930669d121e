import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { encodeRole, encodeUser } from '../../formats/datadir/auth-buckets.ts';
import { usersOfPrefixes, type PrefixUsers } from './prefix-users.ts';

/** A range is written as `key-end`, and a single key as `key`. */
function role(name: string, ...ranges: string[]) {
  const permissions = ranges.map((range) => ({
    type: 2,
    key: range.split('-')[0]!,
    rangeEnd: range.split('-')[1] ?? '',
  }));
  return encodeRole(name, permissions);
}

function user(name: string, hash: string, ...roles: string[]) {
  return encodeUser(name, { hash: Buffer.from(hash), roles, hasNoPassword: hash === '' });
}

async function select(buckets: PrefixUsers['buckets'], prefixes: string[]): Promise<PrefixUsers> {
  await using scratch = tempDir();
  using writer = BoltWriter.create(scratch.file('db'), { pageSize: 4_096 });
  for (const [name, entries] of Object.entries(buckets)) writer.replaceBucket(name, entries);
  await writer.commitAsync({ sync: false });
  using file = BoltFile.open(scratch.file('db'));
  return usersOfPrefixes(
    file,
    prefixes.map((prefix) => Buffer.from(prefix, 'latin1')),
  );
}

test.for<[prefixes: string[], granted: string[], kept: string[], hash: string]>([
  [['b'], ['b', 'b-c', 'b1-b2'], ['b', 'b-c', 'b1-b2'], 'hash'],
  [['c', 'b', 'b1'], ['b-d'], ['b-d'], 'hash'],
  [['b'], ['a-b', 'b1', 'c', 'c-d'], ['b1'], '*'],
  [['b'], ['a-b1', 'b2-d'], ['b-b1', 'b2-c'], '*'],
  [['b', 'd'], ['\0-\0', 'b1'], ['b-c', 'b1', 'd-e'], '*'],
  [['b\xFF'], ['a-\0'], ['b\xFF-c'], '*'],
  [['\xFF'], ['a-\0', '\xFF1-\xFF2'], ['\xFF-\0', '\xFF1-\xFF2'], '*'],
])('with the prefixes %j, the permissions %j become %j, and the hash %s', async ([prefixes, granted, kept, hash]) => {
  const before = { authUsers: [user('u', 'hash', 'r')], authRoles: [role('r', ...granted)] };
  expect(await select(before, prefixes)).toEqual({
    buckets: { authUsers: [user('u', hash, 'r')], authRoles: [role('r', ...kept)] },
    locked: hash === '*' ? ['u'] : [],
  });
});

test.for([[], [role('root')]].map((ofRoot) => ({ ofRoot })))('all roles of a user count: %#', async ({ ofRoot }) => {
  const authRoles = [role('a', 'a-b'), role('b', 'b-c'), role('empty'), ...ofRoot];
  const authUsers = [
    user('a', 'hash', 'a', 'empty'),
    user('b', 'hash', 'b'),
    user('both', 'hash', 'a', 'b'),
    user('certificate', '', 'root'),
    user('idle', 'hash'),
    user('root', 'hash', 'b', 'root'),
  ];
  expect(await select({ authUsers, authRoles }, ['a'])).toEqual({
    buckets: {
      authUsers: [
        user('a', 'hash', 'a'),
        user('both', '*', 'a'),
        user('certificate', '', 'root'),
        user('root', '*', 'root'),
      ],
      authRoles: [role('a', 'a-b'), ...ofRoot],
    },
    locked: ['both', 'root'],
  });
});
