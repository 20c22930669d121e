import { readdirSync } from 'node:fs';
import { systemClock } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { proveEdgeOfFull, type EdgeProofOptions } from './edge-proof.ts';

test('a proof that cannot run gives no verdict, and does not fail the full that is stored', async () => {
  await using spool = tempDir();
  const reasons: string[] = [];
  const manifest = { cluster: 'prod', timeline: 1, revision: 9, storedBytes: 1, createdAt: '2026-12-01T00:00:00Z' };
  const fail = (): never => {
    throw new Error('the store is away');
  };
  const summary = await proveEdgeOfFull(
    { key: 'prod/full', manifest } as never,
    {
      store: { list: fail, get: fail },
      spool: { directory: spool.path },
      logger: { warn: (_event: string, { reason }: { reason: string }) => reasons.push(reason) },
      clock: systemClock,
      context: { signal: new AbortController().signal, progress: () => {} },
    } as unknown as EdgeProofOptions,
  );
  expect(summary).toBeUndefined();
  expect(reasons).toEqual([expect.stringContaining('the store is away')]);
  expect(readdirSync(spool.path)).toEqual([]);
});
