import assert from 'node:assert/strict';
import { applyCompaction, applyCutoff, planCompaction } from '@etcd-ops/actions/compact';
import * as core from '@etcd-ops/core';
import { checkSite, openRepository, readHealth, restorablePoints } from './check-site.ts';
import { FaultyStore } from './faulty-store.ts';
import { restores } from './restored-rows.ts';
import { compare, DAY_MS, HOUR_MS, type Policy, type Site } from './site.ts';
import type { World } from './world.ts';
import { CLUSTER } from './writer.ts';

/** `cutAfter` is the number of requests after which the store stops answering. */
type Interruptible = { cutAfter?: number };
type Collecting = Interruptible & { at?: 'main' | 'copy'; graceMs?: number; isFull?: boolean; acceptsLosses?: boolean };

const cluster = CLUSTER;

/** The operations and the faults. An `index` chooses among what exists at that moment, and wraps around. */
const STEPS = {
  wait: (world: World, hours: number) => world.wait(hours * HOUR_MS),
  capture: (world: World, revisions: number) => world.capture(revisions),
  full: (world: World) => world.full(),
  rotateKey: (world: World) => world.rotateKey(),

  async restore(world: World, index: number) {
    const { main } = world.sites;
    const point = pick([...main.restorable], index);
    if (point === undefined) return;
    assert(await restores(await openRepository(world, main), point, true), 'a planned restore fails');
    const source = world.writers.find(({ timeline }) => timeline === point.timeline)!;
    world.writers.push(source.branch(`restored ${Date.now()}`, world.writer.timeline + 1, point.revision));
    await world.beginTimeline(world.writers.at(-1)!);
  },

  async merge(world: World, { cutAfter }: Interruptible) {
    const { scratchDir, identities, recipients, sites } = world;
    const { store, inventory } = await openRepository(world, sites.main);
    const policy = { windowsMs: [HOUR_MS, DAY_MS], settleMs: 0, bytesMax: 1e9 };
    for (const job of core.planMerges(inventory, policy, Date.now())) {
      await attempt(sites.main, cutAfter, () => core.mergeDeltas(job, { store, scratchDir, identities, recipients }));
    }
  },

  async compact(world: World, { cutAfter }: Interruptible) {
    const { scratchDir: scratchRoot, identities, recipients, sites } = world;
    const context = { ...(await openRepository(world, sites.main)), identities, signal: new AbortController().signal };
    const writing = { packing: { codec: 'none', recipients }, scratchRoot, startedMs: Date.now() } as const;
    await attempt(sites.main, cutAfter, async () => {
      const plan = await planCompaction({}, { ...context, nowMs: Date.now() });
      await applyCompaction(plan, { ...context, ...writing, onProgress: () => undefined });
    });
  },

  async gc(world: World, rules: Policy, { at = 'main', cutAfter, isFull = false, ...more }: Collecting = {}) {
    const site = world.sites[at];
    const [{ store }, newest] = [site, site.fulls().at(-1)];
    if (newest === undefined) return;
    const policy = core.retentionPolicyOf({ maxBackups: 1, ...rules });
    const options = { store, cluster, policy, orphanGraceMs: DAY_MS, graceMs: 0, now: Date.now, ...more };
    site.applyPolicy(rules);
    store.isFull = isFull;
    const isDone = await attempt(site, cutAfter, async () => {
      const collection = await core.planCollection(options);
      await core.applyCollection(collection, options);
      await core.removeObsoleteEvidence(store, collection.inventory);
    });
    store.isFull = false;
    if (options.acceptsLosses === true) {
      site.promised = new Set(site.fulfilled);
      site.mayComplain = false;
    }
    if (isFull) {
      // A full store cannot note that its history was thinned on purpose.
      site.mayComplain = true;
      site.recorded.clear();
    } else if (isDone) {
      for (const point of site.fulfilled) if (compare(point, newest) <= 0) site.recorded.add(point);
    }
  },

  async removeBefore(world: World, index: number, { at = 'main', cutAfter }: Collecting = {}) {
    const { scratchDir: scratchRoot, identities, recipients } = world;
    const site = world.sites[at];
    const point = pick(site.fulfilled, index);
    if (point === undefined) return;
    const pinned = new Set(site.pins.values());
    site.promised = new Set([...site.promised].filter((one) => compare(one, point) >= 0 || pinned.has(one)));
    const rules = { policy: core.retentionPolicyOf({ maxBackups: 1 }), orphanGraceMs: DAY_MS, now: Date.now };
    const writing = {
      scratchRoot,
      identities,
      recipients,
      signal: new AbortController().signal,
      onProgress: () => undefined,
    };
    const isDone = await attempt(site, cutAfter, () =>
      applyCutoff(point, { ...rules, ...writing, store: site.store, cluster }),
    );
    // An interrupted reader may have left a hold.
    const isHeld = site.store.keys(/\/hold\//).length > 0 || [...pinned].some((one) => compare(one, point) < 0);
    if (!isDone || isHeld) return;
    const [oldest] = await restorablePoints(await openRepository(world, site));
    assert(oldest === undefined || compare(oldest, point) >= 0, 'a state from before the moment is left');
  },

  async copy(world: World, kind: 'all' | 'newest', { cutAfter }: Interruptible = {}) {
    const { main, copy } = world.sites;
    copy.mayComplain ||= main.mayComplain;
    for (const [timeline, revision] of main.spoiledFrom) copy.spoil(timeline, revision);
    const options = { source: main.store, target: copy.store, cluster, scope: { kind } };
    if (!(await attempt(copy, cutAfter, () => core.copyRepository(options)))) {
      copy.mayComplain = true;
      return;
    }
    for (const point of main.fulfilled) if (kind === 'all' || point === world.points.at(-1)) copy.promised.add(point);
    if (kind === 'all') for (const [id, point] of main.pins) copy.pins.set(id, point);
    const [ours, theirs] = await Promise.all([main, copy].map(({ store }) => core.readClusterRecord(store, cluster)));
    assert.deepEqual(theirs?.spec, ours?.spec, 'the copy has retired settings');
  },

  async exportAndImport(world: World) {
    const { scratchDir, identities, sites } = world;
    const { store: source, inventory } = await openRepository(world, sites.main);
    const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
    if (timeline === undefined) return;
    const [target, store] = [new FaultyStore(), new FaultyStore()];
    const links = core.planExport(timeline, { upTo: Infinity, onlyNewest: false, target: undefined });
    const options = {
      source,
      timeline,
      target,
      identities,
      folder: cluster,
      layout: 'gardener',
      codec: 'none',
    } as const;
    await attempt(sites.main, undefined, () => core.exportChain(links, options));
    const exported = await core.readForeignRepository(target, cluster, { layout: 'gardener' });
    if (exported === undefined) return;
    const job = { source: target, items: core.importItemsOf(exported) };
    const into = { store, cluster, clusterId: 1n, packing: { codec: 'none' }, scratchDir } as const;
    await core.importSnapshots(job, await core.planImport(job, into), into, { nowMs: Date.now() });
    const imported = await openRepository(world, { store });
    for (const point of world.points.filter((one) => one.timeline === timeline.timeline)) {
      const isRestored = await restores(imported, { ...point, timeline: 1 });
      assert(isRestored || sites.main.mayComplain || !sites.main.promised.has(point), 'the export lacks a revision');
    }
  },

  async pin({ sites: { main }, identities }: World, index: number) {
    const point = pick(main.fulfilled, index);
    if (point === undefined) return;
    const target = { kind: 'revision', ...point } as const;
    const pin = await core.createPin(main.store, { cluster, target, identities, reason: 'audit', nowMs: Date.now() });
    main.pins.set(pin.record.id, point);
  },

  async unpin({ sites: { main } }: World, index: number) {
    const id = pick([...main.pins.keys()], index);
    if (id !== undefined) main.pins.delete((await core.removePin(main.store, { cluster, id })).id);
  },

  async prove(world: World) {
    const { scratchDir, identities, sites } = world;
    if (sites.main.fulls().length === 0) return;
    const { store, inventory } = await openRepository(world, sites.main);
    const scope = { kind: 'newest' } as const;
    const report = await core.verifyRepository({ store, inventory, scratchDir, identities, depth: 'prove', scope });
    assert(report.verdict === 'sound' || sites.main.mayComplain, 'a proof fails without a fault');
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    for (const proof of report.proofs) {
      await core.writeProof(
        store,
        proof,
        fulls.find(({ key }) => key === proof.full)!,
      );
    }
    const proven = await openRepository(world, sites.main);
    const chain = (await readHealth(proven)).chain!;
    const isRestored = await restores(proven, { ...chain, timeMs: 0 }, true);
    assert(isRestored || report.verdict !== 'sound', 'a proof passes although a restore refuses');
    assert(isRestored || !chain.isSound, 'a broken chain counts as sound, so the daemon would not repair it');
  },

  renewDates({ sites: { main } }: World) {
    for (const object of main.store.objects.values()) object.modifiedAtMs = Date.now();
  },

  /** A clone of the host, made `back` revisions ago, stores deltas of these lengths. */
  async clone(world: World, back: number, lengths: number[]) {
    const { writer, sites } = world;
    const revision = Math.max(writer.head - back, sites.main.fulls().at(-1)?.revision ?? Infinity);
    if (world.fault !== undefined || revision >= writer.head) return;
    world.fault = 'clone';
    const clone = writer.branch('clone', writer.timeline, revision);
    world.writers.push(clone);
    for (const length of lengths) await clone.storeDelta(sites.main.store, length, world.recipients);
    sites.main.spoil(writer.timeline, revision + 1);
  },

  async remove(world: World, kind: 'full' | 'delta', index: number) {
    const { main } = world.sites;
    const key = pick(main.store.keys(kind === 'full' ? /\/full\/.*json$/ : /\/delta\//), index);
    if (key === undefined || world.fault === 'clone') return;
    world.fault = 'damage';
    if (kind === 'full') main.lostFulls.push(main.fullAt(key));
    await main.store.delete([key, key.replace(/\.json$/, '')]);
    const left = await restorablePoints(await openRepository(world, main));
    main.lost = new Set(world.points.filter((point) => !left.has(point)));
    main.mayComplain = true;
  },

  damage(world: World, how: 'truncate' | 'flip', index: number) {
    const { main } = world.sites;
    const key = pick(main.store.keys(/\/delta\//), index);
    if (key === undefined || world.fault === 'clone') return;
    world.fault = 'damage';
    const object = main.store.objects.get(key)!;
    const at = key.endsWith('.age') ? object.body.length - 50 : 190;
    object.body = how === 'flip' ? Buffer.from(object.body).fill(0xa5, at, at + 8) : object.body.subarray(0, -100);
    const [, timeline, first] = /t(\d+)\/delta\/(\d+)/.exec(key)!;
    main.spoil(Number(timeline), Number(first));
  },
};

export type Step = {
  [Name in keyof typeof STEPS]: Parameters<(typeof STEPS)[Name]> extends [World, ...infer Rest]
    ? [Name, ...Rest]
    : never;
}[keyof typeof STEPS];

/** Takes one step, a minute after the last. */
export async function take(world: World, [name, ...given]: Step): Promise<void> {
  world.wait(60_000);
  await (STEPS[name] as (world: World, ...given: unknown[]) => unknown)(world, ...given);
}

export async function takeAndCheck(world: World, ...steps: Step[]): Promise<void> {
  for (const step of steps) {
    await take(world, step);
    await checkSite(world, world.sites.main);
    // No other step changes the copy.
    if (['copy', 'gc', 'removeBefore'].includes(step[0])) await checkSite(world, world.sites.copy);
  }
}

/** Returns whether an operation has finished. Only a fault may stop it. */
async function attempt(site: Site, cutAfter: number | undefined, work: () => Promise<unknown>): Promise<boolean> {
  site.store.requestsLeft = cutAfter ?? Infinity;
  const outcome = await core.orError(work);
  const isCut = site.store.requestsLeft < 0;
  site.store.requestsLeft = Infinity;
  if (!core.isEtcdOpsError(outcome)) return !isCut;
  if (isCut || site.mayComplain || outcome.code === 'NOTHING_TO_DO') return false;
  throw outcome;
}

function pick<Item>(items: readonly Item[], index: number): Item | undefined {
  return items.at(index % items.length);
}
