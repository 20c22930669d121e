import type { Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { followProgress } from './follow-progress.ts';

test("shows the progress of this cluster's full until the scope ends, and skips unreadable messages", () => {
  const subscriptions: string[] = [];
  let tell: (error: Error | null, message: { string(): string }) => void = () => undefined;
  let ended = 0;
  const nc = {
    subscribe: (subject: string, { callback }: { callback: typeof tell }) => {
      subscriptions.push(subject);
      tell = callback;
      return { unsubscribe: () => (ended += 1) };
    },
  };
  const seen: unknown[] = [];
  const line = { update: (...progress: unknown[]) => void seen.push(progress), clear: () => void seen.push('clear') };
  const at = new Date(0).toISOString();
  const say = (document: unknown): void => {
    tell(null, { string: () => (typeof document === 'string' ? document : JSON.stringify(document)) });
  };
  {
    using _ = followProgress({ nc } as unknown as Bus, 'etcd.bak', line);
    const progress = { version: 1, taskId: 't', kind: 'full', cluster: 'etcd.bak', at };
    say({ ...progress, phase: 'snapshot', bytesDone: 5, bytesTotal: 10 });
    say('no JSON');
    say({ ...progress, phase: 'store', bytesDone: 'many' });
    say({ ...progress, phase: 'store', bytesDone: 7 });
    tell(new Error('permissions'), { string: () => '' });
  }
  expect(subscriptions).toEqual(['etcdops.progress.full.etcd=2Ebak.*']);
  expect(seen).toEqual([['snapshot', 5, 10], ['store', 7, 0], 'clear']);
  expect(ended).toBe(1);
});
