import { expect, test } from 'vitest';
import { withDetailsOf } from './quoted-details.ts';

test.each([
  [
    'Creating /srv/restored/m1 failed: ENOTDIR: not a directory',
    '失败：/srv/restored/m1，路径中有一段不是目录（ENOTDIR）',
  ],
  [
    'PUT prod/full/7.db at https://s3.example.com: AccessDenied (HTTP 403).',
    '失败：prod/full/7.db，https://s3.example.com，AccessDenied，HTTP 403',
  ],
  [
    'No endpoint can be used (Status at etcd-0:2379: timed out; [::1]:2379: timed out)',
    '失败：etcd-0:2379，[::1]:2379',
  ],
  [
    'The put was refused (etcdserver: mvcc: database space exceeded)',
    '失败：etcdserver: mvcc: database space exceeded',
  ],
  ['An I/O error has occurred since 2026-11-20T09:03:11Z, or 2026-11-20 09:03:11', '失败'],
])('keeps what names a file, a server or an error: %s', (english, expected) => {
  expect(withDetailsOf(english, '失败')).toBe(expected);
  expect(withDetailsOf(english, english)).toBe(english);
});
