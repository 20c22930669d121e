import { currentPace, paced } from '@etcd-ops/core';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { SnapshotLimits } from './snapshot-limits.ts';

useRealTimeouts();

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const SIZE = { timeoutMs: 100_000, dbBytes: 10 };

async function* bytes(): AsyncGenerator<Buffer> {
  for (let sent = 0; sent < SIZE.dbBytes; sent++) yield Buffer.alloc(1);
}

test('a slow spool keeps its snapshot, and one that stands still loses it', async () => {
  using limits = new SnapshotLimits('prod', SIZE);
  const blocks = limits.watch(bytes());
  for (let block = 0; block < 3; block++) {
    await blocks.next();
    await vi.advanceTimersByTimeAsync(19_000);
  }
  expect(limits.signal.aborted).toBe(false);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(limits.signal.reason).toMatchObject({ code: 'SNAPSHOT_INCOMPLETE', retriable: true });
});

test('a snapshot hurries while it is behind, and its rests do not count towards its timeout', async () => {
  await paced(async () => {
    const pace = currentPace()!;
    using limits = new SnapshotLimits('prod', SIZE);
    await vi.advanceTimersByTimeAsync(6_000);
    expect(pace.isHurried()).toBe(true);
    for await (const _ of limits.watch(bytes())) continue;
    expect(pace.isHurried()).toBe(false);
    vi.spyOn(pace, 'restedMs', 'get').mockReturnValue(10_000);
    await vi.advanceTimersByTimeAsync(103_000);
    expect(limits.signal.aborted).toBe(false);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(limits.signal.reason).toMatchObject({ code: 'ETCD_TIMEOUT' });
  });
});
