import { pick } from './attempt.ts';
import { openRepository, restorablePoints } from './check-site.ts';
import type { SiteName } from './site.ts';
import type { World } from './world.ts';

/** Faults that outside causes inflict on a store. Each fault lowers the expectations only for that store. */
export const FAULT_STEPS = {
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

  async remove(world: World, kind: 'full' | 'delta', index: number, where: SiteName = 'main') {
    const site = world.sites[where];
    const key = pick(site.store.keys(kind === 'full' ? /\/full\/.*json$/ : /\/delta\//), index);
    if (key === undefined || world.fault === 'clone') return;
    world.fault = 'damage';
    if (kind === 'full') {
      site.lostFulls.push(site.fullAt(key));
      site.hostFiles.clear();
    }
    await site.store.delete([key, key.replace(/\.json$/, '')]);
    const left = await restorablePoints(await openRepository(world, site));
    site.lost = new Set(world.points.filter((point) => !left.has(point)));
    site.mayComplain = true;
  },

  damage(world: World, how: 'truncate' | 'flip', index: number, where: SiteName = 'main') {
    const site = world.sites[where];
    const key = pick(site.store.keys(/\/delta\//), index);
    if (key === undefined || world.fault === 'clone') return;
    world.fault = 'damage';
    const object = site.store.objects.get(key)!;
    const at = key.endsWith('.age') ? object.body.length - 50 : 190;
    object.body = how === 'flip' ? Buffer.from(object.body).fill(0xa5, at, at + 8) : object.body.subarray(0, -100);
    const [, timeline, first] = /t(\d+)\/delta\/(\d+)/.exec(key)!;
    site.spoil(Number(timeline), Number(first));
  },

  async losePins({ sites }: World, where: SiteName) {
    const { store, pins } = sites[where];
    await store.delete(store.keys(/\/pin\//));
    pins.clear();
  },

  /** Empties a store. If it is the primary store, the daemon starts the repository again. */
  async empty(world: World, where: SiteName) {
    world.sites[where].empty();
    if (where === 'copy') return;
    await world.daemon.beginRecord();
    await world.recordTimeline();
    await world.full();
  },
};
