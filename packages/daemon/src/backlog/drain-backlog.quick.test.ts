import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { fleetId } from '@etcd-ops/bus';
import { restorableRanges, systemClock } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { storedSite } from '@etcd-ops/writer/testing';
import { WriterPoll } from '@etcd-ops/writer';
import { openPrivateBus } from '../run/private-store.ts';
import { readSetAsideProblems } from '../run/set-aside.ts';
import { drainBacklog, mayAdd } from './drain-backlog.ts';
import { captureBacklog, rowsOf } from '../roles/testing/backlog.ts';

const logger = createLogger({ level: 'silent', name: 'test' });

/** The revisions 3 to 5 wait, and etcd is lost. The backups of both timelines end at 2. */
interface Scene {
  timeline?: number;
  /** It is 0 for a host that was lost before its first delta. */
  uploaded?: number;
  wroteLast?: boolean;
  host?: string;
  /** A delta of another host. */
  stored?: Parameters<typeof rowsOf>;
  isOtherActive?: boolean;
  isReverted?: boolean;
}

test.for<[string, string, Scene]>([
  ['the last writer', 'drained 5', { wroteLast: true }],
  ['a reverted host', 'fails, set aside 2', { wroteLast: true, isReverted: true }],
  ['a successor that stored a part', 'drained 5', { stored: [3, 4] }],
  ['a successor that stored all', 'drained 5', { stored: [3, 5] }],
  ['a successor that stored more', 'drained 9', { stored: [3, 9] }],
  ['a successor with other rows at all revisions', 'set aside 9', { stored: [3, 9, 'other'] }],
  ['other rows, and no recorded position', 'set aside 9', { stored: [3, 9, 'other'], uploaded: 0 }],
  ['a part, and no recorded position', 'drained 5', { stored: [3, 4], uploaded: 0 }],
  ['other rows up to the same revision', 'set aside 5', { stored: [3, 5, 'other'] }],
  ['a successor with other rows', 'set aside 3', { stored: [3, 3, 'other'] }],
  ['rows that cannot be compared', 'kept 2', { stored: [5, 6] }],
  ['other rows behind a gap', 'set aside 2', { stored: [5, 5, 'other'] }],
  ['a delta that follows it', 'drained 9', { stored: [6, 9] }],
  ['a lost delta before it', 'kept 2', { uploaded: 3 }],
  ['a successor at work', 'kept 2', { isOtherActive: true }],
  ['a successor on the next timeline', 'drained 5', { timeline: 1, isOtherActive: true }],
  ['the state of another host', 'kept 2', { host: 'original' }],
  ['a lost timeline', 'kept undefined', { timeline: 3 }],
])('the backlog with %s: %s', skipFor(missingServers()), async ([, expected, scene], { signal }) => {
  const { timeline = 2, uploaded = 2, wroteLast = false, host = hostname(), stored } = scene;
  await using site = await storedSite();
  const { repository, spec: cluster, files } = site;
  const stateDir = dirname(files.fencePath);
  {
    await using own = await openPrivateBus({ stateDir, logger });
    await captureBacklog(own.bus, cluster, { timeline, uploaded });
    const writer = await fleetId(own.bus);
    await repository.addWriter({ writer, host, endpoints: [], state: 'ended', renewal: { count: 2, nonce: 'n' } });
    await files.saveState({ writer, count: scene.isReverted === true ? 1 : 2 });
  }
  if (stored !== undefined) await repository.addDelta(rowsOf(...stored), { timeline });
  if (scene.isOtherActive === true) await repository.addWriter({ host: 'successor', endpoints: [], silentMs: 0 });
  const writers = new WriterPoll('test', async () => repository.store, systemClock);
  const options = { cluster, stateDir, writers, logger, wroteLast, signal };
  const isDrained = await drainBacklog(options).catch((error: unknown) => error);
  // Changes that must not be stored are gone by the next attempt, even of a host that then counts as the last writer.
  if (isDrained !== false) expect(await drainBacklog({ ...options, wroteLast: true })).toBe(true);
  const end = restorableRanges(await repository.inventory()).find((range) => range.timeline === timeline)?.to;
  const isSetAside = (await readSetAsideProblems(stateDir)).length > 0;
  const fate = isSetAside ? 'set aside' : isDrained === false ? 'kept' : 'drained';
  expect(`${isDrained instanceof Error ? 'fails, ' : ''}${fate} ${end}`).toBe(expected);
});

test.for([
  ['fills', 'same', true],
  ['fills', 'other', false],
  ['fills', 'unknown', false],
  ['extends', 'same', false],
] as const)('a backlog that %s, beside an etcd with %s rows, is stored: %s', ([verdict, etcd, expected]) => {
  expect(mayAdd(verdict, { isSameHost: true, isOtherActive: false, etcd })).toBe(expected);
});
