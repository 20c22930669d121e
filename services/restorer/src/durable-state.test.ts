import type { LastDone, Position } from '@etcd-ops/bus';
import { deltaKey, fullKey } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { durableState } from './durable-state.ts';

const at = (minute: number): string => new Date(Date.UTC(2026, 11, 20, 3, minute)).toISOString();
const position = (revision: number, minute: number, timeline = 1): Position => ({
  version: 1,
  timeline,
  revision,
  digest: null,
  sequence: 7,
  updatedAt: at(minute),
});
/** Returns the record of a full snapshot that began in this minute, and took five minutes. */
const full = (revision: number, minute: number, timeline = 1): LastDone => {
  const facts = { cluster: 'prod', timeline, revision, createdAtMs: Date.parse(at(minute)), codec: 'zstd' } as const;
  const summary = { key: fullKey(facts), timeline, revision };
  return { version: 1, taskId: 't', finishedAt: at(minute + 5), ok: true, summary };
};

test.for<[string, Position | undefined, LastDone | undefined, object | undefined]>([
  ['nothing is stored', undefined, undefined, undefined],
  ['only fulls are taken', undefined, full(500, 10), { timeline: 1, revision: 500, at: at(10) }],
  ['deltas follow the full', position(520, 20), full(500, 10), { timeline: 1, revision: 520, at: at(20) }],
  ['deltas were turned off', position(520, 20), full(600, 40), { timeline: 1, revision: 600, at: at(40) }],
  ['the same, and nothing changed', position(520, 20), full(520, 40), { timeline: 1, revision: 520, at: at(40) }],
  ['a delta and then a full ended', position(520, 20), full(520, 18), { timeline: 1, revision: 520, at: at(20) }],
  ['a new timeline began', position(9, 20, 2), full(500, 10), { timeline: 2, revision: 9, at: at(20) }],
  ['a full began a timeline', position(520, 20), full(9, 40, 2), { timeline: 2, revision: 9, at: at(40) }],
  ['the last full failed', position(520, 20), { ...full(600, 40), ok: false }, { revision: 520, at: at(20) }],
])('%s', ([, recorded, done, expected]) => {
  const state = durableState(recorded, done);
  if (expected === undefined) expect(state).toBeUndefined();
  else expect(state).toMatchObject(expected);
});

test('a delta counts from its capture, unless that time is unknown or in the future', () => {
  const stored = { version: 1, timeline: 1, revision: 9, digest: null, sequence: 1 } as const;
  const times = [2_000, 0, 9_000].map((lastObservedMs) => {
    const key = deltaKey({ cluster: 'prod', timeline: 1, first: 9, last: 9, lastObservedMs });
    return Date.parse(
      durableState({ ...stored, deltaKey: key, updatedAt: new Date(5_000).toISOString() }, undefined)!.at,
    );
  });
  expect(times).toEqual([2_000, 5_000, 5_000]);
});
