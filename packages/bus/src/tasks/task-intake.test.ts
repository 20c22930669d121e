import { expect, onTestFinished, test, vi } from 'vitest';
import { TaskIntake } from './task-intake.ts';

test('a worker pulls past a slow task, but not while it is denied the processor', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let availableMs = 0;
  const intake = new TaskIntake({ tasks: 1, patienceMs: 250 }, () => availableMs);
  const pull = vi.fn<() => void>();
  intake.add(new Promise(() => {}));
  void intake.whenOpen().then(pull);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(pull).not.toHaveBeenCalled();
  availableMs = 250;
  await vi.advanceTimersByTimeAsync(250);
  expect(pull).toHaveBeenCalled();
});
