import { expect, test } from 'vitest';
import { describeFreshness } from './freshness.ts';

const at = '2026-11-20T06:00:00.000Z';
const nowMs = Date.parse(at) + 300_000;

test('the line has the end of the backups, and the age of the last response of etcd', () => {
  const line = describeFreshness({ backupsEnd: { revision: 41, at }, etcdLastSeen: { revision: 71, at } }, nowMs);
  expect(line.en).toBe(
    'The backups end at revision 41 (2026-11-20 06:00:00Z); etcd was last seen at 2026-11-20 06:00:00Z (5 min ago), at revision 71',
  );
  expect(line.zh).toMatch(/revision 41.*06:00:00Z（5 分钟前）.*revision 71/);
});

test('the line of a copy says when it was made, and what is unknown', () => {
  const line = describeFreshness({ backupsEnd: { revision: 41, at: null }, etcdLastSeen: null, copiedAt: at });
  expect(line.en).toBe(
    'The backups end at revision 41 (time unknown); it is unknown when etcd was last seen; this copy of the backups was made at 2026-11-20 06:00:00Z',
  );
  expect(line.zh).toMatch(/时间未知.*时间未知.*复制于 2026-11-20 06:00:00Z/);
});
