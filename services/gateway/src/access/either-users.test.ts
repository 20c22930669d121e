import { statSync, writeFileSync } from 'node:fs';
import type { Role } from '@etcd-ops/http-api';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EitherUsers } from './either-users.ts';
import { FileUsers } from './file-users.ts';
import type { User } from './users.ts';

const userAs = (role: Role): User => ({
  password: 'hash',
  passwordChangedAt: '2026-01-01T00:00:00Z',
  grants: [{ role }],
});

test('a changed role outranks that of the second place, and a removed user is gone from both', async () => {
  await using scratch = tempDir();
  const second = new FileUsers(scratch.file('second'));
  for (const name of ['ada', 'bob']) await second.save(name, userAs('admin'));
  const users = new EitherUsers(new FileUsers(scratch.file('first')), second);
  await users.save('ada', userAs('viewer'));
  expect(await users.find('ada')).toEqual(userAs('viewer'));
  expect(Object.fromEntries(await users.list())).toEqual({ ada: userAs('viewer'), bob: userAs('admin') });
  expect(statSync(scratch.file('first')).mode & 0o777).toBe(0o600);
  await users.remove('ada');
  expect([await users.find('ada'), await users.find('bob')]).toEqual([undefined, userAs('admin')]);

  // Taken for empty, a damaged file would give the roles of the second place back.
  writeFileSync(scratch.file('first'), '{');
  await expect(users.find('bob')).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});
