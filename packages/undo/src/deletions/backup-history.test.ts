import type { LeaseRecord } from '@etcd-ops/core';
import { rowsOfHistory, Scratch, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { BackupHistory } from './backup-history.ts';

test('a lease has the TTL that it had at a revision, although its id was granted again', async () => {
  using scratch = new Scratch();
  const [repository, full] = [new TestRepository(scratch.file()), scratch.file()];
  const rows = rowsOfHistory(Array.from({ length: 6 }, () => [{ key: 'lock', lease: 7n }]));
  writeModelStore(full, rows.slice(0, 1));
  await repository.addFull(full);
  const granted = (askedAtRevision: number, grantedTtlSeconds: number): LeaseRecord => ({
    id: 7n,
    askedAtRevision,
    grantedTtlSeconds,
    source: 'ttl',
  });
  await repository.addDelta(rows.slice(1, 4), {
    leases: [granted(1, 5), granted(3, 10), granted(4, 0), granted(5, 20)],
  });
  await repository.addDelta(rows.slice(4), { leases: [granted(7, 30)] });
  await using history = new BackupHistory(repository.store, await repository.inventory());
  const ttls = [];
  for (let revision = 2; revision <= 7; revision++) {
    ttls.push((await history.leaseTtls(new Set([7n]), revision)).get(7n));
  }
  expect(ttls).toEqual([undefined, 10, 10, 20, 20, 30]);
});
