import { EtcdOpsError, type HistoryEntry, type KeyValue } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { continuedTimeline } from './continued-timeline.ts';

const KEY = Buffer.from('config/limits');

function pair(value: string, modRevision: number): KeyValue {
  return { key: KEY, value: Buffer.from(value), modRevision, createRevision: 1, version: 2, lease: 0n };
}

/** The timeline of a cluster whose versions of one key these are, beside backups that end with a change of it. */
async function timelineOf(put: KeyValue | undefined, versions: readonly (KeyValue | number)[]): Promise<unknown> {
  const change: HistoryEntry = { revision: 60, key: KEY, put, storedBytes: 0, isTimeClose: true };
  const source = {
    timeline: async () => ({ asOf: '', ranges: [], fulls: [], gaps: [], forks: [], pins: [], newest }),
    changesAt: async function* () {
      yield change;
    },
  };
  const newest = { timeline: 2, revision: 60 };
  const revisionOf = (version: KeyValue | number): number =>
    typeof version === 'number' ? version : version.modRevision;
  return await continuedTimeline(source, {
    revision: async () => revisionOf(versions.at(-1)!),
    readAt: async (_key, revision) => {
      const found = versions.findLast((version) => revisionOf(version) <= revision);
      return typeof found === 'number' ? undefined : found;
    },
  });
}

test('a cluster continues the backups whose last change it has had', async () => {
  expect(await timelineOf(pair('250', 60), [pair('100', 40), pair('250', 60), pair('300', 61)])).toBe(2);
  // A number stands for a deletion.
  expect(await timelineOf(undefined, [pair('100', 40), 60])).toBe(2);
});

test('after a restore, the same revisions are those of another timeline', async () => {
  expect(await timelineOf(pair('250', 60), [pair('100', 40), pair('120', 60)])).toBeUndefined();
  expect(await timelineOf(pair('250', 60), [pair('100', 40), 70])).toBeUndefined();
  expect(await timelineOf(pair('250', 60), [pair('100', 40)])).toBeUndefined();
  expect(await timelineOf(undefined, [10, 70])).toBeUndefined();
});

test('a cluster that has compacted the last change counts as the same', async () => {
  const source = {
    timeline: async () => ({
      asOf: '',
      ranges: [],
      fulls: [],
      gaps: [],
      forks: [],
      pins: [],
      newest: { timeline: 2, revision: 60 },
    }),
    changesAt: async function* (): AsyncGenerator<HistoryEntry> {
      yield { revision: 60, key: KEY, put: pair('250', 60), storedBytes: 0, isTimeClose: true };
    },
  };
  const readAt = async (): Promise<never> => {
    throw new EtcdOpsError('ETCD_COMPACTED', { message: 'compacted' });
  };
  expect(await continuedTimeline(source, { revision: async () => 900, readAt })).toBe(2);
});

test('the last change of a backup is read once', async () => {
  let reads = 0;
  const newest = { timeline: 2, revision: 60 };
  const source = {
    timeline: async () => ({ asOf: '', ranges: [], fulls: [], gaps: [], forks: [], pins: [], newest }),
    changesAt: async function* (): AsyncGenerator<HistoryEntry> {
      if (++reads === 1) throw new Error('the store does not answer');
      yield { revision: newest.revision, key: KEY, put: pair('250', 60), storedBytes: 0, isTimeClose: true };
    },
  };
  const running = { revision: async () => 99, readAt: async () => pair('250', newest.revision) };
  await expect(continuedTimeline(source, running)).rejects.toThrow('the store does not answer');
  expect([await continuedTimeline(source, running), await continuedTimeline(source, running)]).toEqual([2, 2]);
  expect(reads).toBe(2);
  newest.revision = 61;
  await continuedTimeline(source, running);
  expect(reads).toBe(3);
});
