import { expect, test } from 'vitest';
import { laterAuthChange, usersOf } from './auth-state.ts';
import type { FullManifest } from './full-manifest.ts';
import { fullEntry, inventoryOf, minute, type SampleFull } from './testing/repository-samples.ts';
import type { WriterRecord } from './writers/writer-record.ts';

const iso = (minutes: number): string => new Date(minute(minutes)).toISOString();
const full = (minutes: number, manifest: Partial<FullManifest>): SampleFull => ({
  revision: 10,
  createdAtMs: minute(minutes),
  manifest: { authRevision: 3, authEnabled: false, createdAt: iso(minutes), ...manifest },
});
const warningsFor = (used: SampleFull, others: SampleFull[], writers: Partial<WriterRecord>[] = []) =>
  laterAuthChange(fullEntry(used), inventoryOf([used, ...others], []), writers as WriterRecord[]).map(
    ({ id, facts }) => [id, facts],
  );

test('a restore warns of the first later full with other users, and of no earlier one', () => {
  const used = full(10, {});
  expect(warningsFor(used, [full(5, { authRevision: 2 }), full(20, {})])).toEqual([]);
  expect(warningsFor(used, [full(30, { authRevision: 5 }), full(20, { authRevision: 4 })])).toEqual([
    ['usersChangedLater', { time: iso(20) }],
  ]);
});

test('authentication that was switched on later has its own warning, also where only the daemon saw it', () => {
  const seen = { timeline: 1, auth: { authEnabled: true, since: iso(30) } };
  const expected = [['authEnabledLater', { time: iso(30) }]];
  expect(warningsFor(full(10, {}), [full(20, { authRevision: 4 })], [seen])).toEqual(expected);
  expect(warningsFor(full(10, {}), [], [{ ...seen, timeline: 2 }])).toEqual([]);
  expect(warningsFor(full(10, { authEnabled: true }), [], [seen])).toEqual([]);
});

test('a compacted full has the users of its source, not those of its own time', () => {
  const compacted = full(50, { cause: 'compact', authSeenAt: iso(10) });
  expect(usersOf(fullEntry(compacted).manifest)).toEqual({ asOf: iso(10), authEnabled: false });
  expect(warningsFor(compacted, [full(20, { authRevision: 4 })])).toHaveLength(1);
  expect(usersOf(fullEntry(full(50, { cause: 'compact' })).manifest).asOf).toBeUndefined();
});
