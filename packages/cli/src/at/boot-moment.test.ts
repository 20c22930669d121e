import { afterAll, beforeAll, expect, test } from 'vitest';
import { forkedBackups, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { planOpenMoment } from './boot-moment.ts';
import { typeAt } from './testing/type-at.ts';

const { signal } = new AbortController();
let backups: ForkedBackups;

beforeAll(async () => void (backups = await forkedBackups()));
afterAll(() => backups[Symbol.asyncDispose]());

async function planned(flags: string[], open: { revision: number; timeline: number }, file?: string) {
  const { options } = await typeAt('--bucket', backups.scratch.file('backups'), '--cluster-name', 'test', ...flags);
  await using restore = await planOpenMoment(options, open, file === undefined ? undefined : async () => file, signal);
  const { revision, timeline } = restore.plan;
  return { revision, timeline, skipHashCheck: restore.wanted.skipHashCheck };
}

// Both timelines have the revision 24.
test.for([
  [[], 1],
  [[], 2],
  [['--time', '2026-01-02T00:00:00Z'], 1],
  [['--before-delete', 'k0'], 1],
] as const)('with %j, etcdctl gets the open revision of timeline %i', async ([flags, timeline]) => {
  const open = { revision: 24, timeline };
  expect(await planned([...flags], open)).toEqual({ ...open, skipHashCheck: false });
});

test('etcdctl gets no older state in place of the open one', async () => {
  await expect(planned(['--allow-older'], { revision: 30, timeline: 2 })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
  });
});

test('etcdctl gets the open file, and not the backups that the flags name', async () => {
  const file = backups.scratch.file('full-1-2');
  expect(await planned([], { revision: 2, timeline: 2 }, file)).toMatchObject({ revision: 2, skipHashCheck: true });
});
