import type { Moment, MomentCacheOptions } from '@etcd-ops/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LocalReads } from './local-reads.ts';
import type { ClusterSource } from './sources/cluster-source.ts';

/** The keys share one value, which takes no more memory than one. */
const VALUE = Buffer.alloc(64 * 1024 ** 2);

async function planKeys(count: number): Promise<unknown> {
  const moment = {
    facts: { revision: 5, observedMs: 0, warnings: [] },
    async *range({ to }: { to?: Uint8Array }) {
      // Everything is selected; the plan also looks for objects of Kubernetes, and there are none.
      if (to !== undefined) return;
      for (let index = 0; index < count; index++) {
        yield { key: Buffer.from(`k${index}`), value: VALUE, modRevision: 2, lease: 0n };
      }
    },
    async *keys() {},
    get: async () => undefined,
  } as unknown as Moment;
  const source = { facts: { name: 'prod' }, flags: [], open: async () => moment } as unknown as ClusterSource;
  const reads = new LocalReads([source], {} as MomentCacheOptions);
  return await reads.planAgainstBackup({ cluster: 'prod', moment: '5@1' }, { select: { prefix: '' }, now: '5@1' });
}

test('refuses plans that would take most of the memory of a restorer, alone or together', async () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * 1024 ** 2);
  onTestFinished(() => limit.mockRestore());
  await expect(planKeys(5)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
  const together = await Promise.allSettled([planKeys(3), planKeys(3)]);
  expect(together.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  expect(together).toContainEqual({ status: 'rejected', reason: expect.objectContaining({ code: 'PLANS_BUSY' }) });
  await expect(planKeys(3)).resolves.toMatchObject({ returns: 3 });
});
