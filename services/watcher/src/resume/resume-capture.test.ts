import { ByteSlice } from '@etcd-ops/core';
import type { WatchOptions } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { watcherSettings } from '../settings.ts';
import { MemoryBudget } from '../capture/memory-budget.ts';
import { resumeCapture } from './resume-capture.ts';

const HEAD = 1_002;
const LIMITS = {
  plainRevisionsMax: 5_000,
  plainBytesMax: 100_000,
  segmentRevisions: 100,
  segmentsBytesMax: 1_000_000,
  revisionBytesGuess: 10,
};

interface Scene {
  /** The size of the revisions at each of the samples, the newest first. */
  sampled: number[];
  /** The size of those that were captured before. */
  known?: number;
  dbInUseBytes?: number | undefined;
  isCompacted?: true;
}

test.for<[Scene, string]>([
  [{ sampled: [10, 10, 10] }, 'plain'],
  [{ sampled: [2_000], known: 10 }, 'snapshot'],
  [{ sampled: [10, 2_000] }, 'snapshot'],
  [{ sampled: [500, 10, 10] }, 'segments'],
  [{ sampled: [10, 10, 10], known: 500 }, 'segments'],
  [{ sampled: [], known: 2_000 }, 'snapshot'],
  [{ sampled: [], dbInUseBytes: 100_000 }, 'plain'],
  [{ sampled: [2_000], dbInUseBytes: undefined }, 'snapshot'],
  [{ sampled: [2_000], isCompacted: true }, 'plain'],
])('a backlog with %j gets no further sample, and the way %s', async ([scene, expected], { signal }) => {
  let samples = 0;
  const member = {
    linearizableRead: async () => ({ clusterId: 1n, revision: HEAD }),
    status: async () => ({ dbInUseBytes: 1e9, ...scene }),
    readAt: async () => scene.isCompacted && 'compacted',
    watch({ startRevision, sink }: WatchOptions) {
      const row = ByteSlice.of(Buffer.alloc(scene.sampled[samples++] ?? 0));
      for (let main = startRevision; main <= HEAD; main++) sink.row(main, false, row, 0n);
      return { closed: Promise.resolve() };
    },
  };
  // The way is counted before it is taken, so the test ends there.
  const add = ({ way }: { way: string }): never => {
    throw new Error(`${way} after ${samples}`);
  };
  const tools = {
    member,
    signal,
    settings: { ...watcherSettings.parse({}), ...LIMITS },
    memory: { revisionBytes: scene.known, compareRaftIndex: () => 'unknown', rememberRaftIndex: () => undefined },
    budget: new MemoryBudget({ limitBytes: undefined, clusterCount: () => 1 }),
    takeHead: () => undefined,
    telemetry: { metrics: { catchUps: { add } } },
  };
  const resuming = resumeCapture({ timeline: 1, newestTimeline: 1, revision: 1 } as never, tools as never);
  await expect(resuming).rejects.toThrow(`${expected} after ${scene.sampled.length}`);
});
