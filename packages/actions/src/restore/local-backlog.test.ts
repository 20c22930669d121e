import type { Inventory } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { checkLocalBacklog } from './local-backlog.ts';
import type { WantedMoment } from './restore-request.ts';

const inventory: Inventory = { cluster: 'c', timelines: [], foreign: [], incomplete: [], damaged: [] };
const unusable = { path: '/state', timeline: 1, capturedTo: 9, sinceMs: 500, why: { en: 'Why.', zh: '原因。' } };
const check = (to: WantedMoment, { revision = 5, timeline = 1, allowOlder = false } = {}) =>
  checkLocalBacklog({ inventory, local: { unusable, warnings: [] } }, { to, allowOlder }, { timeline, revision });

test('changes that cannot be used stop only a restore that needs them', () => {
  expect(() => check({ kind: 'latest' })).toThrow('has changes up to revision 9');
  expect(() => check({ kind: 'time', timeMs: 500 })).toThrow('has changes up to revision 9');
  expect(check({ kind: 'latest' }, { allowOlder: true })).toMatchObject([{ id: 'backlogLeftOut' }]);
  expect(check({ kind: 'time', timeMs: 499 })).toEqual([]);
  expect(check({ kind: 'revision', revision: 5 })).toEqual([]);
  expect(check({ kind: 'latest' }, { timeline: 2 })).toEqual([]);
  // A salvaged data directory may have these changes too.
  expect(check({ kind: 'latest' }, { revision: 9 })).toEqual([]);
});
