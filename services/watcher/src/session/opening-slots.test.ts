import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { OpeningSlots } from './opening-slots.ts';

useRealTimeouts();

const never = new AbortController().signal;

function fixture(slots: number) {
  const opening = new OpeningSlots({ slots, lentMsMax: 1_000 });
  const inside: string[] = [];
  const come = async (name: string, signal = never): Promise<Disposable> => {
    const slot = await opening.take(signal);
    inside.push(name);
    return slot;
  };
  return { come, inside };
}

test('admits a limited number, and the others first come first served', async () => {
  const { come, inside } = fixture(2);
  const [first, second] = [await come('a'), await come('b')];
  const waiting = [come('c'), come('d')];
  expect(inside).toEqual(['a', 'b']);
  second[Symbol.dispose]();
  // Released only once, even when it is disposed again.
  second[Symbol.dispose]();
  await waiting[0];
  expect(inside).toEqual(['a', 'b', 'c']);
  first[Symbol.dispose]();
  await waiting[1];
  expect(inside).toEqual(['a', 'b', 'c', 'd']);
});

test('a caller that is aborted while waiting continues without a slot, and takes none', async () => {
  const { come, inside } = fixture(1);
  const first = await come('a');
  const stop = new AbortController();
  const stopped = come('b', stop.signal);
  const third = come('c');
  stop.abort();
  (await stopped)[Symbol.dispose]();
  expect(inside).toEqual(['a', 'b']);
  first[Symbol.dispose]();
  (await third)[Symbol.dispose]();
  expect(inside).toEqual(['a', 'b', 'c']);
  (await come('d'))[Symbol.dispose]();
});

test('takes slots back from captures that do not finish', async () => {
  vi.useFakeTimers();
  try {
    const { come, inside } = fixture(1);
    const slow = await come('slow');
    const next = come('next');
    await vi.advanceTimersByTimeAsync(999);
    expect(inside).toEqual(['slow']);
    await vi.advanceTimersByTimeAsync(2);
    await next;
    // Its slot has expired already, so there is none to release.
    slow[Symbol.dispose]();
    void come('third');
    await vi.advanceTimersByTimeAsync(998);
    expect(inside).toEqual(['slow', 'next']);
  } finally {
    vi.useRealTimers();
  }
});
