import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import { settleAnchor } from './settle-anchor.ts';

/** Settles a watch whose first rows arrive after twenty waits, where etcd gets three. */
async function settle({ awaitsMemory }: { awaitsMemory: boolean }) {
  const rows = Promise.withResolvers<'same'>();
  let waits = 0;
  const sleep = async (_: number, signal?: AbortSignal): Promise<void> => {
    await setImmediate();
    signal?.throwIfAborted();
    if (++waits === 20) rows.resolve('same');
  };
  const watch = {
    awaitsMemory,
    overlap: { anchor: 7, settled: rows.promise },
    closed: new Promise(() => undefined),
    member: { readAt: async () => 'ok' },
  } as unknown as CaptureWatch;
  const reasons = new Set<string>();
  const { decision } = await settleAnchor(watch, 'digest', {
    anchorWaitMs: 1,
    anchorWaitMsMax: 3,
    headRevision: 10,
    clock: { now: Date.now, sleep },
    onWaiting: (what) => void reasons.add(what),
    signal: new AbortController().signal,
  });
  return { decision, reasons: [...reasons] };
}

test('a watch that waits for memory does not time out, and reports why it waits', async () => {
  expect(await settle({ awaitsMemory: true })).toEqual({
    decision: 'continue',
    reasons: [expect.stringContaining('memory')],
  });
});

test('a watch to which etcd sends nothing times out', async () => {
  await expect(settle({ awaitsMemory: false })).rejects.toMatchObject({ code: 'ETCD_TIMEOUT' });
});
