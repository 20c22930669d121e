import { readInventory, type UnstoredChanges } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { planClusterRestore } from './plan-restore.ts';
import type { WantedMoment } from './restore-request.ts';

test('a plan names the captured revisions that it lacks, and only those', async () => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]));
  await repository.addFull(dir.file('full'));
  const { store } = repository;
  const inventory = await readInventory(store, 'test');
  const warningsOf = async (captured: UnstoredChanges['captured'], to: WantedMoment = { kind: 'latest' }) => {
    const unstored = { reason: 'the disk is full', ...(captured && { captured }) };
    const { plan } = await planClusterRestore({ to }, { backups: { kind: 'repository', store, inventory, unstored } });
    return plan.warnings.join('');
  };
  const ahead = { timeline: 1, revision: 9 };
  expect(await warningsOf(ahead)).toMatch(/ARE MISSING: the revisions 4 to 9 .*the disk is full/);
  expect(await warningsOf({ timeline: 2, revision: 2 })).toContain('ARE MISSING: timeline 2');
  expect(await warningsOf(undefined)).toMatch(/MAY BE MISSING.* after revision 3/);
  expect(await warningsOf({ timeline: 1, revision: 3 })).toBe('');
  expect(await warningsOf(ahead, { kind: 'revision', revision: 3 })).toBe('');
  await expect(warningsOf(ahead, { kind: 'revision', revision: 5 })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
    remedy: expect.stringContaining('4 to 9'),
  });
});
