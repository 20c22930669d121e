import { describe, expect, test, vi } from 'vitest';
import { backupsInStore } from '../undelete/index.ts';
import { outcomeOf, WAYS, World } from '../undelete/testing/index.ts';
import { planRollback, undoRequestOf, type RollbackRequest, rollbackFailure } from './index.ts';

const DAY_MS = 86_400_000;
/** A value, and `+` for a lease. */
const STATES = ['none', 'a', 'b', 'a+'];
const CHANGES = STATES.flatMap((old) => STATES.map((now) => ({ key: `/app/${old} to ${now}`, old, now })));

test.for(['renew', 'leave-out'] as const)(
  'a rollback with leased keys to %s gives each key its old state, and its undo the one that it replaced',
  async (leasedKeys) => {
    const world = new World();
    const { etcd } = world;
    etcd.leases.set(7n, 600);
    const set = (key: string, state: string): number =>
      etcd.write({ key, value: state === 'none' ? undefined : state[0], lease: state.endsWith('+') ? 7n : 0n });
    const states = (): string[] =>
      CHANGES.map(({ key }) => etcd.get(key)).map((one) =>
        one ? `${String(one.value)}${one.lease === 7n ? '+' : ''}` : 'none',
      );
    for (const { key, old } of CHANGES) set(key, old);
    const request = {
      prefix: '/app/',
      leasedKeys,
      ...(leasedKeys === 'renew' && { pinSeconds: 30 * 86_400 }),
      revision: await world.backUp(),
    };
    for (const { key, now } of CHANGES) set(key, now);
    const head = etcd.set({ '/app0': 'beside', '/app': 'beside' });

    const result = await world.rollback(request);
    const staysLeased = (key: string): boolean => leasedKeys === 'leave-out' && key.includes('+');
    expect(states()).toEqual(CHANGES.map(({ key, old, now }) => (staysLeased(key) ? now : old)));
    expect(etcd.values('/app')).toMatchObject({ '/app0': 'beside', '/app': 'beside' });
    const pins = await world.backups.pins();
    expect(
      pins.map(({ revision, until = '' }) => [revision, Math.round((Date.parse(until) - Date.now()) / DAY_MS)]),
    ).toEqual([[head, leasedKeys === 'renew' ? 30 : 7]]);
    const undoing = undoRequestOf({ ...request, allowDelete: ['claims'] }, result);
    expect(undoing).toEqual({
      prefix: '/app/',
      revision: head,
      timeline: 1,
      registryPrefix: ['/registry'],
      leasedKeys,
    });
    await world.rollback(undoing!);
    expect(states()).toEqual(CHANGES.map(({ now }) => now));
  },
);

test('by default, neither a rollback nor its undo takes a key from another live lease', async () => {
  const world = new World();
  const { etcd } = world;
  const [ended, lasting, newer] = [etcd.grantLease(600), etcd.grantLease(600), etcd.grantLease(600)];
  const write = (value: string, leases: Record<string, bigint>): void => {
    for (const [name, lease] of Object.entries(leases)) etcd.write({ key: `/app/${name}`, value, lease });
  };
  const keysWith = (value: string): string[] =>
    Object.entries(etcd.values('/app/'))
      .flatMap(([key, found]) => (found === value ? key.slice(5) : []))
      .toSorted();
  write('old', { leader: ended, gone: ended, freed: ended, own: lasting, config: 0n, taken: 0n });
  const request = { prefix: '/app/', revision: await world.backUp(), leaseUnknownTtlSeconds: 600 };
  etcd.expireLeases([ended]);
  write('new', { leader: newer, lock: newer, taken: newer, own: lasting, config: 0n, freed: 0n });
  const before = etcd.values('/app/');

  const result = await world.rollback(request);
  expect(keysWith('old')).toEqual(['config', 'freed', 'gone', 'own']);
  expect(keysWith('new')).toEqual(['leader', 'lock', 'taken']);
  expect(result.leftOut.map(({ reason }) => reason)).toEqual(['held', 'held', 'held']);
  expect(rollbackFailure(result)).toBeUndefined();

  write('newest', { leader: etcd.grantLease(600) });
  await world.rollback(undoRequestOf(request, result)!);
  expect(etcd.values('/app/')).toEqual({ ...before, '/app/leader': 'newest' });
});

