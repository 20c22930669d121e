import { status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { MemberLogins } from './member-logins.ts';

test('a token that a restored member never answers is not used again', async () => {
  let count = 0;
  const access = { endpoints: ['127.0.0.1:1'], auth: { username: 'root', password: 'secret' } };
  const logins = new MemberLogins(access, async () => `token.${++count}`);
  await logins.token('Range');
  const reused = await logins.token('Range');
  logins.noteFailure({ code: status.UNAVAILABLE, details: 'no leader' }, reused);
  expect((await logins.token('Range')).value).toBe('token.1');
  logins.noteFailure({ code: status.DEADLINE_EXCEEDED, details: 'Deadline exceeded' }, reused);
  expect((await logins.token('Range')).value).toBe('token.2');
});
