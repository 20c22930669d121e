import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import { createLogger, type Clock } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { BACKUPS } from '../resources/etcd-backup.ts';
import { StatusWriter } from './status-writer.ts';

test('a thousand statuses are written once each, four a second, and a condition passes waiting figures', async () => {
  const stop = new AbortController();
  const written: { atMs: number; status: string }[] = [];
  let nowMs = 0;
  const clock = { now: () => nowMs, sleep: async (ms: number) => void (nowMs += ms) } as Clock;
  const apply = async (_: string, { status }: { status: string }): Promise<void> => {
    if (written.push({ atMs: nowMs, status }) === 1_000) stop.abort();
  };
  const logger = createLogger({ level: 'silent', name: 'test' });
  const writer = new StatusWriter({ api: { apply } as unknown as KubernetesApi, logger, clock, signal: stop.signal });
  const offer = (index: number, urgency: 'condition' | 'figures', status: string): void => {
    const metadata = { namespace: 'shop', name: `etcd-${index}`, uid: String(index), resourceVersion: '1' };
    writer.offer(
      BACKUPS,
      { apiVersion: '', kind: '', metadata, spec: {} },
      { urgency, statusNow: () => status, onWritten: () => {} },
    );
  };
  for (const status of ['old', 'new']) for (let index = 0; index < 1_000; index++) offer(index, 'figures', status);
  offer(999, 'condition', 'failed');
  await writer.run();
  expect(written.map(({ status }) => status)).toEqual(['failed', ...new Array<string>(999).fill('new')]);
  expect(written.slice(4).every(({ atMs }, index) => atMs - written[index]!.atMs >= 1_000)).toBe(true);
});
