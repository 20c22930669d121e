import { isEtcdOpsError, orError, Random } from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdKeys } from '../etcd-keys.ts';
import { EtcdMember } from '../etcd-member.ts';
import type { FoundKey } from '../wire/key-responses.ts';
import { WatchRows } from './index.ts';
import { MemoryEtcd } from './memory-etcd.ts';

const KEYS = ['a', 'a/1', 'a/2', 'a/é', 'a0', 'b'].map((key) => Buffer.from(key));
const PREFIX = Buffer.from('a/');
const MISSING_LEASE = 99n;

/** The model also has the version of a key, which the real client does not decode. */
function clientFields(found: readonly FoundKey[]): FoundKey[] {
  return found.map(({ key, value, createRevision, modRevision, lease }) => ({
    key,
    value,
    createRevision,
    modRevision,
    lease,
  }));
}

async function resultOrCode<Result>(call: () => Promise<Result>): Promise<Result | string> {
  const result = await orError(call);
  return isEtcdOpsError(result) ? result.code : result;
}

test('the model answers transactions, reads, leases and watches as etcd does', skipFor(missingServers()), async () => {
  await using etcd = await startEtcd();
  using real = new EtcdKeys({ endpoints: etcd.endpoints });
  using member = new EtcdMember(etcd.endpoint, { endpoints: etcd.endpoints });
  const model = new MemoryEtcd();
  const compare = async <Result>(what: string, call: (keys: EtcdKeys) => Promise<Result>) => {
    const expected = await resultOrCode(() => call(real));
    expect(await resultOrCode(() => call(model.keys)), what).toEqual(expected);
    return expected;
  };
  await compare('a new lease', async (keys) => keys.grantedTtl(await keys.grantLease(300)));
  // The rows contain the id of the lease, so both sides need the same one.
  const lease = await real.grantLease(600);
  model.leases.set(lease, 600);

  const random = new Random(1);
  const outcomes = new Set<string>();
  for (let step = 0; step < 60; step++) {
    const key = random.pick(KEYS);
    const modRevision = (model.get(String(key))?.modRevision ?? 0) + random.pick([0, 0, 0, 1]);
    const writes = Array.from({ length: random.pick([0, 1, 1, 2, 3]) }, () => ({
      key: random.pick(KEYS),
      value: random.pick([undefined, Buffer.of(), Buffer.from(`value ${step}`)]),
      lease: random.pick([0n, 0n, 0n, lease, MISSING_LEASE]),
    }));
    const result = await compare(`transaction ${step}`, (keys) => keys.write([{ key, modRevision }], writes));
    outcomes.add(typeof result === 'string' ? result : result.outcome);
  }
  expect(outcomes).toEqual(new Set(['done', 'conflict', 'no-lease', 'ETCD_FAILED']));
  for (const length of [128, 129]) {
    const puts = Array.from({ length }, (_, index) => ({ key: Buffer.from(`c${index}`), value: PREFIX, lease }));
    const guards = puts.map(({ key }) => ({ key, modRevision: 0 }));
    await compare(`${length} guards`, (keys) => keys.write(guards, []));
    await compare(`${length} puts`, (keys) => keys.write([], puts));
  }

  for (const state of ['live', 'revoked']) {
    await compare(`a ${state} lease`, async (keys) => ({
      ttls: [await keys.grantedTtl(lease), await keys.renewLease(lease)],
      count: await keys.countKeysOfLease(lease),
      keys: (await keys.keysOfLease(lease)).map(String).toSorted(),
    }));
    await compare(`revoking a ${state} lease`, (keys) => keys.revokeLease(lease));
  }

  model.set({ 'a/last': '' });
  await real.write([], [{ key: Buffer.from('a/last'), value: Buffer.of(), lease: 0n }]);
  for (const range of [undefined, { key: PREFIX, rangeEnd: Buffer.from('a0') }]) {
    await compare('the rows of a watch', async (keys) => {
      const sink = new WatchRows();
      const watch = keys.watch({ startRevision: 3, range, sink });
      await eventually(() => sink.lastComplete === model.revision).finally(() => watch.cancel());
      return [...sink.rows];
    });
  }

  model.compactRevision = 10;
  await member.compact(10, { physical: true });
  for (const revision of [0, 9, 10, model.revision - 2]) {
    await compare(`a read at ${revision}`, async (keys) => clientFields(await keys.read(KEYS, revision)));
    for (const options of [{ revision }, { revision, keysOnly: true, from: Buffer.from('a/2') }]) {
      await compare(`a scan at ${revision}`, async (keys) => {
        const found: FoundKey[] = [];
        for await (const page of keys.scan(PREFIX, options)) found.push(...page);
        return clientFields(found);
      });
    }
  }
  await compare('a compacted watch', (keys) => keys.watch({ startRevision: 9, sink: new WatchRows() }).closed);
});
