import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Semaphore } from './semaphore.ts';

test('a slot that is disposed of twice admits only the first waiter', async () => {
  const slots = new Semaphore(1);
  const first = await slots.take();
  const admitted: string[] = [];
  for (const name of ['second', 'third']) void slots.take().then(() => admitted.push(name));
  first[Symbol.dispose]();
  first[Symbol.dispose]();
  await setImmediate();
  expect(admitted).toEqual(['second']);
});

test('neither failed work nor a cancelled waiter keeps a slot', async () => {
  const slots = new Semaphore(1);
  const cancel = new AbortController();
  const failing = slots.run(() => Promise.reject(new Error('failed')));
  const cancelled = slots.take(cancel.signal);
  cancel.abort();
  await Promise.all([
    expect(failing).rejects.toThrow('failed'),
    expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' }),
  ]);
  expect(await slots.run(async () => 'ran')).toBe('ran');
});
