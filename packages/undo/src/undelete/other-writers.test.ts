import { EtcdOpsError, systemClock } from '@etcd-ops/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { TargetStore } from './target-store.ts';
import type { LiveKey } from './undelete-types.ts';
import { writeSteps, type WriteStep } from './write-steps.ts';

const PLANNED_REVISION = 5;
const keyOf = fc.record({
  step: fc.constantFrom('create', 'overwrite', 'delete'),
  lease: fc.constantFrom(0n, 0n, 1n, 2n),
  /** What another client does between the plan and the write. */
  other: fc.constantFrom('nothing', 'nothing', 'put', 'delete'),
});
const scenes = fc.record({
  keys: fc.array(keyOf, { minLength: 1, maxLength: 9 }),
  operationsMax: fc.constantFrom(1, 3, 128),
  troubles: fc.array(fc.constantFrom('none', 'lost request', 'lost answer', 'leases run out'), { maxLength: 4 }),
});

test('each key is written once with its lease, or is reported and left as another client has made it', async () => {
  const property = fc.asyncProperty(fc.noBias(scenes), async ({ keys, operationsMax, troubles }) => {
    const live = new Map<string, LiveKey>();
    const ttls = new Map<bigint, number>();
    let [revision, grants] = [PLANNED_REVISION + 1, 100n];
    const steps = keys.map(({ step, lease, other }, at): WriteStep => {
      const expectedModRevision = step === 'create' ? 0 : PLANNED_REVISION;
      if (other === 'put') live.set(`${at}`, { value: Buffer.from('theirs'), modRevision: revision, lease: 0n });
      else if (other === 'nothing' && step !== 'create') {
        live.set(`${at}`, { value: Buffer.from('old'), modRevision: PLANNED_REVISION, lease: 0n });
      }
      const value = step === 'delete' ? undefined : Buffer.from('ours');
      return { key: Buffer.from(`${at}`), value, expectedModRevision, lease, stage: 0 };
    });
    const [coming, expired] = [[...troubles], new Set<bigint>()];
    const noAnswer = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'no answer' });
    const store: Pick<TargetStore, 'read' | 'putAll' | 'grantLease'> = {
      read: async () => new Map(live),
      async grantLease(ttl) {
        ttls.set(++grants, ttl);
        return grants;
      },
      async putAll(puts) {
        const trouble = coming.shift();
        if (trouble === 'lost request') throw noAnswer;
        if (trouble === 'leases run out') for (const lease of ttls.keys()) expired.add(lease);
        if (puts.length > operationsMax) return 'too-large';
        if (puts.some((put) => (live.get(String(put.key))?.modRevision ?? 0) !== put.expectedModRevision)) {
          return 'conflict';
        }
        if (puts.some(({ lease }) => expired.has(lease))) return 'no-lease';
        revision++;
        for (const { key, value, lease } of puts) {
          if (value === undefined) live.delete(String(key));
          else live.set(String(key), { value, modRevision: revision, lease });
        }
        if (trouble === 'lost answer') throw noAnswer;
        return 'done';
      },
    };
    const clock = { ...systemClock, sleep: () => Promise.resolve() };
    const report = await writeSteps(steps, { store: store as TargetStore, ttlOf: (old) => 10 * Number(old), clock });

    const isTheirs = keys.map(({ step, other }) => other === 'put' || (other === 'delete' && step === 'overwrite'));
    const wanted = keys.map(({ step, lease, other }, at) => {
      if (isTheirs[at]) return other === 'put' ? 'theirs 0' : undefined;
      return step === 'delete' ? undefined : `ours ${10n * lease}`;
    });
    const found = keys.map((_, at) => live.get(`${at}`));
    expect(found.map((one) => one && `${String(one.value)} ${ttls.get(one.lease) ?? 0}`)).toEqual(wanted);
    expect(report.changedMeanwhile.map(String).sort()).toEqual(keys.flatMap((_, at) => (isTheirs[at] ? `${at}` : [])));
    expect(report.written + report.changedMeanwhile.length).toBe(keys.length);
    if (!troubles.includes('leases run out')) expect(ttls.size).toBe(new Set(ttls.values()).size);
  });
  await fc.assert(property, { numRuns: 200 });
});
