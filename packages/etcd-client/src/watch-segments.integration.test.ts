import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { BoltFile, rowsAbove } from '@etcd-ops/core';
import { etcdVersions, eventually, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { EtcdMember, type SegmentLimits } from './index.ts';
import { HARD_LOAD_FLAGS, hardLoad, WatchRows } from './testing/index.ts';
import { writeRevisionToCut } from './testing/revision-to-cut.ts';

const LIMITS: SegmentLimits = { segmentRevisions: 1_000, segmentsMax: 32, bytesMax: 2 ** 24, tailRevisions: 100 };

/** Returns the rows of the store as a snapshot contains them. */
async function rowsOfFile(member: EtcdMember): Promise<Map<string, Buffer>> {
  await using dir = tempDir();
  await pipeline(member.snapshot(), createWriteStream(dir.file('db')));
  using file = BoltFile.open(dir.file('db'));
  const rows = new Map<string, Buffer>();
  for (const block of rowsAbove(file, 0)) {
    for (let row = 0; row < block.rowCount; row++) {
      rows.set(block.key(row).toString('hex'), Buffer.from(block.value(row)));
    }
  }
  return rows;
}

function expectSameRows(watched: WatchRows, rows: ReadonlyMap<string, Buffer>): void {
  expect(watched.holes).toEqual([]);
  expect([...watched.rows.keys()].toSorted()).toEqual([...rows.keys()].toSorted());
  expect([...rows].filter(([key, value]) => !watched.rows.get(key)!.equals(value)).map(([key]) => key)).toEqual([]);
}

const BACKLOG = {
  operations: 500,
  valueBytesMax: 300_000,
  seed: 21,
  without: ['compact', 'leaseExpire', 'leaseAttach'] as const,
};

/** Reads the whole store in segments of this shape, and compares it with the database file. */
async function watchAll(
  member: EtcdMember,
  { partBytes, pausing = false, ...limits }: Partial<SegmentLimits> & { partBytes?: number; pausing?: boolean },
): Promise<WatchRows> {
  const { revision } = await member.linearizableRead();
  const watched = new WatchRows();
  const segments = { ...LIMITS, ...limits };
  const options = { startRevision: 1, headRevision: revision, partBytes, segments, sink: watched };
  const watch = member.watchSegments(options);
  const timer = pausing ? setInterval(() => (watch.pause(), setTimeout(() => watch.resume(), 5)), 10) : undefined;
  watched.onBatch = () => watched.lastComplete >= revision && watch.cancel();
  expect(await watch.closed).toEqual({ kind: 'aborted' });
  clearInterval(timer);
  expectSameRows(watched, await rowsOfFile(member));
  expect(watched.createdAt).toHaveLength(1);
  return watched;
}

describe.each(etcdVersions())('a segmented watch on etcd %s', (version) => {
  test('delivers the rows of the file, in order, whatever the limits', async () => {
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    using member = new EtcdMember(etcd.endpoint, { endpoints: [] });
    await hardLoad({ endpoints: etcd.endpoints, ...BACKLOG, txnOpsMax: 2_000 });
    await watchAll(member, {});
    await watchAll(member, { segmentRevisions: 7, segmentsMax: 4 });
    // Nothing fits into memory: each time, all segments but the first are dropped.
    await watchAll(member, { segmentRevisions: 50, segmentsMax: 16, bytesMax: 1 });
    await watchAll(member, { segmentRevisions: 110, segmentsMax: 16, pausing: true });
    await watchAll(member, { segmentRevisions: 10, tailRevisions: 0 });
  });

  test('delivers the same rows when it splits the responses', async () => {
    await using etcd = await startEtcd({ version });
    using member = new EtcdMember(etcd.endpoint, { endpoints: [] });
    await hardLoad({ endpoints: etcd.endpoints, ...BACKLOG, txnOpsMax: 20 });
    await writeRevisionToCut(etcd.endpoints);
    const watched = await watchAll(member, { segmentRevisions: 80, segmentsMax: 100, partBytes: 50_000 });
    expect(watched.incompleteBatches).toBeGreaterThan(0);
    await watchAll(member, { segmentRevisions: 110, segmentsMax: 16, pausing: true, partBytes: 50_000, bytesMax: 1 });
  });

  test('continues live after its last segment, under load', async () => {
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    using member = new EtcdMember(etcd.endpoint, { endpoints: [] });
    const load = { endpoints: etcd.endpoints, operations: 300, valueBytesMax: 10_000, txnOpsMax: 100 };
    await hardLoad({ ...load, seed: 31, without: ['compact', 'leaseExpire', 'leaseAttach'] });
    const { revision } = await member.linearizableRead();
    const watched = new WatchRows();
    const segments = { ...LIMITS, segmentRevisions: 20, tailRevisions: 20 };
    const watch = member.watchSegments({ startRevision: 1, headRevision: revision, segments, sink: watched });
    await hardLoad({ ...load, seed: 32, without: ['compact', 'leaseExpire', 'leaseAttach'] });
    const head = await member.linearizableRead();
    await eventually(() => watched.lastComplete >= head.revision);
    expectSameRows(watched, await rowsOfFile(member));
    watch.cancel();
  });

  test('reports a compaction above its start, and what it delivered before is complete', async () => {
    await using etcd = await startEtcd({ version });
    using member = new EtcdMember(etcd.endpoint, { endpoints: [] });
    await hardLoad({ endpoints: etcd.endpoints, operations: 200, valueBytesMax: 1_000, without: ['compact'] });
    const { revision } = await member.linearizableRead();
    const watched = new WatchRows();
    const segments = { ...LIMITS, segmentRevisions: 10, segmentsMax: 2, tailRevisions: 1 };
    const watch = member.watchSegments({
      startRevision: 1,
      headRevision: revision,
      segments,
      sink: watched,
    });
    // Paused in the callback: with polling, the watch might have finished before.
    watched.onBatch = () => watch.pause();
    await eventually(() => watched.lastComplete > 0);
    watched.onBatch = () => {};
    const reached = watched.lastComplete;
    expect(reached).toBeLessThan(revision - 40);
    await member.compact(revision - 1);
    watch.resume();
    expect(await watch.closed).toEqual({ kind: 'canceled', compactRevision: revision - 1, reason: '' });
    expect(watched.holes).toEqual([]);
    expect(watched.lastComplete).toBeLessThan(revision - 1);
  });
});
