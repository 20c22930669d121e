import type { PasswordMatch } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { judgePasswords } from './check-passwords.ts';

test.for<[PasswordMatch, keep: boolean | undefined, kept: string, isRefused: boolean, warning: RegExp]>([
  ['same', undefined, '', false, /^$/],
  ['other', undefined, '', false, /another password for root.*keepPassword: COMMAND.*If you approve/],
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
