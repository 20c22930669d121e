import { utimesSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { renewStandby } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { storedSite } from '../testing/stored-site.ts';
import { WriterPoll } from './writer-poll.ts';
import { Handover, type Lack } from './handover.ts';

// Each word in the third column is one poll, and names what this host is missing. A plus means that the standby renewed its record first.
test.for<[string, { canCapture?: boolean; isInReserve?: boolean; host?: string; ageS?: number }, string, string]>([
  ['no lack', { canCapture: true }, 'none none+ none', 'stays stays stays'],
  ['a full disk', { canCapture: true }, 'none disk disk', 'stays stays yields'],
  ['a disk that was full for a moment', { canCapture: true }, 'disk none disk', 'stays stays stays'],
  ['two full disks', { canCapture: false }, 'disk disk+', 'stays stays'],
  ['a capture that waits in the reserve', { canCapture: true }, 'etcd reserve reserve', 'stays stays yields'],
  [
    'a standby in its reserve, too',
    { canCapture: true, isInReserve: true },
    'reserve reserve disk disk',
    'stays stays stays yields',
  ],
  ['a standby of 0.8', {}, 'disk disk+', 'stays stays'],
  ['a silent standby', { canCapture: true, ageS: 240 }, 'disk disk', 'stays stays'],
  ['its own record', { canCapture: true, host: hostname() }, 'disk disk', 'stays stays'],
  ['an etcd that only the standby reaches', { canCapture: true }, 'etcd etcd etcd+', 'stays stays yields'],
  ['an etcd that has returned', { canCapture: true }, 'etcd none+', 'stays stays'],
])('the active daemon with %s', async ([, { ageS = 0, ...record }, polls, expected], { signal }) => {
  await using site = await storedSite();
  const [{ store }, cluster, clock] = [site.repository, site.spec, new ManualClock(Date.now())];
  const renew = async (): Promise<void> => {
    const facts = { host: 'cp2', member: '2', ttlMs: 600_000, ...record };
    await renewStandby(store, 'test', { version: 1, kind: 'standby', ...facts }, signal);
    const atS = clock.now() / 1_000 - ageS;
    for (const { key } of await Array.fromAsync(store.list('test/writer/'))) {
      utimesSync(join(cluster.store.bucket, key), atS, atS);
    }
  };
  let lack: Lack | undefined;
  const writers = new WriterPoll('test', async () => store, clock);
  const handover = new Handover({ cluster, stateDir: '', writers, signal }, async () => lack);
  await renew();
  const outcomes: string[] = [];
  for (const poll of polls.split(' ')) {
    clock.skip(10_000);
    if (poll.endsWith('+')) await renew();
    lack = /disk|reserve|etcd/.exec(poll)?.[0] as Lack | undefined;
    const successor = await handover.findSuccessor({ isWatching: false });
    expect([undefined, { host: 'cp2', lack }]).toContainEqual(successor);
    outcomes.push(successor === undefined ? 'stays' : 'yields');
  }
  expect(outcomes.join(' ')).toBe(expected);
  if (!outcomes.includes('yields')) return;
  expect(await handover.findBetterStandby({ hasYielded: true }), 'it does not take the role back').toBe('cp2');
  expect(await handover.findBetterStandby({ hasYielded: false })).toBe(lack === 'reserve' ? undefined : 'cp2');
});
