import type { AuditPage } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { matchesFilter } from './audit-filter.ts';

const ENTRY = { sequence: 1, time: '2026-01-01T00:00:00Z', action: 'POST /', outcome: 'ok', address: '::1' };
const WATCH = { action: 'GET /watch', about: { prefix: 'app/' } };

test.for<[Partial<AuditPage['actions'][number]>, boolean]>([
  [{ seen: [{ key: 'app/shop/db', revisions: [2] }] }, true],
  [{ about: { deletes: ['app/shop/db'] } }, true],
  [{ about: { deletes: ['app/other'] } }, false],
  [{ about: { prefix: 'app/' } }, true],
  [{ about: { prefix: 'logs/' } }, false],
  [{ about: { namespace: ['shop'] } }, true],
  [{ about: { namespace: 'pay' } }, false],
  [{ sawAll: true }, true],
  [{ ...WATCH, seen: [{ key: 'app/other', revisions: [2] }] }, false],
  [{ ...WATCH, unlisted: { values: 3 } }, true],
  [{}, false],
])('the filter for a key judges %j as %s', ([entry, matches]) => {
  expect(matchesFilter({ ...ENTRY, ...entry }, { key: 'app/shop/db' })).toBe(matches);
});
