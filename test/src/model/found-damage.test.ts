import { encodeWriter, verifyRepository, writerKey } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { openRepository, readHealth } from './check-site.ts';
import { restores, type Repository } from './restored-rows.ts';
import { take, type Step } from './steps.ts';
import { World } from './world.ts';
import { CLUSTER } from './writer.ts';

const FLIP: Step = ['damage', 'flip', 0];

const FINDERS = {
  verify: (from: Repository) => verifyRepository({ ...from, depth: 'read', scratchDir: from.world.scratchDir }),
  restore: (from: Repository) => restores(from, from.world.points.at(-1)!, true),
  copy: ({ world }: Repository) => take(world, ['copy', 'all']),
};

/** Lets a finder read the repository twice, and returns what the daemon then knows. */
async function afterReading(find: (from: Repository) => Promise<unknown>, state: 'writes' | 'ended', ...steps: Step[]) {
  using world = new World();
  await world.start();
  await world.capture(3);
  for (const step of steps) await take(world, step);
  const { main } = world.sites;
  const [own, at] = [{ cluster: CLUSTER, writer: 'a'.repeat(16) }, new Date().toISOString()];
  const facts = { host: 'cp1', endpoints: [], clusterId: '1', timeline: 1, since: at, seenAt: at, ttlMs: 600_000 };
  await main.store.put(writerKey(own), encodeWriter({ version: 1, kind: 'writer', ...own, ...facts, state }));
  await find(await openRepository(world, main));
  world.wait(1_000);
  await find(await openRepository(world, main));
  const { chain } = await readHealth(await openRepository(world, main));
  return { isSound: chain?.isSound, records: main.store.keys(/\/proof\//).length };
}

test.for(Object.entries(FINDERS))('the daemon learns once of damage that %s finds', async ([, find]) => {
  expect(await afterReading(find, 'writes', FLIP)).toEqual({ isSound: false, records: 1 });
});

test('damage in an older chain is recorded once, and needs no new full snapshot', async () => {
  expect(await afterReading(FINDERS.verify, 'writes', FLIP, ['full'])).toEqual({ isSound: true, records: 1 });
});

test('nothing is recorded of sound backups, or without a running writer', async () => {
  expect((await afterReading(FINDERS.verify, 'writes')).records).toBe(0);
  expect((await afterReading(FINDERS.verify, 'ended', FLIP)).records).toBe(0);
});
