import type { PasswordMatch } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { judgePasswords, plannedLockout } from './check-passwords.ts';

test.for<[PasswordMatch, keep: boolean | undefined, kept: string, isRefused: boolean, warning: RegExp]>([
  ['same', undefined, '', false, /^$/],
  [
    'other',
    undefined,
    '',
    false,
    /password of root in the restored state differs from the Secret.*keepPassword: COMMAND.*If you approve/,
  ],
  ['other', true, 'reader,root', false, /^$/],
  ['other', false, '', false, /locked out/],
  ['absent', true, 'reader', true, /no user root/],
  ['unknown', undefined, '', false, /not checked/],
  ['unknown', true, 'reader,root', false, /^$/],
])('a password that is %s, with keepPassword %s', ([match, keep, ...expected]) => {
  const { kept, isRefused, warnings } = judgePasswords(
    new Map([
      ['reader', 'same'],
      ['root', match],
    ]),
    keep,
    'COMMAND',
  );
  expect([kept.join(), isRefused === true, warnings.join()]).toEqual([
    expected[0],
    expected[1],
    expect.stringMatching(expected[2]),
  ]);
});

test.for<[Parameters<typeof plannedLockout>[0], RegExp]>([
  [{ locksOut: true }, /The plan found/],
  [{ locksOut: false, warnings: ['would be locked out'] }, /^$/],
  [{}, /^$/],
])('the advice for the plan %j follows from its fields', ([plan, advice]) => {
  expect(plannedLockout(plan)).toMatch(advice);
});
