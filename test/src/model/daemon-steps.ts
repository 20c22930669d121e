import assert from 'node:assert/strict';
import * as core from '@etcd-ops/core';
import { attempt } from './attempt.ts';
import { openRepository } from './check-site.ts';
import { OFFSITE } from './daemon.ts';
import { DAY_MS, type Policy, type SiteName } from './site.ts';
import type { World } from './world.ts';
import { CLUSTER as cluster } from './writer.ts';

/** The steps that the daemons of an installation take automatically, according to their settings. */
export const DAEMON_STEPS = {
  restart: (world: World) => void world.writer.epoch++,
  edit: (world: World, at: SiteName, rules: Policy) => world.daemon.edit(at, rules),
  takeOver: (world: World, at: SiteName, rules: Policy) => world.daemon.takeOver(at, rules),
  confirm: (world: World) => world.daemon.confirm(),
  collect: (world: World) => collect(world, 'main'),
  replicate,

  /** Stores host files. The model never opens them, so a line of text replaces the archive. */
  async hostFiles(world: World, host: string) {
    const { main } = world.sites;
    const full = (await openRepository(world, main)).inventory.timelines.at(-1)?.fulls.at(-1);
    if (full === undefined) return;
    const text = `the files of ${host} at ${Date.now()}`;
    await main.store.put(core.hostFilesKey({ ...full, cluster, host, changedAtMs: Date.now() }), Buffer.from(text));
    main.hostFiles.set(host, { text, fullMs: full.createdAtMs });
  },

  /** Makes one store unreachable, while the daemon continues whatever work it can. */
  async outage(world: World, at: SiteName, days: number) {
    for (let day = 0; day < days; day++) {
      world.wait(DAY_MS);
      if (at === 'copy') {
        await world.capture(1);
        await world.full();
        await collect(world, 'main');
      }
      assert(!(await attempt(world.sites[at], 0, () => replicate(world))), 'a copy succeeds without its store');
    }
  },
};

async function collect({ sites, daemon }: World, at: SiteName): Promise<void> {
  const site = sites[at];
  const policy = await daemon.policyInForce(at);
  const options = { store: site.store, cluster, policy, orphanGraceMs: DAY_MS, graceMs: 0, now: Date.now };
  site.applyPolicy(...daemon.wanted(at));
  const collection = await core.planCollection(options);
  await core.applyCollection(collection, options);
  await core.removeObsoleteEvidence(site.store, collection.inventory);
}

/** Runs the copy and garbage collection as the daemon's task does. Damage in one store must not cause a failure, or a loss in the other. */
async function replicate(world: World): Promise<void> {
  const { main, copy } = world.sites;
  const policy = await world.daemon.policyInForce('copy');
  await core.replicate({ source: main.store, target: copy.store, cluster, destination: OFFSITE, policy });
  copy.mayComplain ||= main.mayComplain;
  for (const point of main.fulfilled) if (!main.isSpoiled(point)) copy.promised.add(point);
  for (const [id, point] of main.pins) copy.pins.set(id, point);
  for (const id of world.released) copy.pins.delete(id);
  // A cutoff in the copy alone replaces full snapshots there. Host files are therefore expected in the copy only from the next full
  // snapshot on.
  for (const [host, files] of main.hostFiles) if (files.fullMs > copy.cutAtMs) copy.hostFiles.set(host, files);
  await collect(world, 'copy');
}
