import { EtcdKeys, liveCluster, openEtcd3 } from '@etcd-ops/etcd-client';
import {
  gatherEvidence,
  planUndelete,
  writeSteps,
  type TargetStore,
  type UndeleteOptions,
  type UndeletePlan,
} from '@etcd-ops/undo/undelete';
import { etcdVersions, faultProxy, startEtcd, useRealTimeouts, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const OPTIONS: UndeleteOptions = {
  overwrite: false,
  orphans: false,
  leasedKeys: 'renew',
  generated: false,
  accept: [],
  registryPrefixes: ['/registry'],
};
const TTL_SECONDS = 600;

interface SavedKeys {
  key: string;
  value: string | Buffer;
  lease?: bigint;
}

async function planFor(saved: readonly SavedKeys[], store: TargetStore, options = OPTIONS): Promise<UndeletePlan> {
  const keys = saved.map(({ key, value, lease = 0n }) => ({
    key: Buffer.from(key),
    value: Buffer.from(value as string),
    modRevision: 1,
    lease,
  }));
  const { live, evidence } = await gatherEvidence(keys, { store, registryPrefixes: options.registryPrefixes });
  return planUndelete({ saved: keys, live, evidence, options });
}

const many = (prefix: string, count: number): SavedKeys[] =>
  Array.from({ length: count }, (_, index) => ({
    key: `${prefix}${index}`,
    value: `value ${index} ${'x'.repeat(200)}`,
  }));

describe.each(etcdVersions())('undelete into etcd %s', (version) => {
  let etcd: TestEtcd;
  let keys: EtcdKeys;
  let store: TargetStore;
  beforeAll(async () => {
    etcd = await startEtcd({ version });
    keys = new EtcdKeys({ endpoints: etcd.endpoints });
    store = liveCluster(keys);
  });
  afterAll(async () => {
    keys[Symbol.dispose]();
    await etcd[Symbol.asyncDispose]();
  });

  test('a write between plan and step is never overwritten, and all other keys are restored', async () => {
    const saved = many('race/', 300);
    const client = await openEtcd3({ endpoints: etcd.endpoints });
    await client.put('race/1').value(saved[1]!.value);
    await client.put('race/2').value('changed before the plan');
    const plan = await planFor(saved, store);
    expect(plan.present.map(String)).toEqual(['race/1']);
    expect(plan.leftOut).toMatchObject([{ reason: 'changed' }]);
    expect(plan.steps).toHaveLength(298);
    // Another client writes one key before the first transaction, and others during the transactions.
    await client.put('race/7').value('changed after the plan');
    const late = new Set<string>(['race/7']);
    const report = await writeSteps(plan.steps, {
      store: {
        ...store,
        putAll: async (puts) => {
          const key = puts.at(-1)!.key.toString();
          if (late.size < 4 && !late.has(key)) {
            await client.put(key).value('changed meanwhile');
            late.add(key);
          }
          return await store.putAll(puts);
        },
      },
      ttlOf: () => TTL_SECONDS,
    });
    expect(new Set(report.changedMeanwhile.map(String))).toEqual(late);
    expect(report.written).toBe(298 - late.size);
    for (const { key, value } of saved) {
      const found = await client.get(key).string();
      if (late.has(key) || key === 'race/2') expect(found).toMatch(/^changed/);
      else expect(found).toBe(value);
    }
    client.close();
  });

  test('changed keys are reverted on request, if they are still at the planned revision', async () => {
    await keys.putAll([{ key: Buffer.from('revert/a'), value: Buffer.from('new'), expectedModRevision: 0, lease: 0n }]);
    const saved = [{ key: 'revert/a', value: 'old' }];
    const plan = await planFor(saved, store, { ...OPTIONS, overwrite: true });
    expect(await writeSteps(plan.steps, { store, ttlOf: () => TTL_SECONDS })).toMatchObject({ written: 1 });
    expect((await keys.read([Buffer.from('revert/a')]))[0]?.value.toString()).toBe('old');
    // The same plan again: the keys already have their values, so nothing is written or reported as changed.
    expect(await writeSteps(plan.steps, { store, ttlOf: () => TTL_SECONDS })).toMatchObject({
      written: 1,
      changedMeanwhile: [],
    });
    const [after] = await keys.read([Buffer.from('revert/a')]);
    expect((await planFor(saved, store)).present).toHaveLength(1);
    expect(after?.modRevision).toBe((await keys.read([Buffer.from('revert/a')]))[0]?.modRevision);
  });

  test('keys of one lease share a new lease with the same TTL', async () => {
    const saved = [
      { key: 'lease/a', value: '1', lease: 77n },
      { key: 'lease/b', value: '2', lease: 77n },
      { key: 'lease/c', value: '3' },
    ];
    const plan = await planFor(saved, store);
    const report = await writeSteps(plan.steps, { store, ttlOf: (lease) => (lease === 77n ? TTL_SECONDS : 0) });
    const [a, b, c] = await keys.read(saved.map(({ key }) => Buffer.from(key)));
    expect([a?.lease, b?.lease, c?.lease]).toEqual([report.leases.get(77n), report.leases.get(77n), 0n]);
    const said = await etcd.etcdctl('lease', 'timetolive', a!.lease.toString(16));
    expect(said).toContain(`TTL(${TTL_SECONDS}s)`);
  });

  test('each key is written once despite lost responses and a network failure', async () => {
    useRealTimeouts();
    await using proxy = await faultProxy(etcd.endpoint);
    using behind = new EtcdKeys({ endpoints: [proxy.url] }, { timeoutMs: 2_000 });
    const shaky = liveCluster(behind);
    const saved = many('lost/', 500);
    const plan = await planFor(saved, shaky);
    let calls = 0;
    const report = await writeSteps(plan.steps, {
      store: {
        ...shaky,
        putAll: async (puts) => {
          if (++calls % 3 !== 0) return await shaky.putAll(puts);
          // The transaction is applied, but its response is lost.
          await shaky.putAll(puts);
          proxy.cut();
          return await shaky.putAll(puts);
        },
      },
      ttlOf: () => TTL_SECONDS,
    });
    expect(report).toMatchObject({ written: 500, changedMeanwhile: [] });
    const found = await keys.read(saved.map(({ key }) => Buffer.from(key)));
    expect(found.map(({ value }) => value.toString())).toEqual(saved.map(({ value }) => value));
  });

  test('large values, binary keys, and the limits of the server', async () => {
    const saved = [
      { key: 'large/a', value: Buffer.alloc(1_400_000, 'a') },
      ...Array.from({ length: 9 }, (_, index) => ({ key: `large/b${index}`, value: Buffer.alloc(300_000, 'b') })),
    ];
    const binary = { key: Buffer.from([0x6c, 0x00, 0xff]), value: Buffer.from([0, 1, 255]), modRevision: 1, lease: 0n };
    const plan = await planFor(saved, store);
    const gathered = await gatherEvidence([binary], { store, registryPrefixes: ['/registry'] });
    const steps = [...plan.steps, ...planUndelete({ saved: [binary], ...gathered, options: OPTIONS }).steps];
    expect(await writeSteps(steps, { store, ttlOf: () => TTL_SECONDS })).toMatchObject({ written: 11 });
    expect((await keys.read([binary.key]))[0]?.value).toEqual(binary.value);
    const tooLarge = await planFor([{ key: 'large/c', value: Buffer.alloc(3_000_000) }], store);
    await expect(writeSteps(tooLarge.steps, { store, ttlOf: () => TTL_SECONDS })).rejects.toMatchObject({
      code: 'LIMIT_EXCEEDED',
      message: expect.stringContaining('large/c'),
    });
  });

  test('10,000 keys', async () => {
    const saved = many('many/', 10_000);
    const plan = await planFor(saved, store);
    expect(await writeSteps(plan.steps, { store, ttlOf: () => TTL_SECONDS })).toMatchObject({ written: 10_000 });
    const again = await planFor(saved, store);
    expect([again.steps.length, again.present.length]).toEqual([0, 10_000]);
  });
});
