import assert from 'node:assert/strict';
import { judgeRepository, readBackupFacts, type BackupFacts } from '@etcd-ops/health';
import { findHostFiles, readInventory, readProofs, verifyRepository } from '@etcd-ops/core';
import { restores, type Repository } from './restored-rows.ts';
import type { Point, Site } from './site.ts';
import type { World } from './world.ts';
import { CLUSTER } from './writer.ts';

const LOSSES = new Set(['gap', 'damaged', 'newest-not-restorable', 'no-backup']);

export async function openRepository(world: World, { store }: Pick<Site, 'store'>): Promise<Repository> {
  return { world, store, inventory: await readInventory(store, CLUSTER) };
}

export async function restorablePoints(repository: Repository): Promise<Set<Point>> {
  const found = new Set<Point>();
  for (const point of repository.world.points) if (await restores(repository, point)) found.add(point);
  // A clone may be ahead of the cluster.
  for (const { timeline, head } of repository.world.writers) {
    await restores(repository, { timeline, revision: head, timeMs: 0 });
  }
  return found;
}

/** Returns the backup facts that `status`, `check` and the daemon evaluate. */
export async function readHealth({ world: { identities }, store, inventory }: Repository): Promise<BackupFacts> {
  const [proofs, writer] = [await readProofs(store, CLUSTER), { identities, recipients: undefined }];
  return await readBackupFacts(store, { inventory, proofs, writer, nowMs: Date.now() });
}

/**
 * Asserts that each restore is exact, that every guaranteed revision is restorable, and that a loss is reported if and only if there is
 * one.
 */
export async function checkSite(world: World, site: Site): Promise<void> {
  const repository = await openRepository(world, site);
  site.restorable = await restorablePoints(repository);
  const missing = [...site.promised].filter((point) => !site.restorable.has(point) && !site.isSpoiled(point));
  const broken = missing.find((point) => !site.lost.has(point));
  assert(broken === undefined, `a promise is broken without a fault: ${JSON.stringify(broken)}`);
  for (const id of site.pins.keys()) {
    assert(
      repository.inventory.retention?.pins.some(({ record }) => record.id === id),
      'a pin is gone without its release',
    );
  }
  for (const [host, { text }] of site.hostFiles) {
    const { key } = await findHostFiles(site.store, repository.inventory, { host, target: { kind: 'latest' } });
    // The texts end with their time. Later files may have arrived from a store that no longer promised them.
    assert(site.store.objects.get(key)!.body.toString() >= text, `the newest files of ${host} are gone`);
  }
  if (site.fulls().length === 0) return;

  const problems = judgeRepository(await readHealth(repository), { nowMs: Date.now() });
  const { findings } = await verifyRepository({ ...repository, depth: 'quick', scratchDir: world.scratchDir });
  const complaints = {
    status: problems.filter(({ id }) => LOSSES.has(id)),
    verify: findings.filter(({ kind }) => kind !== 'note'),
  };
  const visible = missing.find((point) => isVisible(site, point));
  for (const [who, said] of Object.entries(complaints)) {
    assert(said.length > 0 || visible === undefined, `${who} is silent about the loss of ${JSON.stringify(visible)}`);
    assert(said.length === 0 || site.mayComplain, `${who} raises a false alarm: ${JSON.stringify(said)}`);
  }
}

/**
 * Returns whether the loss of a point can be detected. Earlier timelines, and both ends of the current one, can vanish unnoticed until
 * garbage collection has recorded them.
 */
function isVisible({ recorded, pins, restorable }: Site, point: Point): boolean {
  const others = [...restorable].filter(({ timeline }) => timeline === point.timeline);
  const isBetween =
    others.length > 0 && others[0]!.revision < point.revision && point.revision < others.at(-1)!.revision;
  const isCurrent = point.timeline === [...restorable].at(-1)?.timeline;
  return (isBetween && isCurrent) || recorded.has(point) || [...pins.values()].includes(point);
}
