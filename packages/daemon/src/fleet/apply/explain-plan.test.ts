import { clusterSpecSchema, eventsStream, type ClusterSpec } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { explainPlan } from './explain-plan.ts';
import type { SpecChange } from './field-consequences.ts';
import type { ObservedFleet } from './observe-fleet.ts';
import { planFleet } from './plan-fleet.ts';
import { requireNatsCapacity, requireNoLoss } from './refusals.ts';

const MIB = 2 ** 20;
const folder = (bucket: string) => ({ provider: 'Local', bucket });
const copy = (name: string, bucket: string, retention = {}) => ({
  destinations: [{ name, store: folder(bucket), retention }],
});
const specOf = (fields: object = {}): ClusterSpec =>
  clusterSpecSchema.parse({
    version: 1,
    name: 'shop',
    endpoints: ['a:1'],
    store: folder('/old'),
    encryption: { recipients: ['age1old'] },
    ...copy('far', '/far'),
    ...fields,
  });
const UNREADABLE: SpecChange['stores'] = {
  readBackups: () => Promise.resolve(undefined),
  countRemovals: () => Promise.resolve(undefined),
};

function running(spec: ClusterSpec, bytes = 0): ObservedFleet {
  const stream = { bytesMax: spec.eventBytesMax, replicas: 3, bytes, isOfLaterVersion: false };
  return {
    clusters: [{ name: spec.name, revision: 1, spec }],
    streams: { core: new Map([[eventsStream(spec.name), stream]]) },
    orphaned: [],
  };
}

async function explained(after: ClusterSpec, { prune = false, stores = UNREADABLE } = {}): Promise<string> {
  const entries = await explainPlan(planFleet(running(specOf()), { clusters: [after], isPruned: () => prune }), stores);
  return entries
    .flatMap(({ fields, consequences }) => [
      ...fields.map(({ path }) => path.join('.')),
      ...consequences.map(({ en }) => en),
    ])
    .join(' ');
}

test.for<[object, RegExp]>([
  [{}, /^$/],
  [{ name: 'front' }, /with shop, so this etcd is backed up twice.*--prune/],
  [{ store: folder('/new') }, /^store.bucket .*stay in Local \/old.*key of age1old/],
  [{ store: folder('/old/') }, /^store.bucket The services use/],
  [{ encryption: { recipients: ['age1new'] } }, /requests a full.*old key of age1old/],
  [{ retention: { maxBackups: 2 } }, /^retention.maxBackups .*number of these backups is unknown/],
  [{ destinations: [] }, /no longer copied to Local \/far.*stay in Local \/far/],
  [{ store: folder('/far'), destinations: [] }, /Backups in Local \/far that the new retention/],
  [copy('renamed', '/far'), /periodMs The services use/],
  [copy('far', '/far', { keepLast: 1 }), /^destinations.far.retention.keepLast Backups in Local \/far/],
  [
    { snapshots: { deltaPeriodMs: 0 }, proof: { enabled: false } },
    /Deltas \(incremental backups\) are turned off.*test restores stop/,
  ],
  [{ labels: { constructor: 'x' } }, /^labels.constructor /],
])('explains %j', async ([fields, expected]) => {
  expect(await explained(specOf(fields))).toMatch(expected);
});

test('only `encrypt: false` ends the encryption, and names the keys of all stored fulls', async () => {
  const { encryption: _, ...plain } = specOf();
  const stores = {
    ...UNREADABLE,
    readBackups: () => Promise.resolve({ fulls: 2, deltas: 0, recipients: [[], ['age1a', 'age1b']] }),
  };
  expect(await explained(plain, { stores })).toMatch(/keys that the repository records.*`encrypt: false`/);
  expect(await explained({ ...plain, encrypt: false }, { stores })).toMatch(
    /NOT ENCRYPTED.*key of age1a or age1b, and of age1old\./,
  );
});

test('a pruned cluster names each store that it leaves', async () => {
  expect(await explained(specOf({ name: 'front' }), { prune: true })).toMatch(
    /with shop\. .*no longer backed up.*\/old.*\/far.*delete \/old\/shop\/ and \/far\/shop\/ with/,
  );
});

test.for([
  { had: 1024, unreserved: Infinity, sizes: [1024, 1024] },
  { had: 1024, unreserved: 200, sizes: [1024, 120] },
  { had: 240, unreserved: Infinity, sizes: [240, 1024] },
  { had: 256, unreserved: Infinity, sizes: [1024, 1024] },
])(
  'without a named size, $had MiB and a new cluster become $sizes in a capacity of $unreserved',
  ({ had, unreserved, sizes }) => {
    const desired = { clusters: [specOf(), specOf({ name: 'new' })], unsized: ['shop', 'new'], isPruned: () => false };
    const { clusters } = planFleet(running(specOf({ eventBytesMax: had * MIB })), desired, unreserved * MIB);
    expect(clusters.map(({ after }) => after!.eventBytesMax / MIB)).toEqual(sizes);
  },
);

const shrinking = (bytes: number) =>
  planFleet(running(specOf(), bytes), { clusters: [specOf({ eventBytesMax: MIB })], isPruned: () => false });

test.for([0, MIB])('a stream that holds %i bytes shrinks to 1 MiB', (bytes) => {
  expect(shrinking(bytes).streams).toMatchObject([{ after: { bytesMax: MIB } }]);
  expect(() => requireNoLoss(shrinking(bytes))).not.toThrow();
});

test.for([MIB + 1, 500 * MIB])('a stream that holds %i bytes does not shrink to 1 MiB', (bytes) => {
  expect(shrinking(bytes).streams).toEqual([]);
  expect(() => requireNoLoss(shrinking(bytes))).toThrow('would drop changes');
});

test('a lack of space shrinks no stream below what it holds', () => {
  const desired = { clusters: [specOf()], unsized: ['shop'], isPruned: () => false };
  const planWith = (bytes: number) => planFleet(running(specOf({ eventBytesMax: 512 * MIB }), bytes), desired, 0);
  expect(planWith(240 * MIB).streams).toMatchObject([{ after: { bytesMax: 240 * MIB } }]);
  expect(planWith(240 * MIB + 1)).toHaveProperty('shortage');
});

test.for([
  { unreserved: 0, advice: /^To raise the storage limit of NATS, set `max_file_store: 3GiB`/ },
  { unreserved: 2, advice: /^Set `eventBytesMax: 513MiB` or less for all 2 clusters/ },
])(
  'with $unreserved MiB of free storage, only a remedy that is certain to work is advised',
  ({ unreserved, advice }) => {
    const desired = { clusters: [specOf(), specOf({ name: 'new' })], isPruned: () => false };
    expect(() => requireNatsCapacity(planFleet(running(specOf()), desired, unreserved * MIB))).toThrow(
      expect.objectContaining({ remedy: expect.stringMatching(advice) }),
    );
  },
);
