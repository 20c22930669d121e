import { systemClock } from '@etcd-ops/core';
import type { EtcdKeys, KeyWrite } from '@etcd-ops/etcd-client';
import { KeyMapping, MirrorTarget, type ReadableState } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { MirrorLeases } from './mirror-leases.ts';
import { RevisionWriter } from './revision-writer.ts';
import type { SourceRevision } from './source-revision.ts';
import { StateCopier } from './state-copier.ts';

class Killed extends Error {}

interface Row {
  key: Buffer;
  value: Buffer;
  modRevision: number;
  lease: bigint;
}

/** An etcd in memory. The process that uses it can be killed at any of its calls: just before etcd gets it, or just after. */
class MemoryEtcd {
  readonly rows = new Map<string, Row>();
  /** TTLs by lease. */
  readonly leases = new Map<bigint, number>();
  #revision = 1;
  #callsLeft = Infinity;
  #isDone = false;

  killAt(call: number, isDone: boolean): void {
    this.#callsLeft = call;
    this.#isDone = isDone;
  }

  ttlsOf(...names: string[]): unknown[] {
    return names.map((name) => this.leases.get(this.rows.get(name)!.lease));
  }

  keys(): EtcdKeys {
    const killable =
      <Arguments extends unknown[], Result>(call: (...all: Arguments) => Result) =>
      async (...all: Arguments): Promise<Result> => {
        await Promise.resolve();
        this.#callsLeft--;
        if (this.#callsLeft < 0 || (this.#callsLeft === 0 && !this.#isDone)) throw new Killed();
        const answer = call(...all);
        if (this.#callsLeft === 0) throw new Killed();
        return answer;
      };
    const read = (names: readonly Buffer[]): Row[] => names.flatMap((name) => this.rows.get(String(name)) ?? []);
    const rows = this.rows;
    return {
      grantLease: killable((ttl: number) => {
        const id = BigInt(this.leases.size + 100);
        this.leases.set(id, ttl);
        return id;
      }),
      renewLease: killable((id: bigint) => this.leases.get(id) ?? 0),
      keysOfLease: killable((id: bigint) =>
        [...rows.values()].filter(({ lease }) => lease === id).map(({ key }) => key),
      ),
      read: killable(read),
      readTogether: killable((names: Buffer[]) => ({ clusterId: 1n, revision: this.#revision, found: read(names) })),
      async *scan(prefix: Buffer) {
        yield [...rows.values()].filter(({ key }) => String(key).startsWith(String(prefix)));
      },
      write: killable((guards: { key: Buffer; modRevision: number }[], writes: KeyWrite[]) => {
        const at = (key: Uint8Array): number => rows.get(String(key))?.modRevision ?? 0;
        if (guards.some(({ key, modRevision }) => at(key) !== modRevision)) return { outcome: 'conflict', revision: 0 };
        const modRevision = ++this.#revision;
        for (const { key, value, lease } of writes) {
          if (value === undefined) rows.delete(String(key));
          else rows.set(String(key), { key: Buffer.from(key), value: Buffer.from(value), modRevision, lease });
        }
        return { outcome: 'done', revision: modRevision };
      }),
    } as unknown as EtcdKeys;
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
async function mirror(etcd: MemoryEtcd, events: typeof EVENTS): Promise<boolean> {
  const [keys, clock, mapping] = [etcd.keys(), systemClock, new KeyMapping('', '')];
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
    const etcd = new MemoryEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    etcd.killAt(call, isDone);
    wasKilled = await isKilled(mirror(etcd, EVENTS));
    etcd.killAt(Infinity, false);
    // What is newer than the checkpoint looks like a write of another client.
    const position = etcd.rows.get('/etcd-ops/mirror/m/checkpoint')!.modRevision;
    expect(['a', 'b'].filter((name) => etcd.rows.get(name)!.modRevision > position)).toEqual([]);
    expect(await mirror(etcd, EVENTS)).toBe(false);
    expect(etcd.ttlsOf('a', 'b', 'c'), `killed at call ${call}`).toEqual([600, 600, 600]);
    expect(wasKilled || call > 10).toBe(true);
  }
});

/** A process that makes the target equal to revision 9 of the source, which has these keys. */
async function copy(etcd: MemoryEtcd, names: readonly string[]): Promise<void> {
  const keys = etcd.keys();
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
  const etcd = new MemoryEtcd();
  await mirror(etcd, EVENTS.slice(0, 1));
  await copy(etcd, ['a', 'b']);
  expect(etcd.ttlsOf('a', 'b')).toEqual([600, 600]);
});

test('a lease that ran out keeps its record until the comparison has begun, wherever the mirror is killed', async () => {
  const record = '/etcd-ops/mirror/m/lease/7';
  for (let call = 1, wasKilled = true; wasKilled; call++) {
    const etcd = new MemoryEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    etcd.leases.clear();
    for (const name of ['a', 'b']) etcd.rows.delete(name);
    etcd.killAt(call, true);
    wasKilled = await isKilled(copy(etcd, []));
    const { revision } = JSON.parse(String(etcd.rows.get('/etcd-ops/mirror/m/checkpoint')!.value));
    expect(etcd.rows.has(record) || revision === 9, `killed at call ${call}`).toBe(true);
    expect(wasKilled || !etcd.rows.has(record)).toBe(true);
  }
});

test('a lease that ran out is used again only once the checkpoint demands a comparison', async () => {
  for (let call = 1, wasKilled = true; wasKilled; call++) {
    const etcd = new MemoryEtcd();
    await mirror(etcd, EVENTS.slice(0, 1));
    for (const lease of etcd.leases.keys()) etcd.leases.set(lease, 0);
    etcd.killAt(call, true);
    wasKilled = await isKilled(mirror(etcd, EVENTS));
    const read = (name: string): string => String(etcd.rows.get(`/etcd-ops/mirror/m/${name}`)!.value);
    const { id } = JSON.parse(read('lease/7'));
    const { mustCompare } = JSON.parse(read('checkpoint'));
    // The next process finds the need in one of both.
    const isRecorded = etcd.leases.get(BigInt(`0x${id}`)) === 0;
    expect(isRecorded || mustCompare === true, `killed at call ${call}`).toBe(true);
  }
});
