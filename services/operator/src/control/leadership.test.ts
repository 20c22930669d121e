import { ManualClock } from '@etcd-ops/core/testing';
import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { expect, test } from 'vitest';
import { Leadership } from './leadership.ts';
import type { LoopTools } from './loop-tools.ts';

const DAY_MS = 86_400_000;

test.for([
  { event: 'a suspension and a failed renewal', stepMs: DAY_MS, fails: true, leads: false },
  { event: 'a failed renewal', stepMs: 0, fails: true, leads: true },
  { event: 'a clock that was set forward', stepMs: DAY_MS, fails: false, leads: true },
  { event: 'a clock that was set back, and a failed renewal', stepMs: -DAY_MS, fails: true, leads: true },
])('after $event, the replica still leads: $leads', async ({ stepMs, fails, leads }) => {
  const clock = new ManualClock();
  const stop = new AbortController();
  let term: AbortSignal | undefined;
  const create = async (): Promise<void> => {
    if (fails && term !== undefined) throw new KubernetesError(503, 'unavailable');
  };
  const tools = { api: { get: async () => undefined, create }, logger: { info() {}, warn() {} }, clock };
  const lead = (signal: AbortSignal) => clock.sleep(Infinity, (term = signal)).catch(() => undefined);
  const leadership = new Leadership({ ...(tools as unknown as LoopTools), namespace: 'ops', seconds: 6_000 });
  const running = leadership.run(lead, stop.signal);
  await clock.advance(0);
  clock.step(stepMs);
  await clock.advance(1_000_000);
  expect(term?.aborted).toBe(!leads);
  stop.abort();
  await running;
});
