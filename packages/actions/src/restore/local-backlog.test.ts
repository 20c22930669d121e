import type { Inventory } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkLocalBacklog } from './local-backlog.ts';
import type { WantedMoment } from './restore-request.ts';

const scratch = tempDir();
let inventory: Inventory;
beforeAll(async () => {
  const repository = new TestRepository(scratch.file('backups'));
  writeModelStore(scratch.file('full'), rowsOfHistory(Array.from({ length: 4 }, () => [{ key: 'k' }])));
  await repository.addFull(scratch.file('full'), { timeline: 1 });
  inventory = await repository.inventory();
});
afterAll(() => scratch.remove());

const unusable = { path: '/state', timeline: 1, capturedTo: 9, sinceMs: 500, why: { en: 'Why.', zh: '原因。' } };
const check = (to: WantedMoment, { revision = 5, timeline = 1, allowOlder = false } = {}) =>
  checkLocalBacklog({ inventory, local: { unusable, warnings: [] } }, { to, allowOlder }, { timeline, revision });

test('changes that cannot be used stop only a restore that needs them', () => {
  expect(() => check({ kind: 'latest' })).toThrow('has changes up to revision 9');
  expect(() => check({ kind: 'time', timeMs: 500 })).toThrow('has changes up to revision 9');
  expect(check({ kind: 'latest' }, { allowOlder: true })).toMatchObject([{ id: 'backlogLeftOut' }]);
  expect(check({ kind: 'time', timeMs: 499 })).toEqual([]);
  expect(check({ kind: 'time', timeMs: 500 }, { revision: 4 })).toEqual([]);
  expect(check({ kind: 'revision', revision: 5 })).toEqual([]);
  expect(check({ kind: 'latest' }, { timeline: 2 })).toEqual([]);
  // A salvaged data directory may have these changes too.
  expect(check({ kind: 'latest' }, { revision: 9 })).toEqual([]);
});

test('a note names the restored revisions that came from the backlog', () => {
  const local = { included: { path: '/state', timeline: 1, after: 3 }, warnings: [] };
  const notesAt = (revision: number) =>
    checkLocalBacklog({ inventory, local }, { to: { kind: 'latest' } }, { timeline: 1, revision });
  expect(notesAt(5)).toMatchObject([{ facts: { first: 4, last: 5 } }]);
  expect(notesAt(3)).toEqual([]);
});
