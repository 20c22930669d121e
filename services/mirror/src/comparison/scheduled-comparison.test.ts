import { EtcdOpsError, Random, type KeyRange, type Moment } from '@etcd-ops/core';
import type { EtcdKeys, KeyWrite } from '@etcd-ops/etcd-client';
import {
  checkpointKey,
  type Compared,
  encodeRecord,
  KeyMapping,
  readCompared,
  requestsKey,
  type Skip,
} from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import type { ComparedSource } from './compared-source.ts';
import { ScheduledComparison } from './scheduled-comparison.ts';

interface Row {
  value: string;
  lease: bigint;
  modRevision?: number;
}
type Rows = Map<string, Row>;

const mapping = new KeyMapping('/app/', '/copy/');
const PAGE = 100;

const sorted = (rows: Rows, { from, to }: KeyRange = {}): [Buffer, Row][] =>
  Array.from(rows, ([name, row]): [Buffer, Row] => [Buffer.from(name), row])
    .filter(([key]) => (from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) < 0))
    .toSorted(([left], [right]) => left.compare(right));

/** The target, whose history is compacted after some pages of the first reading. */
function targetOf(rows: Rows, { compactAfterPages = Infinity, skips = [] as Skip[] } = {}): EtcdKeys {
  const source = { cluster: 'prod', clusterId: 'c', timeline: 1 };
  const position = { version: 1, source, prefix: '/app/', toPrefix: '/copy/', leases: 'keep', revision: 5 } as const;
  const records = new Map<string, Buffer>([
    [String(checkpointKey('prod')), encodeRecord({ ...position, writer: 'w' })],
    [String(requestsKey('prod')), encodeRecord({ version: 1, skips })],
    ['/etcd-ops/mirror/prod/lease/7', Buffer.from('{"id":"70","ttlSeconds":60}')],
  ]);
  let pagesLeft = compactAfterPages;
  const read = (keys: readonly Buffer[]) =>
    keys.flatMap((key) => {
      const value = records.get(String(key));
      return value === undefined ? [] : [{ key, value, modRevision: 1, lease: 0n }];
    });
  return {
    read: (keys: Buffer[]) => Promise.resolve(read(keys)),
    readTogether: (keys: Buffer[]) => Promise.resolve({ found: read(keys), revision: 9 }),
    async *scan(prefix: Buffer, { from = prefix } = {}) {
      const isRecords = String(prefix).startsWith('/etcd-ops/');
      const all = isRecords
        ? [...records].map(([key, value]) => ({ key: Buffer.from(key), value }))
        : sorted(rows).map(([key, { value, lease }]) => ({ key, value: Buffer.from(value), lease }));
      const found = all.filter(({ key }) => key.compare(from) >= 0 && String(key).startsWith(String(prefix)));
      for (let start = 0; start < found.length; start += PAGE) {
        if (!isRecords && pagesLeft-- === 0) throw new EtcdOpsError('ETCD_COMPACTED', { message: 'compacted' });
        yield found.slice(start, start + PAGE);
      }
    },
    write: (_: unknown, writes: readonly KeyWrite[]) => {
      for (const { key, value } of writes) records.set(String(key), Buffer.from(value!));
      return Promise.resolve({ outcome: 'done', revision: 10 });
    },
  } as unknown as EtcdKeys;
}