describe.for(WAYS)('through %s', (way) => {
  const [OLD, NEW] = ['configmaps/shop/old', 'configmaps/shop/new'];

  test.for<[string, (objects: World['objects']) => void, RollbackRequest, isRefused: boolean]>([
    ['a change', (objects) => objects.patch(OLD, { data: { a: 'b' } }), {}, true],
    ['a creation', (objects) => objects.create({ 'secrets/shop/a': {} }), {}, true],
    ['a deletion', (objects) => objects.delete(OLD), {}, true],
    ['a change', (objects) => objects.delete(OLD), { withoutPin: true }, false],
    ['another namespace', (objects) => objects.create({ 'secrets/default/a': {} }), {}, false],
    ['an event', (objects) => objects.create({ 'events/shop/a': {} }), {}, false],
    ['an event', (objects) => objects.create({ 'events/shop/a': {} }), { generated: true }, true],
  ])(
    'with %s in no backup, a rollback is refused if it could not be undone (%#)',
    async ([, happen, more, isRefused]) => {
      const world = new World(way, { [OLD]: {} });
      const revision = await world.backUp();
      world.objects.create({ [NEW]: {} });
      await world.backUp();
      world.isDaemonUp = false;
      happen(world.objects);
      const run = () => world.rollback({ namespace: ['shop'], revision, waitSeconds: 1, ...more });
      if (isRefused) expect(await world.refusalOf(run)).toContain('could not be undone');
      else expect(outcomeOf(await run())[NEW]).toBe('delete');
      expect(await world.backups.pins()).toHaveLength(isRefused || more.withoutPin === true ? 0 : 1);
    },
  );

  test('a rollback of another cluster needs consent, and a second one for the missing way back', async () => {
    const world = new World(way);
    const request = { namespace: ['shop'], revision: await world.backUp() };
    // The backups of this cluster end here, and another one has its address.
    world.isDaemonUp = false;
    world.etcd.clusterId = 2n;
    world.objects.create({ 'namespaces/kube-system': {}, [NEW]: {} });
    const refusal = (more: RollbackRequest) => world.refusalOf(() => world.rollback({ ...request, ...more }));
    expect(await refusal({ withoutPin: true })).toContain('but the target is');
    expect(await refusal({ allowOtherCluster: true })).toContain('is not continuously saved to the backups');
    const lastChange = { keys: [`/registry/${NEW}`], lastChange: true, allowOtherCluster: true, withoutPin: true };
    expect(await world.refusalOf(() => world.rollback(lastChange))).toContain('needs the repository');
    const allowed = { ...request, allowOtherCluster: true, withoutPin: true };
    expect(outcomeOf(await world.rollback(allowed))).toEqual({ [NEW]: 'delete' });
  });

  test('the last change is the newest write that changed more than a status, also below a compaction', async () => {
    const world = new World(way, { [OLD]: { data: { value: 'first' } }, [NEW]: {} });
    const { objects, etcd } = world;
    const request = { namespace: ['shop'], kind: ['cm/old'], lastChange: true };
    const rolledBack = async (): Promise<unknown> =>
      world.rollback(request).then(() => objects.field(OLD, 'data.value'));
    for (const isCompacted of [false, true]) {
      for (const value of ['second', 'third']) objects.patch(OLD, { data: { value } });
      objects.patch(OLD, { status: { isCompacted } });
      await world.backUp();
      if (isCompacted) etcd.compactRevision = etcd.revision;
      expect(await rolledBack()).toBe('second');
    }
    objects.delete(OLD);
    expect(await rolledBack()).toBe('second');
    objects.create({ 'secrets/shop/old': {} });
    for (const several of [{ kind: ['cm'] }, { kind: ['cm', 'secret'], objectName: ['old'] }]) {
      expect(await world.refusalOf(() => world.rollback({ ...request, ...several }))).toContain('takes one key');
    }
  });
});

