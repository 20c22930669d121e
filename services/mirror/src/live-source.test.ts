import { ByteSlice, EtcdOpsError, systemClock } from '@etcd-ops/core';
import type { EtcdKeys, WatchOptions } from '@etcd-ops/etcd-client';
import { type Checkpoint, KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { LiveSource } from './live-source.ts';

const mapping = new KeyMapping('', '');
const known: Checkpoint = {
  version: 1,
  source: { cluster: 'prod', clusterId: 'a', timeline: 1 },
  prefix: '',
  toPrefix: '',
  leases: 'keep',
  revision: 10,
  writer: 'w',
};

test.each([
  ['the same cluster, ahead', 0xan, 11, false, 1],
  ['the same cluster, restored to an earlier revision', 0xan, 9, false, 2],
  // On the known timeline, the copy refuses another cluster.
  ['another cluster with fewer revisions', 0xbn, 9, false, 1],
  ['another cluster with more revisions', 0xbn, 11, false, 1],
  ['another cluster that --replace allows', 0xbn, 11, true, 2],
])('%s', async (_, clusterId, revision, mayBeOther, timeline) => {
  const keys = { readTogether: () => Promise.resolve({ clusterId, revision, found: [] }) } as unknown as EtcdKeys;
  const source = new LiveSource(keys, { mapping, mayBeOther, clock: systemClock });
  expect(await source.newest(known)).toMatchObject({ clusterId: clusterId.toString(16), revision, timeline });
});

test('an event that the position has passed ends the feed, so that the whole range is compared', async () => {
  let nowMs = 0;
  const keys = {
    watch: ({ sink }: WatchOptions) => {
      const { promise: closed, resolve } = Promise.withResolvers();
      setImmediate(() => {
        for (; nowMs < 5_000; nowMs += 1_000) sink.progress(20);
        // Field 1 of a KeyValue.
        sink.row(15, true, ByteSlice.of(Buffer.from([0x0a, 1, 0x61])), 0n);
        resolve({ kind: 'aborted' });
      });
      return { closed, pause: () => {}, resume: () => {}, cancel: () => {} };
    },
  } as unknown as EtcdKeys;
  const clock = { now: () => nowMs, sleep: () => Promise.resolve(stop.abort()) };
  const stop = new AbortController();
  const passed: number[] = [];
  const end = await new LiveSource(keys, { mapping, mayBeOther: false, clock }).follow({
    from: { timeline: 1, clusterId: 'a', revision: 10 },
    signal: stop.signal,
    onTtl: () => {},
    onRevisions: (revisions) => void passed.push(...revisions.map(({ revision }) => revision)),
  });
  expect({ end, passed }).toEqual({ end: 'behind', passed: [20] });
});

test('a call follows a failed watch, because only a failed call changes to another endpoint', async () => {
  const started: number[] = [];
  const keys = {
    watch: ({ startRevision }: WatchOptions) => {
      started.push(startRevision);
      const error = new EtcdOpsError('ETCD_FAILED', { message: 'gone' });
      return { closed: Promise.resolve({ kind: 'error', error }) };
    },
    readTogether: () => Promise.reject(new EtcdOpsError('ETCD_FAILED', { message: 'gone' })),
  } as unknown as EtcdKeys;
  const clock = { now: () => 0, sleep: () => Promise.resolve() };
  const source = new LiveSource(keys, { mapping, mayBeOther: false, clock });
  const from = { timeline: 1, clusterId: 'a', revision: 10 };
  const options = { from, signal: new AbortController().signal, onRevisions: () => {}, onTtl: () => {} };
  await expect(source.follow(options)).rejects.toMatchObject({ code: 'ETCD_FAILED' });
  // The known revision itself: see LiveSource.
  expect(started).toEqual([10]);
});

test('etcd is asked for fragments only to get past a response that it refused to send', async () => {
  const stop = new AbortController();
  const asked: { startRevision: number; fragment: boolean | undefined; isSplitHere: boolean }[] = [];
  const keys = {
    watch: ({ startRevision, fragment, partBytes, sink }: WatchOptions) => {
      const count = asked.push({ startRevision, fragment, isSplitHere: partBytes !== undefined });
      const { promise: closed, resolve } = Promise.withResolvers();
      const cancel = () => resolve({ kind: 'aborted' });
      const message = 'trying to send message larger than max (2200000000 vs. 2147483647)';
      setImmediate(() => {
        if (count === 1) return resolve({ kind: 'error', error: new EtcdOpsError('LIMIT_EXCEEDED', { message }) });
        if (count === 3) {
          stop.abort();
          return cancel();
        }
        for (const isWhole of [false, true]) {
          sink.row(11, true, ByteSlice.of(Buffer.from([0x0a, 1, 0x61])), 0n);
          sink.batch(isWhole, 11);
        }
      });
      return { closed, pause: () => {}, resume: () => {}, cancel };
    },
    readTogether: () => Promise.resolve({ clusterId: 0xan, revision: 11 }),
  } as unknown as EtcdKeys;
  const clock = { now: () => 0, sleep: () => Promise.resolve() };
  const changes: number[] = [];
  await new LiveSource(keys, { mapping, mayBeOther: false, clock }).follow({
    from: { timeline: 1, clusterId: 'a', revision: 10 },
    signal: stop.signal,
    onTtl: () => {},
    onRevisions: (revisions) => void changes.push(...revisions.map((revision) => revision.changes.length)),
  });
  expect(asked).toEqual([
    { startRevision: 10, fragment: false, isSplitHere: true },
    { startRevision: 10, fragment: true, isSplitHere: true },
    { startRevision: 11, fragment: false, isSplitHere: true },
  ]);
  expect(changes).toEqual([2]);
});