async function compare(
  source: Rows,
  keys: EtcdKeys,
  other: Partial<ComparedSource> = {},
  said: string[] = [],
): Promise<Compared> {
  const stop = new AbortController();
  const moment = {
    async *range(range: KeyRange) {
      for (const [key, { value, lease }] of sorted(source, range)) yield { key, value: Buffer.from(value), lease };
    },
    async *versions(key: Uint8Array) {
      const row = source.get(String(key));
      if (row === undefined) yield { revision: 4, sub: 0, put: undefined };
      else yield { revision: row.modRevision ?? 1, sub: 0, put: { value: Buffer.from(row.value) } };
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  } as unknown as Moment;
  const failures: unknown[] = [];
  await new ScheduledComparison({
    name: 'prod',
    mapping,
    keys,
    periodMs: 1_000,
    signal: stop.signal,
    source: {
      find: () => Promise.resolve({}),
      open: () => Promise.resolve(moment),
      ...other,
    },
    clock: { now: () => 1_000_000, sleep: () => Promise.resolve() },
    logger: {
      info: () => {},
      warn: (event: string, facts: { error?: unknown }) => {
        said.push(event);
        if (facts.error === undefined) return;
        failures.push(facts.error);
        stop.abort();
      },
    } as unknown as Logger,
    metrics: { compared: () => stop.abort() },
  }).run();
  expect(failures).toEqual([]);
  return (await readCompared(keys, 'prod'))!;
}

/** Without keys, as the running source shows it. */
const stateWithoutDeletions = {
  async *range() {},
  async *versions() {},
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

test.each([1, 2, 3])(
  'names exactly the keys that differ, also when the target compacts meanwhile (seed %i)',
  async (seed) => {
    const random = new Random(seed);
    const source: Rows = new Map();
    const target: Rows = new Map([['/other', { value: 'not mirrored', lease: 0n }]]);
    const expected: { key: string; difference: string }[] = [];
    for (let index = 0; index < 4_000; index++) {
      const name = `${random.integer(0, 1_000_000)}-${index}`;
      const key = `/copy/${name}`;
      const value = String(random.integer(0, 9));
      const difference = random.fraction() < 0.003 ? random.pick(['extra', 'missing', 'value', 'lease']) : undefined;
      if (difference !== undefined) expected.push({ key, difference });
      if (difference !== 'extra') source.set(`/app/${name}`, { value, lease: 7n });
      if (difference === 'missing') continue;
      const row = { value: difference === 'value' ? 'x' : value, lease: difference === 'lease' ? 0n : 0x70n };
      target.set(key, row);
    }
    const compactAfterPages = random.integer(12, 30);
    const { keys, differences, named, revision } = await compare(
      source,
      targetOf(target, { compactAfterPages }),
      seed === 1 ? {} : { keysAtOnce: random.integer(500, 1_500) },
    );
    expect(named).toEqual(expected.toSorted((left, right) => (left.key < right.key ? -1 : 1)));
    expect({ differences, revision }).toEqual({ differences: expected.length, revision: 5 });
    expect(keys).toBe(target.size - 1);
  },
);

test('counts each of many keys in one place once, when the target compacts among them', async () => {
  const nameOf = (index: number): string => String(index).padStart(6, '0');
  const row = { value: '1', lease: 0n };
  const namesTo = (count: number): string[] => Array.from({ length: count }, (_, index) => nameOf(index));
  const source: Rows = new Map(namesTo(1_001).map((name) => [`/app/${name}`, row]));
  const target: Rows = new Map(namesTo(12_000).map((name) => [`/copy/${name}`, row]));
  const { keys, differences, named } = await compare(source, targetOf(target, { compactAfterPages: 115 }));
  expect({ keys, differences }).toEqual({ keys: 12_000, differences: 12_000 - 1_001 });
  expect(new Set(named.map(({ key }) => key)).size).toBe(100);
});

test('a change that was skipped on purpose is no difference, and one that the source made again is', async () => {
  const row = (value: string, modRevision = 1): Row => ({ value, lease: 0n, modRevision });
  const source = new Map([
    ['/app/skipped', row('new', 3)],
    ['/app/changed', row('new', 2)],
  ]);
  const target = new Map([
    ['/copy/skipped', row('old')],
    ['/copy/changed', row('old')],
    ['/copy/kept/a', row('a')],
    ['/copy/lost/a', row('a')],
  ]);
  const skips = [
    { revision: 3, timeline: 1 },
    { revision: 2, timeline: 2 },
    { deletionsBelow: '/app/kept/', beforeMs: 1 },
  ];
  const { named } = await compare(source, targetOf(target, { skips }));
  expect(named).toEqual([
    { key: '/copy/changed', difference: 'value' },
    { key: '/copy/lost/a', difference: 'extra' },
  ]);
});

test('says once that the source compacted the revision of the target, and compares at the next one', async () => {
  let asked = 0;
  const said: string[] = [];
  const rows: Rows = new Map();
  await compare(rows, targetOf(rows), { find: () => Promise.resolve(++asked < 4 ? undefined : {}) }, said);
  expect([asked, said]).toEqual([4, ['mirror-comparison-waits']]);
});

test('where the source does not show deletions, only a skip that can have left one out hides an extra key', async () => {
  const row = { value: 'a', lease: 0n };
  const source = { hidesDeletions: true, open: () => Promise.resolve(stateWithoutDeletions) };
  const extraWith = async (...skips: Skip[]): Promise<string[]> => {
    const target = targetOf(new Map(['/copy/a', '/copy/kept/a'].map((key) => [key, row])), { skips });
    return (await compare(new Map(), target, source)).named.map(({ key }) => key);
  };
  expect(await extraWith({ revision: 3, timeline: 1 })).toEqual([]);
  // The target is at revision 5.
  expect(await extraWith({ revision: 6, timeline: 1 })).toEqual(['/copy/a', '/copy/kept/a']);
  expect(await extraWith({ deletionsBelow: '/app/kept/', beforeMs: 1 })).toEqual(['/copy/a']);
});
