import { expect, test, vi } from 'vitest';
import { ClusterLabels } from './cluster-labels.ts';
import type { FleetLines } from './fleet-lines.ts';

test('reads labels again while they are used, seldom otherwise, and keeps them while no restorer answers', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval'] });
  let env = 'lab';
  const read = vi.fn<FleetLines['read']>(async () => ({
    atMs: 0,
    clusters: [{ cluster: 'a', labels: { env } }] as never,
  }));
  try {
    using labels = await ClusterLabels.open({ read });
    expect([labels.of('a'), labels.of('b')]).toEqual([{ env: 'lab' }, undefined]);
    vi.advanceTimersByTime(50_000);
    expect(read).toHaveBeenCalledTimes(1);
    env = 'prod';
    labels.of('a');
    await vi.waitFor(() => expect(labels.of('a')).toEqual({ env: 'prod' }), 60_000);
    read.mockRejectedValue(new Error('no restorer'));
    vi.advanceTimersByTime(60_000);
    expect(read).toHaveBeenCalledTimes(3);
    expect(labels.of('a')).toEqual({ env: 'prod' });
  } finally {
    vi.useRealTimers();
  }
});
