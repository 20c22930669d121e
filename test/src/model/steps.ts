import assert from 'node:assert/strict';
import { applyCompaction, applyCutoff, planCompaction, resolveCutoff } from '@etcd-ops/actions/compact';
import * as core from '@etcd-ops/core';
import { attempt, pick } from './attempt.ts';
import { checkSite, openRepository, readHealth, restorablePoints } from './check-site.ts';
import { DAEMON_STEPS } from './daemon-steps.ts';
import { FAULT_STEPS } from './fault-steps.ts';
import { FaultyStore } from './faulty-store.ts';
import { restores } from './restored-rows.ts';
import { compare, DAY_MS, HOUR_MS, type Point, type Policy, type SiteName } from './site.ts';
import type { World } from './world.ts';
import { CLUSTER } from './writer.ts';

/** `cutAfter` is the number of requests after which the store stops answering. */
type Interruptible = { cutAfter?: number };
type Collecting = Interruptible & { at?: SiteName; graceMs?: number; isFull?: boolean; acceptsLosses?: boolean };

const cluster = CLUSTER;

/** The operations and the faults. An `index` selects one of the items that exist when the step runs, wrapping around. */
const STEPS = {
  ...DAEMON_STEPS,
  ...FAULT_STEPS,
  wait: (world: World, hours: number) => world.wait(hours * HOUR_MS),
  capture: (world: World, revisions: number, fullAfter?: number) => world.capture(revisions, fullAfter),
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
      // A store without free space cannot record that backups were deleted on purpose, so it may report them as lost.
      site.mayComplain = true;
      site.recorded.clear();
    } else if (isDone) {
      for (const point of site.fulfilled) if (compare(point, newest) <= 0) site.recorded.add(point);
    }
  },

  async removeBefore(
    world: World,
    index: number,
    { at = 'main', cutAfter, byTime }: Collecting & { byTime?: boolean } = {},
  ) {
    const { scratchDir: scratchRoot, identities, recipients } = world;
    const site = world.sites[at];
    const named = pick(site.fulfilled, index);
    if (named === undefined) return;
    const time = { kind: 'time', timeMs: named.timeMs + 1_000 } as const;
    const point = byTime ? await restoredAt(world, at, time) : named;
    if (point === undefined) return;
    const cutoff = byTime
      ? await core.orError(
          async () => await resolveCutoff({ ...(await openRepository(world, site)), identities }, time),
        )
      : point;
    if (core.isEtcdOpsError(cutoff)) return assert(site.mayComplain, cutoff);
    site.cutAtMs = Date.now();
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
      applyCutoff(cutoff, { ...rules, ...writing, store: site.store, cluster }),
    );
    if (byTime && !site.isSpoiled(point)) {
      assert.equal(await restoredAt(world, at, time), point, 'the time gives another state');
    }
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

  async unpin({ sites: { main }, released }: World, index: number) {
    const id = pick([...main.pins.keys()], index);
    if (id === undefined) return;
    main.pins.delete((await core.removePin(main.store, { cluster, id })).id);
    released.add(id);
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
    if (/copy|replicate|outage/.test(JSON.stringify(step))) await checkSite(world, world.sites.copy);
  }
}

/** Returns the state that a restore gives for a target, unless it refuses. */
async function restoredAt(world: World, at: SiteName, target: core.RestoreTarget): Promise<Point | undefined> {
  const { store, inventory } = await openRepository(world, world.sites[at]);
  const plan = await core.orError(() =>
    core.planRestoreFrom(store, inventory, target, { identities: world.identities }),
  );
  if (core.isEtcdOpsError(plan)) return undefined;
  return world.points.find(({ timeline, revision }) => timeline === plan.timeline && revision === plan.revision);
}
