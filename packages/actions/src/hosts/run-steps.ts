import type { StepName } from '@etcd-ops/health/recovery';

/** The work of a step. It runs either once, or on all hosts in parallel. */
export type StepWork<Host> = { once: () => Promise<unknown> } | { each: (host: Host) => Promise<unknown> };

export interface StepRun<Host> {
  hosts: readonly Host[];
  work: Readonly<Partial<Record<StepName, StepWork<Host>>>>;
  /** Saves the progress on one host. The record means that all steps before `step` are complete on all hosts. */
  record: (host: Host, step: StepName | 'done') => Promise<void>;
  onStep: (step: StepName) => void | Promise<void>;
}

/**
 * Runs the steps of a recovery on all hosts. A step begins only when the one before it has succeeded on every host, and every host
 * has recorded that.
 */
export async function runSteps<Host>(steps: readonly StepName[], run: StepRun<Host>): Promise<void> {
  for (const step of steps) {
    await onEach(run.hosts, (host) => run.record(host, step));
    await run.onStep(step);
    const work = run.work[step]!;
    await ('once' in work ? work.once() : onEach(run.hosts, work.each));
  }
  await onEach(run.hosts, (host) => run.record(host, 'done'));
}

/**
 * Runs `work` on all items in parallel. Unlike `Promise.all`, it rejects only after all calls have ended, so that no call is still running
 * when the locks are released.
 */
export async function onEach<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  return (await Promise.allSettled(items.map(async (item) => await work(item)))).map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}
