import { systemClock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { KeyMapping, MirrorTarget, type ReadableState } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd, MemoryKeys } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { MirrorLeases } from './mirror-leases.ts';
import { RevisionWriter } from './revision-writer.ts';
import type { SourceRevision } from './source-revision.ts';
import { StateCopier } from './state-copier.ts';

class Killed extends Error {}

/** The process that uses `client` can be killed at any of its calls: just before etcd gets it, or just after. */
class KillableEtcd extends MemoryEtcd {
  readonly client: EtcdKeys = Object.assign(new MemoryKeys(this), {
    grantLease: this.#killable(this.keys.grantLease.bind(this.keys)),
    renewLease: this.#killable(this.keys.renewLease.bind(this.keys)),
    keysOfLease: this.#killable(this.keys.keysOfLease.bind(this.keys)),
    read: this.#killable(this.keys.read.bind(this.keys)),
    write: this.#killable(this.keys.write.bind(this.keys)),
  });
  #callsLeft = Infinity;
  #isDone = false;

  killAt(call: number, isDone: boolean): void {
    this.#callsLeft = call;
    this.#isDone = isDone;
  }

  ttlsOf(...names: string[]): unknown[] {
    return names.map((name) => this.leases.get(this.get(name)!.lease));
  }

  #killable<Arguments extends unknown[], Result>(call: (...all: Arguments) => Promise<Result>) {
    return async (...all: Arguments): Promise<Result> => {
      const callsLeft = --this.#callsLeft;
      if (callsLeft < 0 || (callsLeft === 0 && !this.#isDone)) throw new Killed();
      const answer = await call(...all);
      if (callsLeft === 0) throw new Killed();
      return answer;
    };
  }
}

const LEASE = 7n;
const put = (revision: number, name: string): SourceRevision => ({
  revision,
  observedMs: 0,
  changes: [{ sub: 0, key: Buffer.from(name), value: Buffer.from(name), lease: LEASE }],
});

/** The source grants the lease again, with another TTL, before the last put. */
const EVENTS = [
  { ttlSeconds: 60, revisions: [put(2, 'a'), put(3, 'b')] },
  { ttlSeconds: 600, revisions: [put(4, 'c')] },
];

/** A process that continues from the checkpoint. What lies before it is not read again. Returns whether leases ran out. */
async function mirror(etcd: KillableEtcd, events: typeof EVENTS): Promise<boolean> {
  const [keys, clock, mapping] = [etcd.client, systemClock, new KeyMapping('', '')];
  const target = new MirrorTarget(keys, { name: 'm' });
  await target.load();
  const { signal } = new AbortController();
  const leases = new MirrorLeases(keys, { name: 'm', mode: 'keep', clock, signal, onError: () => {} });
  await leases.load();
  const source = { cluster: 'prod', clusterId: 'a', timeline: 1 };
  const begun = { source, prefix: '', toPrefix: '', leases: 'keep', revision: 1 } as const;
  if (target.checkpoint === undefined) await target.advance([], begun);
  let ttl = 0;
  const writer = new RevisionWriter({ target, leases, mapping, skips: [], clock, ttlOf: () => Promise.resolve(ttl) });
  for (const { ttlSeconds, revisions } of events) {
    if (revisions.at(-1)!.revision <= target.checkpoint!.revision) continue;
    ttl = ttlSeconds;
    leases.learn(LEASE, ttlSeconds);
    writer.add(revisions);
    await writer.drain();
  }
  while ((await writer.step()) !== 'idle');
  return leases.takeLost();
}

async function isKilled(running: Promise<unknown>): Promise<boolean> {
  try {
    await running;
    return false;
  } catch (error) {
    if (error instanceof Killed) return true;
    throw error;
  }
}

test.each([
  ['before etcd gets it', false],
  ['after etcd did it', true],
])('a new TTL of a lease arrives although the mirror is killed at any call, %s', async (_, isDone) => {
  for (let call = 1, wasKilled = true; wasKilled; call++) {
    const etcd = new KillableEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    etcd.killAt(call, isDone);
    wasKilled = await isKilled(mirror(etcd, EVENTS));
    etcd.killAt(Infinity, false);
    // What is newer than the checkpoint looks like a write of another client.
    const position = etcd.get('/etcd-ops/mirror/m/checkpoint')!.modRevision;
    expect(['a', 'b'].filter((name) => etcd.get(name)!.modRevision > position)).toEqual([]);
    expect(await mirror(etcd, EVENTS)).toBe(false);
    expect(etcd.ttlsOf('a', 'b', 'c'), `killed at call ${call}`).toEqual([600, 600, 600]);
    expect(wasKilled || call > 10).toBe(true);
  }
});

/** A process that makes the target equal to revision 9 of the source, which has these keys. */
async function copy(etcd: KillableEtcd, names: readonly string[]): Promise<void> {
  const keys = etcd.client;
  const target = new MirrorTarget(keys, { name: 'm' });
  await target.load();
  const { signal } = new AbortController();
  const leases = new MirrorLeases(keys, { name: 'm', mode: 'keep', clock: systemClock, signal, onError: () => {} });
  await leases.load();
  const opened = {
    get: () => Promise.resolve(undefined),
    leaseTtlSeconds: () => 600,
    async *range() {
      for (const name of names) yield { key: Buffer.from(name), value: Buffer.from(name), lease: LEASE };
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  } as unknown as ReadableState;
  const copier = new StateCopier({
    name: 'm',
    cluster: 'prod',
    mapping: new KeyMapping('', ''),
    keys,
    target,
    leases,
    signal,
    leaseMode: 'keep',
    leaseUnknownTtlSeconds: 60,
    isOtherCluster: false,
    onBegun: () => {},
    beforeBegin: () => Promise.resolve(),
  });
  const state = { clusterId: 'a', timeline: 1, revision: 9, observedMs: undefined };
  await copier.copy({ ...state, open: () => Promise.resolve(opened) });
}

test('the difference of two states brings a new TTL, too', async () => {
  const etcd = new KillableEtcd();
  await mirror(etcd, EVENTS.slice(0, 1));
  await copy(etcd, ['a', 'b']);
  expect(etcd.ttlsOf('a', 'b')).toEqual([600, 600]);
});

test('a lease that ran out keeps its record until the comparison has begun, wherever the mirror is killed', async () => {
  const record = '/etcd-ops/mirror/m/lease/7';
  for (let call = 1, wasKilled = true; wasKilled; call++) {
    const etcd = new KillableEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    etcd.expireLeases();
    etcd.killAt(call, true);
    wasKilled = await isKilled(copy(etcd, []));
    const { revision } = JSON.parse(String(etcd.get('/etcd-ops/mirror/m/checkpoint')!.value));
    expect(etcd.get(record) !== undefined || revision === 9, `killed at call ${call}`).toBe(true);
    expect(wasKilled || etcd.get(record) === undefined).toBe(true);
  }
});

test('a lease that ran out is used again only once the checkpoint demands a comparison', async () => {
  for (let call = 1, wasKilled = true; wasKilled; call++) {
    const etcd = new KillableEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    etcd.expireLeases();
    etcd.killAt(call, true);
    wasKilled = await isKilled(mirror(etcd, EVENTS));
    const read = (name: string): string => String(etcd.get(`/etcd-ops/mirror/m/${name}`)!.value);
    const { id } = JSON.parse(read('lease/7'));
    const { mustCompare } = JSON.parse(read('checkpoint'));
    // The next process finds the need in one of both.
    const isRecorded = !etcd.leases.has(BigInt(`0x${id}`));
    expect(isRecorded || mustCompare === true, `killed at call ${call}`).toBe(true);
  }
});