test('a change during the wait for the backups is not undone as the last change', async () => {
  const world = new World();
  await world.backUp();
  for (const value of ['first', 'second']) world.etcd.set({ key: value });
  world.after(1, () => world.etcd.set({ key: 'third' }));
  await expect(world.rollback({ keys: ['key'], lastChange: true })).rejects.toThrow('has changed since the plan');
  expect(world.etcd.values('key')).toEqual({ key: 'third' });
});

test('backups that have other keys than the cluster at the same revision are no way back', async () => {
  const world = new World();
  const revision = await world.backUp();
  world.etcd.set({ '/app/a': 'new' });
  await world.backUp();
  const afterPlan = () => vi.spyOn(world.backups, 'open').mockResolvedValue(world.etcd.moment(revision));
  const refusal = await world.refusalOf((options) => world.rollback({ prefix: '/app/', revision }, options), {
    afterPlan,
  });
  expect(refusal).toContain('could not be undone');
});

test('a time after the newest backup is not taken for that backup', async () => {
  const world = new World();
  for (const value of ['first', 'second']) await world.backUp().then(() => world.etcd.set({ key: value }));
  const time = new Date(Date.now() + 10_000).toISOString();
  expect(outcomeOf(await world.rollback({ keys: ['key'], time }))).toEqual({});
});

test('an interrupted rollback keeps its moment and its first way back, and another request does not take them', async () => {
  const world = new World();
  const { etcd } = world;
  etcd.set({ key: 'old', other: 'old' });
  await world.backUp();
  const request = { keys: ['key'], timeText: '1m', time: new Date().toISOString() };
  await world.backUp();
  const first = etcd.set({ key: 'before the rollback', other: 'new' });
  await world.backUp();
  vi.spyOn(world.cluster.store, 'putAll').mockRejectedValueOnce(new Error('interrupted'));
  await expect(world.rollback(request)).rejects.toThrow('interrupted');
  etcd.set({ key: 'half rolled back' });
  await world.backUp();
  const later = { ...request, time: new Date().toISOString() };
  for (const other of [{ keys: ['other'] }, { timeText: '2m' }]) {
    expect((await planRollback({ ...later, ...other }, world.rollbackContext)).result.changes).toEqual([]);
  }
  expect((await world.rollback(later)).undo?.revision).toBe(first);
  expect(etcd.values('key')).toEqual({ key: 'old' });
});

test('the moment of a stored repository is of the timeline that is asked for', async () => {
  const world = new World();
  const request = { prefix: '/app/', revision: await world.backUp(), timeline: 2 };
  await using opened = new AsyncDisposableStack();
  const cache = { directory: `${world.backups.directory}-cache`, bytesMax: 1e9, ageMsMax: DAY_MS };
  const backups = backupsInStore({ cluster: 'test', reach: () => world.backups.repository(), cache }, opened);
  await expect(planRollback(request, { ...world.rollbackContext, backups })).rejects.toThrow(/timeline 2/i);
});

test('a key does not go back to a lease whose id was granted again with another TTL', async () => {
  const world = new World();
  const { etcd } = world;
  etcd.leases.set(7n, 600);
  etcd.write({ key: 'lock', value: 'held', lease: 7n });
  const revision = await world.backUp();
  etcd.set({ lock: undefined });
  await world.rollback({ keys: ['lock'], revision }, { afterPlan: () => etcd.leases.set(7n, 5) });
  expect(etcd.leases.get(etcd.get('lock')!.lease)).toBe(600);
});
