import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { fakeDisk } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { dropSavesEtcd, StreamGuard } from './stream-guard.ts';

const MIB = 2 ** 20;

/** Returns a function that checks whether a frame is admitted to a disk with a reserve of 1,000 MiB. */
function guardOf({ waitingMib = 8, messages = 2, clusters = 1, containsEtcd = 'unknown' as 'no' | 'unknown' }) {
  const info = async () => ({ state: { messages, bytes: waitingMib * MIB }, config: {} });
  const bus = { jsm: async () => ({ streams: { info } }) };
  const guard = new StreamGuard(
    { bus, stateDir: '/dev/null/state', clusters: { size: clusters } } as never,
    undefined,
    () => containsEtcd,
  );
  return async (freeMib: number | 'gone', frameMib: number, cluster = 'prod'): Promise<boolean> => {
    using _disk = freeMib === 'gone' ? undefined : fakeDisk(() => freeMib * MIB);
    const failure: unknown = await orError(() => guard.requireSpace(cluster, frameMib * MIB));
    if (failure instanceof Error && !isEtcdOpsError(failure, 'DISK_FAILED')) throw failure;
    return failure === undefined;
  };
}

test.for([
  [1_002, {}, true],
  [1_001, {}, false],
  [900, { waitingMib: 7.9 }, true],
  [900, { waitingMib: 3.9, clusters: 2 }, true],
  [900, { waitingMib: 4, clusters: 2 }, false],
  [900, { waitingMib: 50, messages: 1 }, true],
  [450, { waitingMib: 1 }, true],
  [72, { waitingMib: 1 }, true],
  [71, { waitingMib: 1 }, false],
  [71, { waitingMib: 0, messages: 1 }, false],
  // etcd has just allocated a WAL file, and is about to remove an old one.
  [10, { waitingMib: 1 }, false],
  [3, { waitingMib: 1, containsEtcd: 'no' }, true],
  [2.5, { waitingMib: 1, containsEtcd: 'no' }, false],
  [66, { containsEtcd: 'no' }, true],
  [65, { containsEtcd: 'no' }, false],
  ['gone', {}, true],
] as const)(
  'with %s MiB free and the stream %j, a frame of 2 MiB is admitted: %s',
  async ([freeMib, stream, expected]) => {
    expect(await guardOf(stream)(freeMib, 2)).toBe(expected);
  },
);

test('a frame that would take the last free space of etcd is refused, also at the end of a short stream', async () => {
  expect(await guardOf({ waitingMib: 1 })(600, 590)).toBe(false);
  expect(await guardOf({ waitingMib: 1 })(600, 530)).toBe(true);
});

test('a paused capture resumes with space for its frame and 16 MiB, and pauses no other', async () => {
  const admits = guardOf({});
  expect([await admits(1_001, 2), await admits(1_001, 1, 'other')]).toEqual([false, true]);
  expect([await admits(1_017, 0), await admits(1_017, 0), await admits(1_018, 0)]).toEqual([false, false, true]);
  expect(await admits(1_001, 1)).toBe(true);
});

// A WAL file has 61.04 MiB.
test.for([
  [450, 12, false],
  [74, 12, false],
  [73, 12, true],
  [50, 12, true],
  [49, 12, false],
  [94, 500, false],
  [93, 500, true],
  [0, 500, true],
] as const)('with %i MiB free, a drop of %i MiB saves etcd: %s', ([freeMib, waitingMib, expected]) => {
  expect(dropSavesEtcd(freeMib * MIB, waitingMib * MIB)).toBe(expected);
});

test.for(['the disk', 'NATS'])('a failure of %s is logged once a minute, and the guard goes on', async (failing) => {
  const error = new EtcdOpsError('DISK_FAILED', { message: failing });
  const stop = new AbortController();
  let nowMs = 0;
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
    if (nowMs > 90_000) stop.abort();
  };
  const warnings: unknown[] = [];
  const context = {
    clock: { now: () => nowMs, sleep },
    logger: { warn: (_event: string, facts: unknown) => warnings.push(facts) },
    bus: { jsm: () => Promise.reject(error) },
    clusters: { all: () => [{ name: 'prod' }] },
  };
  const readFreeSpace = () => (failing === 'NATS' ? Promise.resolve({ freeBytes: 0 }) : Promise.reject(error));
  await new StreamGuard(context as never, readFreeSpace as never, () => 'unknown').run(stop.signal);
  expect(warnings).toEqual([{ error }, { error }]);
});
